// A retried job may have to wait for its turn in its schedule, or for its unique key. The called jobs that are retried
// with it are then held, with the wait reason `caller`, so that they don't work beside the job that has that turn or key.
import { endWaitOrDelay } from '../../../life-cycle/end-wait.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { findEntry } from '../../../model/records/journals/journal.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';

/** Lets the held jobs of a caller go on, unless the caller has had to wait again in the same command. */
export function releaseHeldJobs(state: JobsState, entry: EntryContext, caller: JobEntry): void {
  if (holdsCalledJobs(caller)) return;
  for (const { children = [] } of caller.journal?.entries ?? []) {
    for (const { jobId, state: outcome } of children) {
      if (jobId === undefined || outcome !== undefined || state.jobs.peek(jobId)?.waitReason !== 'caller') continue;
      release(state, entry, state.jobs.find(jobId) as JobEntry);
    }
  }
}

/** Releases a held job that was cancelled, so that it can clean up. It stays held if its caller will release it later. */
export function releaseForCleanUp(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.waitReason === 'caller' && !isHeldByCaller(state, job)) release(state, entry, job);
}

function isHeldByCaller(state: JobsState, { jobId, calledBy }: JobEntry): boolean {
  const caller = calledBy && state.jobs.peek(calledBy.jobId);
  if (calledBy === undefined || caller === undefined || !holdsCalledJobs(caller)) return false;
  return findEntry(caller.journal, calledBy.name)?.children?.[calledBy.index]?.jobId === jobId;
}

export function holdsCalledJobs({ waitReason }: JobEntry): boolean {
  return waitReason === 'overlap' || waitReason === 'uniqueKey' || waitReason === 'caller';
}

function release(state: JobsState, entry: EntryContext, job: JobEntry): void {
  entry.subject = job;
  endWaitOrDelay(state, entry, job);
}
