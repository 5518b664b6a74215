import type { JobsState } from '../../model/jobs-state.js';
import { laneOf } from '../../model/records/schedules/run-lanes.js';
import { sweepKey } from '../../model/records/jobs/sweep.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isOlder } from '../../model/storage/ordered-jobs.js';

/** Whether a job that waits for its schedule's other jobs has been replaced by a newer firing, and awaits its sweep. */
export function isReplaced({ sweeps }: JobsState, scheduleId: string, job: JobEntry): boolean {
  return (['cancel', 'terminate'] as const).some((action) => {
    const task = { action, name: scheduleId };
    return [task, { ...task, lane: laneOf(job) }].some((candidate) => {
      const sweep = sweeps.get(sweepKey(candidate));
      return sweep !== undefined && !isOlder(sweep.remaining.last, job);
    });
  });
}
