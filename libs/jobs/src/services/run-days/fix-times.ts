// Fixes the times of a day when its first run is created, and keeps track of how often a schedule runs (ADR 0092).
import type { SetSchedule } from '../../model/commands/commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import { mayHaveBegunBy } from '../../model/records/schedules/dates.js';
import type { DayTimes, TimesOfDay } from '../../model/records/schedules/day-times.js';
import type { Firing } from '../../model/records/jobs/job.js';
import {
  hasFixedTimes,
  hasSeveralTimes,
  hasUnknownTimes,
  withFewOpenDays,
  withOneTime,
  withOpenDay,
  withUnknownTimes,
} from '../../model/records/schedules/open-times.js';
import { hasBit, hasSucceeded, mayBeForgotten, runsSeveralTimes } from '../../model/records/schedules/run-days.js';
import type { Frequency, RunDays } from '../../model/records/schedules/run-days.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import { daysOf, lastFiringMs, setDays } from './stored-days.js';

/** Whether a command that creates a run for this date has to name the day's times. */
export function needsDayTimes({ schedules }: JobsState, scheduleId: string, date: string): boolean {
  const days = schedules.get(scheduleId)?.days;
  if (days === undefined) return true;
  return hasUnknownTimes(days, date) ? days.frequency !== 'tooOften' : !hasFixedTimes(days, date);
}

/** Fixes the times of the day of a new run, unless they are fixed already. Call it before the ledger counts the run. */
export function fixDayTimes(state: JobsState, schedule: ScheduleEntry, date: string, named: DayTimes): void {
  if (hasFixedTimes(daysOf(schedule), date)) return;
  const times = named.days.find((day) => day.date === date);
  if (times === undefined) return;
  const usual = named.runsSeveralTimes ? 'several' : 'daily';
  setFrequency(state, schedule, times.nominalMs === undefined ? 'tooOften' : usual);
  setDays(state, schedule, withTimes(daysOf(schedule), times, state.timeMs));
  trimOpenDays(state, schedule, date);
}

/** Keeps the schedule's open days within their limits, after the day `date` has been opened. */
export function trimOpenDays(state: JobsState, schedule: ScheduleEntry, date: string): void {
  const isInUse = (other: string) => other === date || state.schedules.hasUnfinishedRunOn(schedule.scheduleId, other);
  setDays(state, schedule, withFewOpenDays(daysOf(schedule), isInUse));
}

/** Marks the firing of a trigger or a webhook on a day with several times, because it is for none of those times. */
export function markNoTime(schedule: ScheduleEntry, firing: Firing): Firing {
  const { date } = firing;
  const isForNoTime = date !== undefined && isOnRequest(firing) && hasSeveralTimes(daysOf(schedule), date);
  return isForNoTime ? { ...firing, noTime: true } : firing;
}

/** Whether the run's nominal time says only when it was asked for. */
export function isOnRequest({ origin }: Pick<Firing, 'origin'>): boolean {
  return origin === 'trigger' || origin === 'webhook';
}

/**
 * Records how often a schedule that is being set and its upstreams run. Their next runs would tell too, but a step may
 * wait for an earlier day before then. Call it before the schedule gets its new rules.
 */
export function noteFrequencies(state: JobsState, { scheduleId, spec, judged }: SetSchedule): void {
  const own = state.schedules.get(scheduleId);
  if (own?.days?.frequency !== undefined && own.rules.timing !== spec.timing) setFrequency(state, own, 'daily');
  for (const id of judged?.runSeveralTimes ?? []) {
    const schedule = state.schedules.get(id);
    if (schedule !== undefined) setFrequency(state, schedule, 'several');
  }
}

/** Records how often the schedule runs now. Once it runs several times a day, its days without fixed times are unknown. */
function setFrequency(state: JobsState, schedule: ScheduleEntry, frequency: Frequency): void {
  const before = daysOf(schedule);
  if (before.frequency === frequency) return;
  const hasRunWithoutTimes = before.frequency === undefined && before.firstDate !== undefined;
  const days = { ...before, frequency, ...(hasRunWithoutTimes && { unfixedThroughMs: lastFiringMs(schedule) }) };
  setDays(state, schedule, runsSeveralTimes(days) ? withoutUnfixedOutcomes(days) : days);
}

/** Whether the day may have had runs below feature level 14, which recorded only how the last of them ended. */
export function mayHaveUnfixedRuns({ firstDate = '', unfixedThroughMs }: RunDays, date: string): boolean {
  return date >= firstDate && mayHaveBegunBy(date, unfixedThroughMs);
}

function withoutUnfixedOutcomes(days: RunDays): RunDays {
  const months = days.months.map(({ month, succeeded, fixed = 0, several = 0 }) => ({
    month,
    succeeded: succeeded & fixed,
    fixed,
    several: several | (succeeded & ~fixed),
  }));
  return { ...days, months, failures: days.failures.filter(({ date }) => hasBit(days, 'fixed', date)) };
}

function withTimes(days: RunDays, { date, nominalMs }: TimesOfDay, nowMs: number): RunDays {
  if (nominalMs === undefined) return withUnknownTimes(days, date);
  if (nominalMs.length <= 1) return withOneTime(days, date);
  const unknownThroughMs = earlierRunsThroughMs(days, date, nowMs);
  const day = { date, missingMs: nominalMs, failures: [] };
  return withOpenDay(days, unknownThroughMs === undefined ? day : { ...day, unknownThroughMs });
}

/** Returns the time up to which the day may have had runs whose outcomes were not recorded, or were dropped. */
function earlierRunsThroughMs(days: RunDays, date: string, nowMs: number): number | undefined {
  if (hasUnknownTimes(days, date) || hasSucceeded(days, date) || mayBeForgotten(days, date)) return nowMs;
  if (mayHaveUnfixedRuns(days, date)) return days.unfixedThroughMs;
  return mayHaveBegunBy(date, days.untrackedThroughMs) ? days.untrackedThroughMs : undefined;
}
