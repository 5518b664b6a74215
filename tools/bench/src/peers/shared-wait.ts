import { setImmediate as endOfTurn } from 'node:timers/promises';

/**
 * Lets the callers of one turn of the event loop share one call of `wait`. A caller never joins a call that has already
 * been sent, because Redis's `WAIT` covers only the writes before it.
 */
export function sharedWait(wait: () => Promise<unknown>): () => Promise<unknown> {
  let unsent: Promise<unknown> | undefined;
  const send = async (): Promise<unknown> => {
    await endOfTurn();
    unsent = undefined;
    return wait();
  };
  return () => (unsent ??= send());
}
