import { setTimeout as pause } from 'node:timers/promises';

/** On an overloaded machine, the cluster can be without a leader for a while, so single failures are only printed. */
const MAX_FAILURES_IN_A_ROW = 5;

/**
 * Starts `work` once in each interval, until `signal` aborts. Rejects if `work` keeps failing. Calls never overlap, so a
 * busy machine gets less work instead of a backlog.
 */
export async function repeat(intervalMs: number, work: () => Promise<unknown>, signal?: AbortSignal): Promise<void> {
  let failures = 0;
  while (signal?.aborted !== true) {
    const interval = pause(intervalMs, undefined, { signal }).catch(() => undefined);
    try {
      await work();
      failures = 0;
    } catch (error) {
      failures += 1;
      if (failures === MAX_FAILURES_IN_A_ROW) throw error;
      process.stderr.write(`soak, failure: ${String(error)}\n`);
    }
    await interval;
  }
}
