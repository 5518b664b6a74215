import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { phaseOf } from '../model/records/jobs/phase.js';
import { waitProperties } from '../model/records/jobs/wait-reasons.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { KeyInQueue } from '../model/tables/jobs/unique-keys.js';
import { waitForDelay } from './begin-wait.js';
import { resumeJob } from './make-ready.js';
import { possibleSuccessorsOf } from './successors.js';

/** Ends a job's wait, whatever it was waiting for. */
export function endWait(state: JobsState, entry: EntryContext, job: JobEntry): void {
  entry.transitions?.note(job, 'waitOver');
  resumeJob(state, entry, job);
}

/**
 * Ends a wait for the job's turn or its caller. The job then waits for what is left of its delay, unless it was cancelled
 * and its called jobs have to stop.
 */
export function endWaitOrDelay(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (phaseOf(job) === 'awaitingCalledJobs' || !waitForDelay(state, entry, job)) endWait(state, entry, job);
}

/** Lets the jobs go on that have waited for these handlers, unless they have to wait for others. */
export function wakeSuccessors(state: JobsState, entry: EntryContext, handlers: readonly ListedHandler[]): void {
  for (const job of new Set(handlers.flatMap((handler) => possibleSuccessorsOf(state, handler)))) {
    if (job.waitReason === 'stoppedHandler') endWait(state, entry, job);
  }
}

/** Ends the wait of the job that waits for this unique key, if no other job blocks it any more. */
export function releaseUniqueKey(state: JobsState, entry: EntryContext, key: KeyInQueue): void {
  const next = state.jobs.unique.nextInLine(key);
  if (next === undefined || !waitProperties(next.waitReason).waitsOnlyForKey) return;
  if (!state.jobs.unique.isBlocked(next)) endWait(state, entry, next);
}
