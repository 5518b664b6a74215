import type { JobsState } from '../../../model/jobs-state.js';
import { CALLED_JOB_RESERVE_BYTES } from '../../../model/records/journals/call-limits.js';
import { journalBytes, MAX_JOURNAL_BYTES } from '../../../model/records/journals/journal-sizes.js';
import { isOpenCall } from '../../../model/records/journals/journal.js';
import type { CalledBy } from '../../../model/records/journals/journal.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { supportsFeature } from '../../../services/placement/worker-features.js';

/**
 * Returns how many bytes of result a called job may return inline. The jobs that a caller waits for share the room in
 * the first half of its journal, because the second half is for the names and small values of later entries. Returns
 * undefined if the caller's worker could not read a stored result.
 */
export function shareOfJournal(state: JobsState, { jobId }: CalledBy): number | undefined {
  const caller = state.jobs.peek(jobId);
  if (caller?.journal === undefined || !readsStoredValues(state, caller)) return undefined;
  const calledJobs = caller.journal.entries.filter(isOpenCall).flatMap(({ children = [] }) => children);
  const awaitedCount = calledJobs.filter((job) => job.state === undefined).length;
  const freeBytes = Math.max(0, MAX_JOURNAL_BYTES / 2 - journalBytes(caller.journal));
  return CALLED_JOB_RESERVE_BYTES + Math.floor(freeBytes / Math.max(1, awaitedCount));
}

/** Asks the worker of the caller's last attempt. If the cluster has forgotten that worker, any with the handler counts. */
function readsStoredValues({ workers }: JobsState, caller: JobEntry): boolean {
  const last = workers.get(caller.attempts.at(-1)?.workerId ?? '');
  if (last !== undefined) return supportsFeature(last.description.labels, 'values');
  const { task } = caller.specWithoutPackedPayload;
  return workers
    .records()
    .some(
      ({ handlers, labels }) =>
        task.kind === 'handler' && handlers.includes(task.handler) && supportsFeature(labels, 'values'),
    );
}
