import type { JobsState } from '../../model/jobs-state.js';
import type { Sweep } from '../../model/records/jobs/sweep.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { visitSlice } from '../../model/storage/job-range.js';
import { saveProgress, sliceSize } from '../../services/sweeps/progress.js';
import { budgetFor } from '../../model/entry-budget.js';
import type { EntryContext } from '../../model/entry-context.js';

/** Makes the workflows of the next slice of waiting steps and held runs advance at the end of the command. */
export function wakeSlice(state: JobsState, entry: EntryContext, sweep: Sweep): void {
  const { parents } = state;
  const { runWaits, store } = state.jobs;
  const budget = budgetFor(state, entry, 'sweeps');
  const remaining = visitSlice(runWaits.of(sweep.name), store.handles, sweep.remaining, sliceSize(state), (handle) => {
    const { part, jobId } = store.peek(handle);
    const workflow = parents.running.get(part?.parent ?? jobId) as ParentEntry;
    if (!parents.changed.has(workflow)) budget.spendOn(workflow);
    parents.changed.add(workflow);
    return !budget.isSpent;
  });
  saveProgress(state, sweep, remaining);
}
