import { assert } from '@synod/base';
import { resumeCleanUp } from '../../../life-cycle/cancel.js';
import { replaceJournal } from '../../../life-cycle/replace-journal.js';
import { joinKey, openKeyForRetry } from '../../../life-cycle/shared-keys.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { HELD_CALLS_LEVEL } from '../../../model/records/feature-levels.js';
import { journalForRetry } from '../../../model/records/journals/inferred-catches.js';
import type { JobRecord } from '../../../model/records/jobs/job.js';
import { isEmptyJournal } from '../../../model/records/journals/journal.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { holdsCalledJobs } from '../calls/held-jobs.js';
import { awaitRetriedJob } from '../calls/record-outcomes.js';
import { withCalledJobs } from './called-jobs.js';
import { carryJournals } from './carry-journals.js';
import type { JournalRetry } from './carry-journals.js';
import { cutJournal, keepsScope } from './cut-journal.js';
import { hasHandlers } from './has-handlers.js';
import type { PreparedRetry } from './prepare-retry.js';
import { retryStamp } from '../retry-stamp.js';
import { reopenJob } from '../../../life-cycle/reopen-job.js';
import type { Reopening } from '../../../life-cycle/reopen-job.js';

/** Reopens a finished job with what the retry keeps of its journals, and the called jobs that run again with it. */
export function reopenWithJournals(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  choices: Omit<JournalRetry, 'stamp' | 'calledJobs'>,
  { jobs: calledJobs, retried }: PreparedRetry,
): void {
  const stamp = retryStamp(state, entry);
  if (stamp === undefined || !hasHandlers(job.specWithoutPackedPayload)) return reopenJob(state, entry, job, choices);
  const isKeyTaken = openKeyForRetry(state, entry, job);
  reopenOne(state, entry, job, { ...choices, stamp, calledJobs });
  if (isKeyTaken) joinKey(state, entry, job);
  awaitRetriedJob(state, job);
  const awaitsCaller = state.featureLevel >= HELD_CALLS_LEVEL && holdsCalledJobs(job);
  for (const record of retried) reopenOne(state, entry, bringBack(state, record), { stamp, calledJobs, awaitsCaller });
}

function bringBack(state: JobsState, record: JobRecord): JobEntry {
  const job =
    state.jobs.find(record.jobId) ?? state.jobs.bringBack(record, state.specs.share(record.spec), state.nextOrder());
  assert(job !== undefined, 'a called job is of its caller’s group', () => record.jobId);
  return job;
}

function reopenOne(state: JobsState, entry: EntryContext, job: JobEntry, retry: JournalRetry & Reopening): void {
  const { parts } = job;
  const before = journalForRetry(job, state.featureLevel);
  const hadSucceeded = job.state === 'succeeded';
  const children = parts?.toRecord();
  reopenJob(state, entry, job, retry);
  if (parts !== undefined && children !== undefined) {
    carryJournals(job, children, parts, retry);
    return;
  }
  const scope = keepsScope(hadSucceeded, retry) ? before?.scope : `${job.jobId}@${retry.stamp}`;
  if (before === undefined && scope === undefined) return;
  const journal = withCalledJobs(cutJournal(before, hadSucceeded, retry), retry.calledJobs);
  const isEmpty = scope === undefined && isEmptyJournal(journal);
  replaceJournal(state, job, isEmpty ? undefined : { ...journal, ...(scope !== undefined && { scope }) });
  resumeCleanUp(state, entry, job);
}
