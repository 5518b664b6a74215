import { LARGE_BACKLOG_LEVEL } from '../../model/records/feature-levels.js';
import type { JobsState } from '../../model/jobs-state.js';
import { sweepKey } from '../../model/records/jobs/sweep.js';
import type { JobRange, SweepTask } from '../../model/records/jobs/sweep.js';

/** Returns how many jobs one command may visit. Below feature level 12, a command does all of its work at once. */
export function sliceSize({ featureLevel, options }: JobsState): number {
  return featureLevel >= LARGE_BACKLOG_LEVEL ? options.maxJobsPerSlice : Infinity;
}

/** Stores what is left of a sweep, behind all other sweeps so that they take turns. A finished sweep is removed. */
export function saveProgress(state: JobsState, task: SweepTask, remaining: JobRange | undefined): void {
  const known = state.sweeps.get(sweepKey(task));
  if (known !== undefined) state.sweeps.delete(known);
  if (remaining === undefined) return;
  const { action, name, lane } = task;
  state.sweeps.set({ order: state.nextOrder(), action, name, remaining, ...(lane && { lane }) });
}
