import type { JobsState } from '../../model/jobs-state.js';
import type { JobId } from '../../model/records/jobs/job.js';
import { countRuns, runIdAt } from '../../model/records/schedules/kept-runs.js';
import type { RunRef } from '../../model/records/schedules/kept-runs.js';
import { keptRunIds } from './keep-runs.js';

/** Says which runs the schedules keep. A deleted schedule keeps none. */
export interface KeptRunsView {
  /**
   * Whether the run is as new as its schedule's oldest kept run. Once that is false for an existing job, it stays
   * false. Pass `runRefOf(job)`, which is undefined for a job that belongs to no run.
   */
  includes(run: RunRef | undefined): boolean;
  /** The id of the schedule's oldest kept run, or undefined if it keeps none. */
  oldestId(scheduleId: string): JobId | undefined;
  /** The ids of the schedule's kept runs, newest first. Most backfilled runs are left out. */
  ids(scheduleId: string): readonly JobId[];
}

/** `current` is a function, because a snapshot replaces the state. */
export function keptRunsView(current: () => JobsState): KeptRunsView {
  const runIdsOf = (scheduleId: string): string => {
    const schedule = current().schedules.get(scheduleId);
    return schedule === undefined ? '' : keptRunIds(schedule);
  };
  const oldestId = (scheduleId: string) => runIdAt(runIdsOf(scheduleId), 0);
  return {
    includes(run) {
      if (run === undefined) return false;
      const oldest = oldestId(run.scheduleId);
      return oldest !== undefined && run.runId >= oldest;
    },
    oldestId,
    ids(scheduleId) {
      const runIds = runIdsOf(scheduleId);
      return Array.from({ length: countRuns(runIds) }, (_, index) => runIdAt(runIds, index) as JobId).reverse();
    },
  };
}
