import type { JobSpec, RetryPolicy } from './job.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';

// Computes when a job may start, expires and is retried. Only integers are used, so all replicas get the same results.

/**
 * The seed of the hash from which a retry's jitter is computed. All replicas must compute the same jitter, so never
 * change it.
 */
const JITTER_KIND = 101;

type StartTimes = Pick<JobSpec, 'delayMs' | 'runAtMs' | 'expiresAtMs' | 'scheduleToStartTimeoutMs'>;

/** Returns the earliest time at which the job may run, which is never before its submission. */
export function notBeforeMs({ delayMs, runAtMs }: StartTimes, submittedAtMs: number): number {
  if (runAtMs !== undefined) return Math.max(runAtMs, submittedAtMs);
  return submittedAtMs + (delayMs ?? 0);
}

/**
 * Like {@link notBeforeMs}, for a job that could start at `timeMs`. After a reset of the time, a job's submission can
 * lie in the future. The job doesn't wait for that.
 */
export function startTimeMs(spec: StartTimes, submittedAtMs: number, timeMs: number): number {
  return notBeforeMs(spec, Math.min(submittedAtMs, timeMs));
}

/**
 * Returns when the job expires if no worker has started it, or undefined if it never expires. The job's timeout for
 * starting counts from `deadlineFromMs` at the earliest.
 */
export function expiryMs(spec: StartTimes, submittedAtMs: number, deadlineFromMs = 0): number | undefined {
  const { expiresAtMs, scheduleToStartTimeoutMs } = spec;
  if (scheduleToStartTimeoutMs === undefined) return expiresAtMs;
  const timeoutAtMs = Math.max(notBeforeMs(spec, submittedAtMs), deadlineFromMs) + scheduleToStartTimeoutMs;
  return expiresAtMs === undefined ? timeoutAtMs : Math.min(expiresAtMs, timeoutAtMs);
}

/** The position in the log that makes a job's id unique. */
type JobPosition = { readonly slot: number; readonly index: number };

/**
 * Returns how long a job waits before its retry, given how many times it has failed (at least 1). The jitter is a hash
 * of the job's id and `failures`, so all replicas compute the same wait. The jitter only shortens the wait, which
 * therefore never exceeds `maxMs`.
 */
export function backOffMs(retry: RetryPolicy, failures: number, job: JobPosition): number {
  return withJitter(Math.min(plainBackOffMs(retry, failures), retry.maxMs), retry.jitterPercent, job, failures);
}

function withJitter(waitMs: number, jitterPercent: number, job: JobPosition, round: number): number {
  const spreadMs = Math.floor((waitMs * jitterPercent) / 100);
  if (spreadMs === 0) return waitMs;
  const { a } = new HashLanes().begin(JITTER_KIND).integer(job.slot).word(job.index).word(round).finish();
  return waitMs - ((a >>> 0) % (spreadMs + 1));
}

/**
 * How long a job waits before it runs again after losing its worker for the second time. There is no wait after the
 * first loss. The wait doubles with each loss after the second.
 */
const FIRST_LOSS_BACK_OFF_MS = 500;
const MAX_LOSS_BACK_OFF_MS = 30_000;
/** The wider the spread of the waits, the less likely it is that two jobs which were lost together meet again. */
const LOSS_JITTER_PERCENT = 90;

/**
 * Returns how long a job waits before it runs again, after `losses` of its attempts were lost with their workers. After
 * the first loss there is no wait, because a single host failure is normal. Repeated losses suggest that the job itself
 * crashes its hosts or can't run on them. The growing wait keeps such a job from reaching its limit of lost attempts
 * within seconds.
 */
export function lossBackOffMs(losses: number): number {
  return losses < 2 ? 0 : Math.min(FIRST_LOSS_BACK_OFF_MS * 2 ** (losses - 2), MAX_LOSS_BACK_OFF_MS);
}

/**
 * Like {@link lossBackOffMs}, but shortened by a hash of the job's id. A job that kills its worker is lost together with
 * the worker's other jobs. Unequal waits often separate them before they have to be isolated as suspects.
 */
export function spreadLossBackOffMs(losses: number, job: JobPosition): number {
  return withJitter(lossBackOffMs(losses), LOSS_JITTER_PERCENT, job, losses);
}

function plainBackOffMs({ backoff, initialMs, maxMs }: RetryPolicy, failures: number): number {
  switch (backoff) {
    case 'fixed':
      return initialMs;
    case 'linear':
      return initialMs * failures;
    case 'exponential': {
      let waitMs = initialMs;
      // This loop ends quickly even if `failures` is huge. It stops once the doubled wait reaches `maxMs`, and it
      // doesn't run for a wait of 0.
      for (let at = 1; at < failures && waitMs > 0 && waitMs < maxMs; at += 1) waitMs *= 2;
      return waitMs;
    }
  }
}
