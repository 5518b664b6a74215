import { InvariantViolation, unreachable } from '@synod/base';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { RETRY_ADVICE_LEVEL } from '../model/records/feature-levels.js';
import { backOffMs } from '../model/records/jobs/job-times.js';
import type { AttemptEnd, AttemptOutcome, JobState, RetryAdvice, RetryPolicy } from '../model/records/jobs/job.js';
import { isStopping, mustAttemptStop, phaseOf } from '../model/records/jobs/phase.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { beginCleanUp, failAfterAttempt, runAgain } from './after-attempt.js';
import { hasCancelledEntry } from './clean-up-journal.js';
import { closeActiveAttempt } from './close-attempt.js';
import { finishJob } from './finish-job.js';
import { withInterruption } from './pod-interruptions.js';

/**
 * Finishes the job's active attempt with the outcome that its worker reported. If the outcome is `lost`, call
 * `loseAttempt` instead.
 */
export function finishAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  finishedAtMs: number | undefined,
  advice?: RetryAdvice,
): void {
  const phase = phaseOf(job);
  closeActiveAttempt(state, entry, job, withInterruption(state, job, end), finishedAtMs ?? entry.timeMs);
  if (phase === 'interrupting') {
    const hasDoneAll = end.outcome === 'succeeded' && !hasCancelledEntry(job.journal);
    if (!hasDoneAll) return beginCleanUp(state, entry, job);
  }
  if (end.outcome === 'failed' || end.outcome === 'timedOut') {
    const retry = job.spec.retry ?? advice?.defaultPolicy;
    // A job without a policy counts its failures only once its handler has had it retried.
    const isCounting = state.featureLevel >= RETRY_ADVICE_LEVEL && job.failedAttempts > 0;
    if (retry !== undefined || isCounting) job.failedAttempts += 1;
    if (retry !== undefined && isRetried(job, retry, end, advice)) {
      return runAgain(state, entry, job, advice?.delayMs ?? backOffMs(retry, job.failedAttempts, job));
    }
  }
  const final = finalStateAfter(end.outcome, job);
  if (final === 'failed') failAfterAttempt(state, entry, job, end);
  else finishJob(state, entry, job, final);
}

/** Whether the job gets another attempt after a failure, which has already been counted. */
function isRetried(job: JobEntry, retry: RetryPolicy, end: AttemptEnd, advice: RetryAdvice | undefined): boolean {
  const { mode } = job.spec;
  if (mustAttemptStop(job) || mode === 'atMostOnce' || job.failedAttempts >= retry.maxAttempts) return false;
  if (advice?.isFinal) return false;
  if (advice?.isRequested) return true;
  if (end.exitCode !== undefined && retry.notRetriedExitCodes.includes(end.exitCode)) return false;
  const errorType = end.outcome === 'timedOut' ? 'timedOut' : end.errorType;
  return errorType === undefined || !retry.notRetriedErrors.includes(errorType);
}

function finalStateAfter(outcome: AttemptOutcome, job: JobEntry): JobState {
  switch (outcome) {
    case 'succeeded':
      return 'succeeded';
    case 'cancelled':
      return isStopping(job) ? 'cancelled' : 'failed';
    case 'failed':
    case 'timedOut':
      return 'failed';
    case 'lost':
      throw new InvariantViolation('a lost attempt goes through loseAttempt');
    case 'snoozed':
      throw new InvariantViolation('a snoozed attempt goes through snoozeAttempt');
    default:
      return unreachable(outcome);
  }
}
