import { CLEAN_UP_ROOM_FACTOR, KILL_GRACE_DEFAULT_MS, STOPPED_HANDLER_WAIT_MAX_MS } from '@synod/wire';
import { CRASHED } from '../../worker/core/outcome.js';
import type {
  WireCleanUpState,
  WireJobSpec,
  WireJournalEntry,
  WireJournalErrorInput,
  WireStoppedHandler,
} from '@synod/wire';
import { isCleaningUp, triesLeftOf, type FinalState, type TestJob } from '../test-job.js';
import { testTime } from '../test-time.js';
import { isPending } from './test-calls.js';
import { journalError } from './test-journal.js';

/** Gives a cancelled or failed job its time and its tries for cleaning up. */
export function beginCleanUp(found: TestJob, failure?: WireJournalErrorInput | null): void {
  found.journal.roomFactor = CLEAN_UP_ROOM_FACTOR;
  if (failure) found.job.cancelReason = failure.message;
  const nowMs = testTime.wallMs();
  const timeoutMs = Number(found.spec.cleanUpTimeoutMs);
  const graceMs = found.spec.killGraceMs ?? KILL_GRACE_DEFAULT_MS;
  found.awaitsHandlersUntilMs = nowMs + graceMs + Math.min(timeoutMs, STOPPED_HANDLER_WAIT_MAX_MS);
  found.failedAttempts = 0;
  found.job.cancelRequested = true;
  found.job.cleanUp = { state: 'CLEAN_UP_STATE_RUNNING', deadlineMs: nowMs + timeoutMs, heldSinceMs: nowMs, failure };
}

/**
 * Starts the time of a clean-up that is about to get its first attempt. Returns false instead if the clean-up has to wait
 * for `running`, a stopped handler whose work it undoes.
 */
export function tryStartCleanUp(found: TestJob, running: WireStoppedHandler | undefined): boolean {
  const { job, spec, awaitsHandlersUntilMs = 0 } = found;
  if (running !== undefined && testTime.wallMs() < awaitsHandlersUntilMs) {
    job.state = 'JOB_STATE_READY';
    return false;
  }
  found.awaitsHandlersUntilMs = undefined;
  found.cleanUpDueMs = testTime.wallMs() + Number(spec.cleanUpTimeoutMs);
  const overtook = job.cleanUp?.overtook ?? running;
  job.cleanUp = { ...job.cleanUp, deadlineMs: found.cleanUpDueMs, heldSinceMs: undefined, overtook };
  return true;
}

/** Whether a job is the outer job, or one of its called jobs at any depth. */
export function isWorkOf(outer: TestJob, found: TestJob | undefined): boolean {
  return found !== undefined && (found === outer || isWorkOf(outer, found.caller));
}

/** Returns the failure of a job's last attempt if the job must now clean up, because its handler couldn't catch that. */
export function failureToCleanUp({ spec, job, journal }: TestJob): WireJournalErrorInput | undefined {
  if (job.cancelRequested || Number(spec.cleanUpTimeoutMs) === 0) return undefined;
  const { state, errorType, message = '' } = job.attempts.at(-1) ?? {};
  if (state === 'ATTEMPT_STATE_TIMED_OUT') return journalError('timedOut', `it timed out${message && `: ${message}`}`);
  if (errorType === CRASHED) return journalError(errorType, message);
  const hasWork = journal.entries.length > 0 || journal.restarts > 0;
  return errorType === 'DurableStepError' && hasWork ? journalError(errorType, message) : undefined;
}

/** Suspends a job that is to clean up while its called jobs are being cancelled. Returns whether it has done so. */
export function suspendOnStoppingCall(found: TestJob): boolean {
  const { job, journal } = found;
  const call = journal.entries.find(({ cancelled, children }) => cancelled && children.some(isPending));
  if (call === undefined) return false;
  found.cleanUpDueMs = undefined;
  journal.waitsFor = call.name;
  job.cleanUp = { ...job.cleanUp, awaitsCalledJobs: true };
  job.state = 'JOB_STATE_WAITING';
  job.waitReason = 'WAIT_REASON_CALL';
  return true;
}

/** Returns the spec for the job's next attempt. The job's timeout doesn't apply to the last try of a clean-up. */
export function specOfAttempt(found: TestJob): WireJobSpec {
  const { spec } = found;
  const isTriedAgain = triesLeftOf(found) > 1 && !spec.retry?.notRetriedErrors.includes('timedOut');
  return isCleaningUp(found) && !isTriedAgain ? { ...spec, startToCloseTimeoutMs: 0 } : spec;
}

/** Does nothing unless the job is cleaning up. */
export function endCleanUp(found: TestJob, state: WireCleanUpState): void {
  if (isCleaningUp(found))
    found.job.cleanUp = { ...found.job.cleanUp, state, awaitsCalledJobs: undefined, heldSinceMs: undefined };
  found.awaitsHandlersUntilMs = undefined;
  found.cleanUpDueMs = undefined;
}

export function isCleanUpOverdue({ cleanUpDueMs = Infinity }: TestJob): boolean {
  return testTime.wallMs() >= cleanUpDueMs;
}

/** Counts the rest of a wait that the test client skips against the job's time for cleaning up. */
export function chargeSkippedWait(found: TestJob, { untilMs }: WireJournalEntry): void {
  if (found.cleanUpDueMs === undefined) return;
  found.cleanUpDueMs -= Math.max(0, Number(untilMs ?? Infinity) - testTime.wallMs());
}

/** Ends the clean-up of a job that would finish in `state`, and returns the state in which it does finish. */
export function settleCleanUp(found: TestJob, state: FinalState): FinalState {
  if (!found.job.cleanUp) return state;
  if (state === 'JOB_STATE_FAILED') endCleanUp(found, 'CLEAN_UP_STATE_FAILED');
  else endCleanUp(found, found.job.cleanUp.overtook ? 'CLEAN_UP_STATE_OVERLAPPED' : 'CLEAN_UP_STATE_FINISHED');
  if (found.job.cleanUp.failure) {
    found.job.cancelRequested = false;
    return 'JOB_STATE_FAILED';
  }
  const cameTooLate = state === 'JOB_STATE_SUCCEEDED' && !found.journal.entries.some(({ cancelled }) => cancelled);
  if (!cameTooLate) return 'JOB_STATE_CANCELLED';
  found.job.cleanUp = null;
  return state;
}
