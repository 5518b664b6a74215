import type { WireCleanUpState, WireJournalEntry } from '@synod/wire';
import { isCleaningUp, type FinalState, type TestJob } from '../test-job.js';
import { testTime } from '../test-time.js';

/** Gives a cancelled job its time and its tries for cleaning up. */
export function beginCleanUp(found: TestJob): void {
  found.cleanUpDueMs = testTime.wallMs() + Number(found.spec.cleanUpTimeoutMs);
  found.failedAttempts = 0;
  found.job.cancelRequested = true;
  found.job.cleanUp = { state: 'CLEAN_UP_STATE_RUNNING', deadlineMs: found.cleanUpDueMs };
}

/** Does nothing unless the job is cleaning up. */
export function endCleanUp(found: TestJob, state: WireCleanUpState): void {
  if (isCleaningUp(found)) found.job.cleanUp = { ...found.job.cleanUp, state };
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
  endCleanUp(found, state === 'JOB_STATE_FAILED' ? 'CLEAN_UP_STATE_FAILED' : 'CLEAN_UP_STATE_FINISHED');
  const cameTooLate = state === 'JOB_STATE_SUCCEEDED' && !found.journal.entries.some(({ cancelled }) => cancelled);
  if (!cameTooLate) return 'JOB_STATE_CANCELLED';
  found.job.cleanUp = null;
  return state;
}

/** Whether the handler has gone on from its cancellation and finished cleaning up, so that no plain retry may resume it. */
export function hasUndoneItsWork({ job, journal }: TestJob): boolean {
  return (
    job.cleanUp?.state === 'CLEAN_UP_STATE_FINISHED' && journal.entries.some((entry) => entry.cancelled && entry.caught)
  );
}
