import { setTimeout as pause } from 'node:timers/promises';

/**
 * Starts `work` once in each interval, until `signal` aborts or `work` fails. Calls never overlap, so a busy machine
 * gets less work instead of a backlog.
 */
export async function repeat(intervalMs: number, work: () => Promise<unknown>, signal?: AbortSignal): Promise<void> {
  while (signal?.aborted !== true) {
    await Promise.all([work(), pause(intervalMs, undefined, { signal }).catch(() => undefined)]);
  }
}
