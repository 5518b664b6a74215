import { MESSAGE_MAX_CHARACTERS, PAYLOAD_MAX_BYTES } from '@synod/wire';
import type { WireAttemptEndInput } from '@synod/wire';
import { validStart } from '../../values/text-of.js';
import type { AttemptStore } from './attempt-store.js';

/**
 * Uploads the outcome's result or restart payload if it is too large for a report, and returns the outcome with the
 * reference. Returns undefined if there is nothing to upload. The outcome keeps its `result` for the worker's listeners.
 * @throws StoreProblem
 */
export function storeEnd(
  end: WireAttemptEndInput,
  inlineResultMaxBytes: number,
  attempt: { store(): AttemptStore },
): Promise<WireAttemptEndInput> | undefined {
  const { result, restart } = end;
  if (result !== undefined && result.length > inlineResultMaxBytes) {
    const stored = attempt.store().writeUntilStored('the result', result as Uint8Array);
    return stored.then((resultRef) => ({ ...end, resultRef }));
  }
  if (restart?.payload !== undefined && restart.payload.length > PAYLOAD_MAX_BYTES) {
    const stored = attempt.store().writeUntilStored('the payload of restart', restart.payload as Uint8Array);
    return stored.then((payloadRef) => ({ ...end, restart: { payloadRef } }));
  }
  return undefined;
}

/** Builds the outcome of an attempt whose job must wait for the value store. It uses up no try. */
export function endOfStoreWait(cause: string): WireAttemptEndInput {
  const message = validStart(cause, MESSAGE_MAX_CHARACTERS);
  return { outcome: 'ATTEMPT_STATE_FAILED', waitsForValueStore: true, message };
}
