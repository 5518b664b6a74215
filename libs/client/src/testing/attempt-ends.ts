import type { WireAttemptEndInput, WireAttemptInput, WireJobSpec, WireRecordedOutcome } from '@synod/wire';
import { reopenLastReceive } from './journals/test-mailbox.js';
import { isCleaningUp, maxTriesOf, type FinalState, type TestJob } from './test-job.js';
import { restartOutcome, snoozeOutcome, suspensionOutcome } from './test-snooze.js';
import { receivedRef } from './test-values.js';
import { competesForKey } from './reserved-keys.js';

/** What a job does after an attempt. */
type Next = FinalState | 'start' | 'suspend';

/** Records how an attempt has ended, by the rules of a cluster, and returns what its job does next. */
export function recordEnd(found: TestJob, attempt: WireAttemptInput, end: WireAttemptEndInput): Next {
  const { spec, job, journal } = found;
  const { outcome, retryAdvice, suspendedOn, restart, ...rest } = end;
  const hasSucceeded = outcome === 'ATTEMPT_STATE_SUCCEEDED';
  Object.assign(attempt, rest, { state: outcome });
  if (mayHaveLostStep(end)) journal.mayHaveUnrecordedStep = true;
  else if (suspendedOn !== undefined) journal.settlePath();
  if (job.cleanUp && !hasSucceeded) {
    if (!isCleaningUp(found)) return 'JOB_STATE_CANCELLED';
    if (!found.attemptCleansUp)
      return journal.entries.length > 0 || journal.restarts > 0 ? 'start' : 'JOB_STATE_CANCELLED';
  }
  const isConsumerReturn = hasSucceeded && competesForKey(spec) && !job.cancelRequested && !job.cleanUp;
  const reopened = isConsumerReturn ? reopenLastReceive(journal) : undefined;
  if (reopened !== undefined) {
    Object.assign(attempt, suspensionOutcome(reopened), { result: Buffer.alloc(0), resultRef: null });
    journal.settlePath();
  }
  if (restart) Object.assign(attempt, restartOutcome(journal.restarts));
  if (end.snoozeMs !== undefined) Object.assign(attempt, snoozeOutcome(spec, found.snoozes++));
  if (suspendedOn !== undefined) Object.assign(attempt, suspensionOutcome(suspendedOn));
  if (attempt.state === 'ATTEMPT_STATE_SNOOZED') {
    job.snoozedAttempts = (job.snoozedAttempts ?? 0) + 1;
    if (restart) restartJob(found, restart);
    return suspendedOn === undefined ? 'start' : 'suspend';
  }
  if (attempt.state === 'ATTEMPT_STATE_SUCCEEDED') return 'JOB_STATE_SUCCEEDED';
  if (attempt.state === 'ATTEMPT_STATE_CANCELLED') return 'JOB_STATE_CANCELLED';
  found.failedAttempts += 1;
  if (retryAdvice?.isFinal) return 'JOB_STATE_FAILED';
  return retryAdvice?.isRequested || isTriedAgain(spec, attempt, found.failedAttempts) ? 'start' : 'JOB_STATE_FAILED';
}

/** Returns what a cluster would tell the worker of an attempt that has just ended. */
export function recordedOutcome({ job }: TestJob, attempt: WireAttemptInput): WireRecordedOutcome {
  const hasEnded = job.finishedAtMs !== undefined && attempt === job.attempts.at(-1);
  return {
    fencingToken: String(attempt.fencingToken),
    outcome: attempt.state,
    finalState: hasEnded ? job.state : 'JOB_STATE_UNSPECIFIED',
    finishedAtMs: String(hasEnded ? job.finishedAtMs : attempt.finishedAtMs),
  } as WireRecordedOutcome;
}

/** Whether an attempt was cut short, or couldn't store a step's result. */
function mayHaveLostStep({ outcome, errorType }: WireAttemptEndInput): boolean {
  return outcome === 'ATTEMPT_STATE_FAILED' ? errorType === 'DurableStepError' : outcome !== 'ATTEMPT_STATE_SUCCEEDED';
}

function restartJob(found: TestJob, restart: WireAttemptEndInput['restart']): void {
  const { spec, journal } = found;
  journal.submitted ??= spec.handler;
  journal.restart();
  Object.assign(found, { failedAttempts: 0, snoozes: 0 });
  if (!restart || !spec.handler) return;
  const payloadRef = receivedRef(restart.payloadRef);
  found.spec = { ...spec, handler: { ...spec.handler, payload: Buffer.from(restart.payload ?? ''), payloadRef } };
  found.job.spec = found.spec;
}

function isTriedAgain(spec: WireJobSpec, { state, errorType = '' }: WireAttemptInput, tries: number): boolean {
  if (tries >= maxTriesOf(spec)) return false;
  return !spec.retry?.notRetriedErrors.includes(state === 'ATTEMPT_STATE_TIMED_OUT' ? 'timedOut' : errorType);
}
