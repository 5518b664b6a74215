import type { JobsState } from '../../model/jobs-state.js';
import type { Sweep } from '../../model/records/sweep.js';
import type { ChildPlace } from '../../model/records/workflow.js';
import { visitSlice } from '../../model/storage/job-range.js';
import { saveProgress, sliceSize } from '../sweeps/progress.js';
import { budgetFor } from '../../model/entry-budget.js';
import type { EntryContext } from '../../model/entry-context.js';

/** Makes the workflows of the next slice of waiting steps advance at the end of the command. */
export function wakeSlice(state: JobsState, entry: EntryContext, sweep: Sweep): void {
  const { parents } = state;
  const { runWaits, store } = state.jobs;
  const budget = budgetFor(state, entry, 'sweeps');
  const remaining = visitSlice(runWaits.of(sweep.name), store.handles, sweep.remaining, sliceSize(state), (handle) => {
    const workflow = parents.of(store.peek(handle).part as ChildPlace);
    if (!parents.changed.has(workflow)) budget.spendOn(workflow);
    parents.changed.add(workflow);
    return !budget.isSpent;
  });
  saveProgress(state, sweep, remaining);
}
