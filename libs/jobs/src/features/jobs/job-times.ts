import type { JobSpec, RetryPolicy } from './job.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';

// Computes when a job may start, expires and is retried. Only integers are used, so all replicas get the same results.

/** Seeds the hash that jitter is derived from. Must never change. */
const JITTER_KIND = 101;

type StartTimes = Pick<JobSpec, 'delayMs' | 'runAtMs' | 'expiresAtMs' | 'scheduleToStartTimeoutMs'>;

/** Returns the earliest time at which the job may run, which is never before its submission. */
export function notBeforeMs({ delayMs, runAtMs }: StartTimes, submittedAtMs: number): number {
  if (runAtMs !== undefined) return Math.max(runAtMs, submittedAtMs);
  return submittedAtMs + (delayMs ?? 0);
}

/** Returns when the job expires if no worker has started it, or undefined if it never expires. */
export function expiryMs(spec: StartTimes, submittedAtMs: number): number | undefined {
  const { expiresAtMs, scheduleToStartTimeoutMs } = spec;
  if (scheduleToStartTimeoutMs === undefined) return expiresAtMs;
  const timeoutAtMs = notBeforeMs(spec, submittedAtMs) + scheduleToStartTimeoutMs;
  return expiresAtMs === undefined ? timeoutAtMs : Math.min(expiresAtMs, timeoutAtMs);
}

/**
 * Returns how long a job waits after failure number `failures` (from 1). Jitter is a hash of the job's id and the
 * failure number, so it needs no randomness. Jitter is subtracted, so no wait exceeds `maxMs`.
 */
export function backOffMs(retry: RetryPolicy, failures: number, job: { slot: number; index: number }): number {
  const waitMs = Math.min(plainBackOffMs(retry, failures), retry.maxMs);
  const spreadMs = Math.floor((waitMs * retry.jitterPercent) / 100);
  if (spreadMs === 0) return waitMs;
  const { a } = new HashLanes().begin(JITTER_KIND).integer(job.slot).word(job.index).word(failures).finish();
  return waitMs - ((a >>> 0) % (spreadMs + 1));
}

/** The wait after a job's second lost attempt. It doubles with each further loss. */
const FIRST_LOSS_BACK_OFF_MS = 500;
const MAX_LOSS_BACK_OFF_MS = 30_000;

/**
 * Returns how long a job waits after `losses` lost attempts. There is no wait after the first: hosts do die, and the
 * job should run elsewhere at once. Repeated losses suggest that the hosts can't run the job or that the job kills
 * them. The back-off makes such a job use up its allowed losses over minutes rather than instantly.
 */
export function lossBackOffMs(losses: number): number {
  return losses < 2 ? 0 : Math.min(FIRST_LOSS_BACK_OFF_MS * 2 ** (losses - 2), MAX_LOSS_BACK_OFF_MS);
}

function plainBackOffMs({ backoff, initialMs, maxMs }: RetryPolicy, failures: number): number {
  switch (backoff) {
    case 'fixed':
      return initialMs;
    case 'linear':
      return initialMs * failures;
    case 'exponential': {
      let waitMs = initialMs;
      // The loop is short: the wait doubles until it reaches `maxMs`, and a wait of 0 stops the loop immediately.
      for (let at = 1; at < failures && waitMs > 0 && waitMs < maxMs; at += 1) waitMs *= 2;
      return waitMs;
    }
  }
}
