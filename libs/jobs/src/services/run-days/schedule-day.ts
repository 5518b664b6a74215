// Says how a day of a schedule stands, and what that means for a step that waits for the day (ADR 0075).
import type { JobsState } from '../../model/jobs-state.js';
import type { AwaitedRun, WaitOutcome } from '../../model/records/schedules/awaited-run.js';
import { mayHaveBegunBy } from '../../model/records/schedules/dates.js';
import type { JobId, JobState } from '../../model/records/jobs/job.js';
import { hasFixedTimes, hasSeveralTimes, hasUnknownTimes } from '../../model/records/schedules/open-times.js';
import { hasSucceeded, mayBeForgotten, openDayOn, runsSeveralTimes } from '../../model/records/schedules/run-days.js';
import type { OpenDay, RunDays } from '../../model/records/schedules/run-days.js';
import { isOnRequest, mayHaveUnfixedRuns } from './fix-times.js';
import { daysOf } from './stored-days.js';

/** The most unfinished runs of one day that are looked at. */
export const MAX_READ_RUNS = 1_000;

export type DayStatus =
  /** The last run for each of the day's times has succeeded, and no run that counts for the day is unfinished. */
  | 'succeeded'
  | 'unfinished'
  /** The last run for one of the day's times has failed, has expired or was cancelled. */
  | 'unsuccessful'
  /** One of the day's times has no successful run, and no other run for that time is remembered. */
  | 'missing'
  /** The day may have succeeded before its outcome or its times were recorded, or longer ago than the schedule remembers. */
  | 'unknown'
  | 'scheduleDeleted';

/** A time that keeps its day from having succeeded. */
export interface OpenTime {
  readonly nominalMs: number;
  /** As for a day. A time that is still to come is `missing`. */
  readonly status: 'missing' | 'unsuccessful' | 'unfinished' | 'unknown';
  /** The run of a time that is `unfinished` or `unsuccessful`. */
  readonly jobId?: JobId;
  /** The state of that run, which is known even if its record is gone. */
  readonly state?: JobState;
}

export interface ScheduleDay {
  readonly status: DayStatus;
  /** The run of a day that is `unfinished` or `unsuccessful`. */
  readonly run?: { readonly jobId: JobId; readonly state: JobState };
  /**
   * Set if the day has several times and they are known. Lists those that have not succeeded or run again, earliest
   * first, so it is empty for a day that has succeeded. After an edit, the schedule's timing may no longer have them.
   */
  readonly openTimes?: readonly OpenTime[];
}

export function scheduleDay(state: JobsState, scheduleId: string, date: string): ScheduleDay {
  const { schedules } = state;
  const status = statusOfDay(state, scheduleId, date);
  const days = schedules.get(scheduleId)?.days;
  const run = schedules.unfinishedRunOn(scheduleId, date) ?? (days && failedRunOn(days, date));
  const hasTimes = days !== undefined && hasSeveralTimes(days, date) && !hasUnknownTimes(days, date);
  return {
    status,
    ...(run && { run: { jobId: run.jobId, state: run.state } }),
    ...(hasTimes && { openTimes: openTimesOf(state, scheduleId, date, days) }),
  };
}

/** Returns why a step of a run of `ownScheduleId` may go on now, or undefined if it may not. */
export function outcomeOfWait(
  state: JobsState,
  { scheduleId, date }: AwaitedRun,
  ownScheduleId: string | undefined,
): WaitOutcome | undefined {
  if (statusOfDay(state, scheduleId, date) === 'succeeded') return 'succeeded';
  const own = scheduleId === ownScheduleId ? state.schedules.get(scheduleId) : undefined;
  if (own === undefined || state.schedules.hasUnfinishedRunOn(scheduleId, date)) return undefined;
  return isBeforeFirstRun(daysOf(own), date) ? 'first' : undefined;
}

/** Returns the days with several times that have open times, in ascending order. */
export function openDates({ schedules }: JobsState, scheduleId: string): readonly string[] {
  return schedules.get(scheduleId)?.days?.openDays?.map(({ date }) => date) ?? [];
}

/** Returns the status of {@link scheduleDay} alone, which takes less work. */
export function statusOfDay({ schedules }: JobsState, scheduleId: string, date: string): DayStatus {
  const schedule = schedules.get(scheduleId);
  if (schedule === undefined) return 'scheduleDeleted';
  if (schedules.hasUnfinishedRunOn(scheduleId, date)) return 'unfinished';
  const days = daysOf(schedule);
  if (hasSucceeded(days, date)) return 'succeeded';
  if (failedRunOn(days, date) !== undefined) return 'unsuccessful';
  const open = openDayOn(days, date);
  if (open !== undefined) return open.missingMs.some((timeMs) => isUnknownAt(open, timeMs)) ? 'unknown' : 'missing';
  if (hasUnknownTimes(days, date)) return 'unknown';
  if (isBeforeFirstRun(days, date)) return 'missing';
  // The state machine knows no time zones, so it takes the latest date that the last untracked run can have had.
  // Calling a day missing by mistake would make a backfill of the missing days repeat it.
  const isUntracked = mayHaveBegunBy(date, days.untrackedThroughMs);
  const lacksTimes = runsSeveralTimes(days) && !hasFixedTimes(days, date) && mayHaveUnfixedRuns(days, date);
  return isUntracked || lacksTimes || mayBeForgotten(days, date) ? 'unknown' : 'missing';
}

/** Returns the unsuccessful run of a day with one time, or that of the earliest failed time. */
function failedRunOn(days: RunDays, date: string): ScheduleDay['run'] {
  const failures = openDayOn(days, date)?.failures;
  return failures === undefined ? days.failures.find((failure) => failure.date === date) : failures.toSorted(byTime)[0];
}

function openTimesOf({ schedules }: JobsState, scheduleId: string, date: string, days: RunDays): readonly OpenTime[] {
  const times = new Map<number, OpenTime>();
  const day = openDayOn(days, date) ?? { date, missingMs: [], failures: [] };
  for (const nominalMs of day.missingMs) {
    times.set(nominalMs, { nominalMs, status: isUnknownAt(day, nominalMs) ? 'unknown' : 'missing' });
  }
  for (const { nominalMs, jobId, state } of day.failures) {
    times.set(nominalMs, { nominalMs, status: 'unsuccessful', jobId, state });
  }
  for (const { firing, jobId, state } of schedules.unfinishedRunsOn(scheduleId, date, MAX_READ_RUNS)) {
    if (firing === undefined || isOnRequest(firing) || times.get(firing.nominalMs)?.status === 'unfinished') continue;
    times.set(firing.nominalMs, { nominalMs: firing.nominalMs, status: 'unfinished', jobId, state });
  }
  return [...times.values()].sort(byTime);
}

function isUnknownAt({ unknownThroughMs = -Infinity }: OpenDay, nominalMs: number): boolean {
  return nominalMs <= unknownThroughMs;
}

function byTime(left: { readonly nominalMs: number }, right: { readonly nominalMs: number }): number {
  return left.nominalMs - right.nominalMs;
}

function isBeforeFirstRun({ firstDate, untrackedThroughMs }: RunDays, date: string): boolean {
  return untrackedThroughMs === undefined && (firstDate === undefined || date < firstDate);
}
