import type { EntryContext } from '../model/entry-context.js';
import type { JobEntry } from '../model/storage/job-entry.js';

/**
 * Notes that the job may go on, so that `advanceCalls` releases the called jobs that wait for it. Only a retried job can
 * have any, or a child job that has taken over the journal of an earlier one.
 */
export function noteResumedCaller(entry: EntryContext, job: JobEntry): void {
  const isRetried = job.retriedAtMs > 0 || job.part !== undefined;
  if (isRetried && job.journal !== undefined) (entry.resumedCallers ??= []).push(job);
}
