import { cancelUnfinished } from '../../life-cycle/transitions.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/job.js';
import { isOpenCall } from '../../model/records/journal.js';
import { journalsOfNote } from '../../model/records/kept-journals.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';

/**
 * The retry of a workflow or array restarts called jobs at once, but creates their callers' new jobs only in turn. If
 * the workflow or array finishes before that, this function cancels those called jobs. `MAX_KEPT_JOURNAL_BYTES` bounds
 * their number.
 */
export function cancelUnclaimedJobs(state: JobsState, entry: EntryContext, parts: ChildrenEntry): void {
  const indexes = [...parts.notedIndexes()].sort((left, right) => left - right);
  const journals = indexes.flatMap((index) => journalsOfNote(parts.noteOf(index)));
  const calls = journals.flatMap(({ entries }) => entries.filter(isOpenCall));
  for (const { jobId, state: outcome } of calls.flatMap(({ children = [] }) => children)) {
    const job = jobId === undefined || outcome !== undefined ? undefined : state.jobs.find(jobId);
    if (job === undefined || job.retriedAtMs === 0 || FINAL_JOB_STATES.has(job.state)) continue;
    entry.subject = job;
    cancelUnfinished(state, entry, job, 'the workflow or array of its caller has ended', false);
  }
}
