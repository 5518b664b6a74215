import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { budgetFor } from '../../model/entry-budget.js';

/**
 * Moves one slice of the finished jobs whose retention has ended to the history. The history then drops them, together
 * with their child jobs and any records from before a retry.
 */
export function endRetention(state: JobsState, entry: EntryContext): void {
  const budget = budgetFor(state, entry, 'retention');
  for (let moved = 0; moved < state.options.maxJobsPerSlice && !budget.isSpent; moved += 1) {
    const job = state.jobs.retentionEnds.firstDue(entry.timeMs);
    if (job === undefined) return;
    entry.subject = job;
    budget.spendOn(job);
    state.jobs.letLeave(job);
  }
}
