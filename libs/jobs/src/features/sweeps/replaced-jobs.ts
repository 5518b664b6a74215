import type { JobsState } from '../../model/jobs-state.js';
import { isOlder } from '../../model/storage/ordered-jobs.js';
import type { JobOrder } from '../../model/storage/ordered-jobs.js';
import { sweepKey } from '../../model/records/sweep.js';

/** Whether a job that waits for its schedule's other jobs has been replaced by a newer firing, and awaits its sweep. */
export function isReplaced({ sweeps }: JobsState, scheduleId: string, job: JobOrder): boolean {
  return (['cancel', 'terminate'] as const).some((action) => {
    const sweep = sweeps.get(sweepKey({ action, name: scheduleId }));
    return sweep !== undefined && !isOlder(sweep.remaining.last, job);
  });
}
