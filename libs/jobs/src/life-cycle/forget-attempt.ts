import type { EntryContext } from '../model/entry-context.js';
import { emitJobEvent } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { Journal } from '../model/records/journals/journal.js';
import type { AttemptEntry } from '../model/storage/attempt-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal } from './replace-journal.js';
import { releaseWorker } from './release-worker.js';

/**
 * Removes a prefetched attempt that has certainly never started, with all that it has recorded. The caller must move
 * the job to its next state.
 */
export function forgetAttempt(state: JobsState, job: JobEntry): void {
  const attempt = job.activeAttempt as AttemptEntry;
  if (job.journal !== undefined) replaceJournal(state, job, withoutProgress(job.journal));
  releaseWorker(state, job, attempt);
  state.backlog.countAttempts(job, -1);
  state.jobs.forgetAttempt(job, attempt);
  state.backlog.countAttempts(job, 1);
}

/** Forgets the job's attempt, and makes the job ready as if it had never been assigned. It keeps its revision. */
export function returnToQueue(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const { revision } = job;
  forgetAttempt(state, job);
  state.parents.childMoved(job, 'ready');
  // If this job recalled the later jobs of other workers, those would in turn recall the next ones, without an end.
  state.jobs.ready.withoutGrowing(() => state.jobs.move(job, 'ready'));
  job.revision = revision;
  if (!job.part?.quiet) emitJobEvent(entry, job, { type: 'jobReady', jobId: job.jobId, prefetched: true });
}

/** Keeps only what others have sent to the job, such as signals and messages. */
function withoutProgress({ cleanUp: _, ...journal }: Journal): Journal | undefined {
  const { entries: _entries, keptSignals, ...others } = journal;
  return keptSignals.length > 0 || Object.keys(others).length > 0 ? { ...journal, entries: [] } : undefined;
}
