// What a job does next when an attempt has failed, was lost or was interrupted.
import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { FULL_CLEAN_UPS_LEVEL } from '../model/records/feature-levels.js';
import type { AttemptEnd } from '../model/records/jobs/job.js';
import { isStopping } from '../model/records/jobs/phase.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { waitUntil } from './begin-wait.js';
import {
  cancelWaitingEntries,
  closeCleanUp,
  mayHaveWorkToUndo,
  needsCleanUp,
  openCleanUp,
  uncatchableFailure,
} from './clean-up-journal.js';
import { finishJob } from './finish-job.js';
import { makeReady, resumeJob } from './make-ready.js';
import { resetTries } from './replace-journal.js';

/** Gives the job another attempt, after a back-off of `waitMs`. */
export function runAgain(state: JobsState, entry: EntryContext, job: JobEntry, waitMs: number): void {
  state.parents.childMoved(job, 'ready');
  const { jobId, lostAttempts, drainedAttempts, failedAttempts } = job;
  emitJobEvent(entry, job, { type: 'jobRetried', jobId, lostAttempts, drainedAttempts, failedAttempts });
  if (waitMs === 0) makeReady(state, entry, job, 'nextAttempt');
  else waitUntil(state, entry, job, 'backOff', entry.timeMs + waitMs);
}

/** Fails a job that gets no further try. If its handler had no chance to undo its work, the job first cleans up. */
export function failAfterAttempt(state: JobsState, entry: EntryContext, job: JobEntry, end: AttemptEnd): void {
  const mayCleanUp = state.featureLevel >= FULL_CLEAN_UPS_LEVEL && !isStopping(job) && needsCleanUp(job);
  const failure = mayCleanUp ? uncatchableFailure(end) : undefined;
  if (failure === undefined) return finishJob(state, entry, job, 'failed');
  job.cancelRequested = true;
  job.cancelReason = failure.message;
  openCleanUp(state, entry, job, failure);
  cancelWaitingEntries(state, entry, job);
  beginCleanUp(state, entry, job);
}

/** Makes a job ready to clean up, or wait for its called jobs, now that its interrupted attempt has ended. */
export function beginCleanUp(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (!mayHaveWorkToUndo(job)) {
    closeCleanUp(state, job, 'finished');
    return finishJob(state, entry, job, 'cancelled');
  }
  resetTries(job);
  state.parents.childMoved(job, 'ready');
  resumeJob(state, entry, job);
}
