import { setTimeout as pause } from 'node:timers/promises';
import { HANG_LIMIT_MS } from '@synod/testkit';

/**
 * The pause between polls is `perMsOfPoll` times the last poll's duration, kept between `least` and `most` ms. Slow
 * polls indicate a busy machine, which is then polled less often.
 */
const PAUSE_MS = { least: 50, most: 300, perMsOfPoll: 4 };

type Poll<T> = () => Promise<T | undefined> | T | undefined;

/**
 * Calls `poll` until it returns a value, for processes that report a state only when asked. An error counts as "not
 * yet". If the wait times out, the last error becomes the cause of the failure.
 */
export function until<T>(what: string, poll: Poll<T>): Promise<T> {
  return untilWithin(what, poll, HANG_LIMIT_MS);
}

/** Repeats `assertions` until they pass. Use it for a state that must be reached eventually, never for an invariant. */
export async function untilPasses(what: string, assertions: () => Promise<void> | void): Promise<void> {
  await until(what, async () => {
    await assertions();
    return true;
  });
}

/**
 * Like `until`, but with a custom timeout. Use it only in benchmarks and chaos runs. Ordinary tests all share the
 * timeout of `until`.
 */
export async function untilWithin<T>(what: string, poll: Poll<T>, limitMs: number): Promise<T> {
  const deadline = Date.now() + limitMs;
  let cause: unknown;
  while (Date.now() < deadline) {
    const polledAt = Date.now();
    try {
      const found = await poll();
      if (found !== undefined) return found;
      cause = undefined;
    } catch (error) {
      cause = error;
    }
    await pause(Math.min(PAUSE_MS.most, Math.max(PAUSE_MS.least, PAUSE_MS.perMsOfPoll * (Date.now() - polledAt))));
  }
  throw new Error(`timed out after ${String(limitMs)} ms waiting for ${what}`, { cause });
}
