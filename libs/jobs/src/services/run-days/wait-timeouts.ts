// Decides when a timeout starts again instead of failing a run that waits for other runs. All runs of a backfill begin
// to wait at once, so their timeouts would otherwise have to cover the whole backfill.
import type { JobsState } from '../../model/jobs-state.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import { utcDateAt, utcTimeAt } from '../../model/records/schedules/dates.js';
import { DAY_TIMES_LEVEL } from '../../model/records/feature-levels.js';
import { hasFixedTimes, hasSeveralTimes } from '../../model/records/schedules/open-times.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { MAX_READ_RUNS, outcomeOfWait, scheduleDay } from './schedule-day.js';

/** Whether the timeout of a step of `run` starts again: its day is there, or is on its way in a backfill. */
export function extendsStepTimeout(state: JobsState, run: JobEntry, awaited: AwaitedRun): boolean {
  if (outcomeOfWait(state, awaited, run.firing?.scheduleId) !== undefined) return true;
  return isBackfilled(run) && isBeingBackfilled(state, awaited);
}

/** The same for a day that holds back the steps behind a finished wait. No such step goes on as the first. */
export function extendsHoldTimeout(state: JobsState, run: JobEntry, day: AwaitedRun): boolean {
  return outcomeOfWait(state, day, undefined) !== undefined || (isBackfilled(run) && isBeingBackfilled(state, day));
}

/** Whether the timeout of a backfilled workflow starts again: it waits for its turn, or for another backfilled run. */
export function extendsRunTimeout(state: JobsState, run: ParentEntry): boolean {
  const { turn, live, heldBack } = run.parts;
  if (!isBackfilled(run)) return false;
  if (turn !== 'givenUp') return turn === 'wanted';
  if (heldBack?.days.some((day) => extendsHoldTimeout(state, run, day))) return true;
  return [...live.values()].some(({ part }) => part?.awaited && extendsStepTimeout(state, run, part.awaited));
}

/** Missed runs count too, because they also begin to wait all at once. */
export function isBackfilled(run: JobEntry | undefined): boolean {
  return run?.firing?.origin === 'backfill' || run?.firing?.missed === true;
}

/** Says why a step has timed out. `timeout` is its timeout as text. */
export function timeoutReason(state: JobsState, awaited: AwaitedRun, timeout: string): string {
  const { scheduleId, date, firstDate, lastDate } = awaited;
  const day = firstDate === undefined ? date : `${date}, one of the days from ${firstDate} through ${lastDate},`;
  const problem = `timed out: ${scheduleId} had no successful run for ${day} within ${timeout}`;
  const detail = standingOfDay(state, awaited);
  return detail === undefined ? problem : `${problem}; ${detail}`;
}

function standingOfDay(state: JobsState, { scheduleId, date }: AwaitedRun): string | undefined {
  const { status, run, openTimes = [] } = scheduleDay(state, scheduleId, date);
  const time = openTimes.find((open) => open.status === 'unsuccessful') ?? openTimes[0];
  if (time !== undefined) {
    const standing = time.jobId === undefined ? time.status : `${time.status}, with the run ${time.jobId}`;
    return `${openTimes.length} of that day's times had not succeeded: ${utcTimeAt(time.nominalMs)} was ${standing}`;
  }
  if (run !== undefined) return `the state of its run ${run.jobId} was ${run.state}`;
  if (status === 'unknown') return "the cluster doesn't know how that day ended earlier";
  const schedule = state.schedules.get(scheduleId);
  if (state.featureLevel < DAY_TIMES_LEVEL || schedule === undefined) return undefined;
  // Lists may show a successful run of the day, which the timeout must not seem to deny.
  if (schedule.days && hasFixedTimes(schedule.days, date)) {
    return 'the last run with the default parameters decides a day, even if it was deleted';
  }
  const createdOn = utcDateAt(schedule.createdAtMs);
  return date <= createdOn ? `only its runs since it was created on ${createdOn} count` : undefined;
}

function isBeingBackfilled({ schedules }: JobsState, { scheduleId, date }: AwaitedRun): boolean {
  const days = schedules.get(scheduleId)?.days;
  if (days === undefined || !hasSeveralTimes(days, date))
    return isBackfilled(schedules.unfinishedRunOn(scheduleId, date));
  for (const run of schedules.unfinishedRunsOn(scheduleId, date, MAX_READ_RUNS)) if (isBackfilled(run)) return true;
  return false;
}
