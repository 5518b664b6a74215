import type { EntryContext } from '../model/entry-context.js';
import { emitJobEvent } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { Journal } from '../model/records/journals/journal.js';
import type { AttemptEntry } from '../model/storage/attempt-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal } from './replace-journal.js';
import { releaseWorker } from './release-worker.js';
import { isStopping } from '../model/records/jobs/phase.js';
import { isRecallable } from '../services/placement/prefetch.js';
import { finishJob } from './finish-job.js';
import { makeReady } from './make-ready.js';

/** A unique key has only one pending job, so a job that has got a successor meanwhile must go on counting as started. */
export function mayForgetAttempt(state: JobsState, job: JobEntry): boolean {
  const mayBePending = isStopping(job) || state.jobs.unique.pending(job.terms) === undefined;
  return mayBePending && isRecallable(state, job);
}

/**
 * Removes a prefetched attempt that has certainly never started, with all that it has recorded. The job is ready as if
 * it had never been assigned, and keeps its revision. A job that was cancelled meanwhile ends.
 */
export function giveBack(state: JobsState, entry: EntryContext, job: JobEntry): void {
  entry.transitions?.note(job, 'givenBack');
  const { revision } = job;
  forgetAttempt(state, job);
  if (isStopping(job)) return finishJob(state, entry, job, 'cancelled');
  state.parents.childMoved(job, 'ready');
  // If this job recalled the later jobs of other workers, those would in turn recall the next ones, without an end.
  state.jobs.ready.withoutGrowing(() => makeReady(state, entry, job, 'givenBack'));
  job.revision = revision;
  if (!job.part?.quiet) emitJobEvent(entry, job, { type: 'jobReady', jobId: job.jobId, prefetched: true });
}

function forgetAttempt(state: JobsState, job: JobEntry): void {
  const attempt = job.activeAttempt as AttemptEntry;
  if (job.journal !== undefined) replaceJournal(state, job, withoutProgress(job.journal));
  releaseWorker(state, job, attempt);
  state.backlog.countAttempts(job, -1);
  state.jobs.forgetAttempt(job, attempt);
  state.backlog.countAttempts(job, 1);
}

/** Keeps only what others have sent to the job, such as signals and messages. */
function withoutProgress({ cleanUp: _, ...journal }: Journal): Journal | undefined {
  const { entries: _entries, keptSignals, ...others } = journal;
  return keptSignals.length > 0 || Object.keys(others).length > 0 ? { ...journal, entries: [] } : undefined;
}
