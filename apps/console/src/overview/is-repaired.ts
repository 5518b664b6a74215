import type { Job, ScheduleDay } from '../api/types.js';
import { timeStateOf } from '../calendar/day-states.js';

type Run = Pick<Job, 'nominalMs' | 'submittedAtMs' | 'finishedAtMs' | 'notCounted'>;

/** Whether the calendar shows a later success for the time of a failed run. `day` is the run's day, with its times. */
export async function isRepaired(
  failed: Run,
  day: ScheduleDay,
  findJob: (jobId: string) => Promise<Pick<Job, 'finishedAtMs'> | undefined>,
): Promise<boolean> {
  if (failed.notCounted !== undefined) return false;
  // On a day with one time, every run of the date counts for that time.
  const time = day.times.find(({ nominalMs }) => day.states.length === 1 || nominalMs === failed.nominalMs);
  if (time === undefined) return isUnlistedSuccess(failed, day);
  const state = timeStateOf(time.state);
  if (state !== 'succeeded' && state !== 'outdated') return false;
  const success = time.jobId === '' ? undefined : await findJob(time.jobId);
  // The schedule remembers that the last run for a time has succeeded, even if that run is no longer kept.
  return success === undefined || Number(success.finishedAtMs) >= Number(failed.finishedAtMs);
}

/** A day with very many times lists only the first of those that haven't succeeded, and no run that was triggered. */
function isUnlistedSuccess(failed: Run, { states, counts, times }: ScheduleDay): boolean {
  const wasTriggered = failed.nominalMs === failed.submittedAtMs;
  const listsAllFailures = times.filter(({ state }) => timeStateOf(state) === 'failed').length === (counts['f'] ?? 0);
  return states === '' && listsAllFailures && !wasTriggered;
}
