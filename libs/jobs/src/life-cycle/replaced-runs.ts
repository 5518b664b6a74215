// Version 0.3 let a corrected retry give a run a unique key. A duplicate could then replace that run, which makes it a
// job of no schedule. Such a key is refused now, but stored runs may still have one.
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { REPLACED_RUNS_LEVEL } from '../model/records/feature-levels.js';
import type { Firing } from '../model/records/jobs/job.js';
import { runWaitKey } from '../model/tables/jobs/run-waits.js';
import { wakeSteps } from '../services/run-days/record-days.js';
import { beginNextRuns } from './next-runs.js';

/** Lets the runs and steps go on that have waited for a run which a duplicate has replaced. */
export function resumeAfterReplacedRun(state: JobsState, entry: EntryContext, { scheduleId, date }: Firing): void {
  if (state.featureLevel < REPLACED_RUNS_LEVEL) return;
  beginNextRuns(state, entry, scheduleId);
  if (date !== undefined) wakeSteps(state, runWaitKey(scheduleId, date));
}

/** Starts the runs that still wait for a run which was replaced below feature level 14. */
export function resumeStrandedRuns(state: JobsState, entry: EntryContext): void {
  const { schedules } = state;
  const idle = [...schedules.scheduleIdsWithJobs()].filter((scheduleId) => schedules.activeCount(scheduleId) === 0);
  for (const scheduleId of idle.sort()) beginNextRuns(state, entry, scheduleId);
}
