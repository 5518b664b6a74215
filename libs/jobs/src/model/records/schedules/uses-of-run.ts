import { rangeOfWait } from './awaited-run.js';
import type { DayUse } from './day-uses.js';
import type { JobState, Step } from '../jobs/job.js';
import { graphOf } from '../workflows/step-graph.js';
import type { ChildNote } from '../workflows/workflow.js';

/**
 * Returns the days that a run has used so far, in the order of `notes`. An unfinished run has not used the days of a
 * wait whose later steps are all still to come, unless the wait has failed.
 */
export function usesOfRun(state: JobState, steps: readonly Step[], notes: readonly ChildNote[]): DayUse[] {
  return notes.flatMap(({ index, awaited, use, allowedFailures }) => {
    if (awaited === undefined || use === undefined) return [];
    const isFinal = use.isRead || allowedFailures !== undefined || state === 'succeeded';
    if (!isFinal && graphOf(steps).behind[index]?.length !== 0) return [];
    const { order, days } = use;
    return { scheduleId: awaited.scheduleId, ...rangeOfWait(awaited), order, ...(days !== undefined && { days }) };
  });
}
