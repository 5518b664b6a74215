import { cancelUnfinished, isCancelNeeded } from '../../life-cycle/cancel.js';
import { beginNextRuns } from '../../life-cycle/next-runs.js';
import type { EntryContext } from '../../model/entry-context.js';
import { CLEAN_UP_TURNS_LEVEL, SIZE_BOUNDS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { WorkBudget } from '../../model/tables/backlog/work-budget.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isOlder } from '../../model/storage/ordered-jobs.js';
import type { JobOrder } from '../../model/storage/ordered-jobs.js';
import { keyOfId } from '../../model/storage/job-list.js';
import { joinRanges, rangeOf, visitSlice } from '../../model/storage/job-range.js';
import { saveProgress, sliceSize } from '../../services/sweeps/progress.js';
import { sweepKey } from '../../model/records/jobs/sweep.js';
import type { RunLane } from '../../model/records/schedules/run-lanes.js';
import type { JobRange, SweepTask } from '../../model/records/jobs/sweep.js';
import { budgetFor } from '../../model/entry-budget.js';

const REASON = 'a newer firing of its schedule takes its place';

/**
 * Cancels a schedule's unfinished runs in one lane. Below feature level 13, pass no lane to cancel all of them. The
 * caller then creates the run that replaces them, and calls `beginNextRuns`.
 */
export function endOthers(
  state: JobsState,
  entry: EntryContext,
  scheduleId: string,
  lane: RunLane | undefined,
  withoutGrace: boolean,
): void {
  const action = withoutGrace ? 'terminate' : 'cancel';
  entry.isReplacingRuns = lane !== undefined;
  endFirstSlice(state, entry, { action, name: scheduleId, ...(lane && { lane }) });
  entry.isReplacingRuns = false;
}

/**
 * Cancels the waiting jobs first. In the opposite order, the end of an active job could start the next waiting job. The
 * jobs that don't fit into one slice are left to a sweep.
 */
function endFirstSlice(state: JobsState, entry: EntryContext, task: SweepTask): void {
  const { name: scheduleId, lane } = task;
  const budget = budgetFor(state, entry, 'sweeps');
  // One command may fire a schedule many times, so further firings only extend the range of jobs left to cancel.
  const isSweeping = state.sweeps.get(sweepKey(task)) !== undefined;
  const waiting = rangeOf(state.schedules.waiting(scheduleId, lane), state.jobs.store.handles);
  if (waiting !== undefined && (!isSweeping || state.featureLevel < SIZE_BOUNDS_LEVEL)) {
    cancelWaiting(state, entry, task, waiting.last, budget);
  }
  const range = rangeOfUnfinished(state, task);
  if (range === undefined) return;
  if (isSweeping || state.schedules.waitingCount(scheduleId, lane) > 0) saveProgress(state, task, range);
  else saveProgress(state, task, cancelActive(state, entry, task, range, budget));
}

/** Cancels the next slice of the jobs that {@link endOthers} has left to a sweep. */
export function endOthersSlice(state: JobsState, entry: EntryContext, task: SweepTask, range: JobRange): void {
  const budget = budgetFor(state, entry, 'sweeps');
  const { last } = range;
  cancelWaiting(state, entry, task, last, budget);
  const remaining = cancelActive(state, entry, task, range, budget);
  const hasWaiting = nextToCancel(state, task, last) !== undefined;
  saveProgress(state, task, remaining ?? (hasWaiting ? { first: last, last } : undefined));
  // A replaced run that waits to clean up can't start while the sweep lasts, so start the next run if the sweep is over.
  if (state.featureLevel >= CLEAN_UP_TURNS_LEVEL) beginNextRuns(state, entry, task.name);
}

function rangeOfUnfinished({ schedules, jobs }: JobsState, { name, lane }: SweepTask): JobRange | undefined {
  const { handles } = jobs.store;
  return joinRanges(rangeOf(schedules.started(name, lane), handles), rangeOf(schedules.waiting(name, lane), handles));
}

/** Cancels the waiting jobs up to `last`, oldest first, until the budget is spent. */
function cancelWaiting(state: JobsState, entry: EntryContext, task: SweepTask, last: JobOrder, budget: WorkBudget) {
  let job: JobEntry | undefined;
  while (!budget.isSpent) {
    job = nextToCancel(state, task, last, job);
    if (job === undefined) return;
    cancel(state, entry, task, job, budget);
  }
}

/** Cancels one slice of the active jobs in the range, and returns the rest of the range. */
function cancelActive(
  state: JobsState,
  entry: EntryContext,
  task: SweepTask,
  range: JobRange,
  budget: WorkBudget,
): JobRange | undefined {
  const { store } = state.jobs;
  return visitSlice(state.schedules.started(task.name, task.lane), store.handles, range, sliceSize(state), (handle) => {
    cancel(state, entry, task, store.load(handle), budget);
    return !budget.isSpent;
  });
}

function cancel(state: JobsState, entry: EntryContext, task: SweepTask, job: JobEntry, budget: WorkBudget): void {
  budget.spend(job, () => cancelUnfinished(state, entry, job, REASON, task.action === 'terminate'));
}

/**
 * Returns the oldest waiting job between `from` and `last` that has yet to be cancelled. A cancelled run keeps waiting
 * if it needs its turn to clean up.
 */
function nextToCancel(state: JobsState, task: SweepTask, last: JobOrder, from?: JobOrder): JobEntry | undefined {
  for (const handle of state.schedules.waiting(task.name, task.lane).ascending(from && keyOfId(from))) {
    const job = state.jobs.store.load(handle);
    if (isOlder(last, job)) return undefined;
    if (isCancelNeeded(job, task.action === 'terminate')) return job;
  }
  return undefined;
}
