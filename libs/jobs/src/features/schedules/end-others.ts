import type { EntryContext } from '../../state-machine/entry-context.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import { cancelUnfinished } from '../jobs/transitions.js';
import { rangeOf, sliceOf } from '../sweeps/job-range.js';
import { saveProgress, sliceSize } from '../sweeps/progress.js';
import { sweepKey } from '../sweeps/records.js';
import type { JobRange, SweepTask } from '../sweeps/records.js';

const REASON = 'a newer firing of its schedule takes its place';

/**
 * Cancels a schedule's unfinished jobs. It cancels the waiting jobs first. In the opposite order, the end of an active
 * job would start the next waiting job. The active jobs that don't fit into one slice are left to a sweep.
 */
export function endOthers(state: JobsState, entry: EntryContext, scheduleId: string, withoutGrace: boolean): void {
  for (const job of state.schedules.waiting(scheduleId)) cancelUnfinished(state, entry, job, REASON, withoutGrace);
  endActive(state, entry, { action: withoutGrace ? 'terminate' : 'cancel', name: scheduleId });
}

function endActive(state: JobsState, entry: EntryContext, task: SweepTask): void {
  const range = rangeOf(state.schedules.active(task.name), state.jobs.store.handles);
  if (range === undefined) return;
  if (state.sweeps.get(sweepKey(task)) === undefined) return endActiveSlice(state, entry, task, range);
  // One command may fire a schedule many times, so further firings only extend the range of jobs left to cancel.
  saveProgress(state, task, range);
}

export function endActiveSlice(state: JobsState, entry: EntryContext, task: SweepTask, range: JobRange): void {
  const { store } = state.jobs;
  const { taken, remaining } = sliceOf(state.schedules.active(task.name), store.handles, range, sliceSize(state));
  for (const handle of taken) cancelUnfinished(state, entry, store.load(handle), REASON, task.action === 'terminate');
  saveProgress(state, task, remaining);
}
