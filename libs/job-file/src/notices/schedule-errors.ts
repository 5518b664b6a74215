// Finds the mistakes in a schedule that are certain, and so make a job file invalid. None depends on today's date, so a
// valid file stays valid. Exports use these rules too, so nothing here may need Node.
import type { ScheduleDefinition, ScheduleSpec, ScheduleTiming, WorkdaysSpec } from '@synod/client';
import { CronError, dateAt, isDate, nominalTimes, WorkingDays } from '@synod/cron';
import { errorAt, type Finding } from './finding.js';

export const DEFAULT_WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri'];
/** The days of a month that people write for its first, second, third and fourth week. */
const WEEKS_OF_MONTH = ['1-7', '8-14', '15-21', '22-28'];

export type TimedSchedule = ScheduleDefinition & ScheduleTiming;

export interface WrittenSchedule {
  /** The value of `until` as it was written. */
  readonly untilText?: string | undefined;
  /** The schedule's set of working days, if it is known. */
  readonly workdays?: WorkdaysSpec | undefined;
}

export function scheduleErrors(spec: ScheduleDefinition, written: WrittenSchedule = {}): Finding[] {
  return hasTiming(spec) ? [...untilErrors(spec, written), ...errorsWithoutTimes(spec)] : [];
}

/** Returns the errors that can be found without working out the schedule's times. */
export function errorsWithoutTimes(spec: ScheduleDefinition): Finding[] {
  return hasTiming(spec) ? [...cronErrors(spec), ...expiryErrors(spec)] : [];
}

function untilErrors(spec: TimedSchedule, { untilText = '', workdays }: WrittenSchedule): Finding[] {
  const { startAtMs = 0, endAtMs, timeZone } = spec;
  if (endAtMs === undefined) return [];
  const allTimes = timesOf(spec, timeZone || 'UTC');
  if (allTimes === undefined) return [];
  const times = workdays === undefined ? allTimes : workingDaysOf(workdays).runsOf(allTimes, spec.onDayOff);
  const day = untilText.trim();
  const leftOutMs = isDate(day) ? times.next(Math.max(endAtMs, startAtMs - 1)) : undefined;
  if (leftOutMs !== undefined && dateAt(leftOutMs, timeZone || 'UTC') <= day) {
    const offset = timeZone ? '' : 'Z';
    const instead = `write ${day}T23:59:59${offset} to include them, or ${day}T00:00${offset} to leave them out`;
    const text = `has until ${day}, which is the start of that day, so it leaves out that day's runs: ${instead}`;
    return [errorAt(['until'], text)];
  }
  // Working days may move a time into the period, and they may change after the schedule was stored.
  if (startAtMs === 0 || spec.onDayOff === 'next' || spec.onDayOff === 'previous') return [];
  if ((allTimes.next(startAtMs - 1) ?? Infinity) <= endAtMs) return [];
  return [errorAt(['until'], 'never fires, because none of its times lies between from and until: widen that period')];
}

function cronErrors(timing: ScheduleTiming): Finding[] {
  if (!('cron' in timing)) return [];
  const [dayOfMonth = '', , weekday = ''] = timing.cron.trim().split(/\s+/).slice(-3);
  const week = WEEKS_OF_MONTH.indexOf(dayOfMonth) + 1;
  if (week === 0 || !/^(?:\d|[a-z]{3})$/i.test(weekday)) return [];
  const days = Array.from({ length: 7 }, (_, index) => (week - 1) * 7 + index + 1).join(',');
  const instead = `write * and ${weekday}#${week} for one day a month, or ${days} for both`;
  return [errorAt(['cron'], `fires on the days ${dayOfMonth} and also on every weekday ${weekday}: ${instead}`)];
}

function expiryErrors({ job: { expiresAtMs }, endAtMs = Infinity, maxRuns }: ScheduleDefinition): Finding[] {
  if (!expiresAtMs || endAtMs <= expiresAtMs || maxRuns) return [];
  const instead = 'use startWithin, or end the schedule by then with until';
  return [errorAt(['expiresAt'], `has expiresAt, after which every run of the schedule expires: ${instead}`)];
}

export function definitionOf({ timing, ...rules }: ScheduleSpec): ScheduleDefinition {
  return 'onRequest' in timing ? rules : { ...rules, ...timing };
}

export function hasTiming(schedule: ScheduleDefinition): schedule is TimedSchedule {
  return 'cron' in schedule || 'everyMs' in schedule;
}

/** Returns undefined for an invalid timing, which the cluster reports. */
export function timesOf(timing: ScheduleTiming, timeZone: string): ReturnType<typeof nominalTimes> | undefined {
  try {
    return 'cron' in timing
      ? nominalTimes({ kind: 'cron', expression: timing.cron, timeZone, dst: timing.dst ?? 'cron' })
      : nominalTimes({ kind: 'every', everyMs: timing.everyMs, offsetMs: timing.offsetMs ?? 0 });
  } catch (error) {
    if (error instanceof CronError) return undefined;
    throw error;
  }
}

export function workingDaysOf({ weekdays = DEFAULT_WEEKDAYS, except = [], also = [] }: WorkdaysSpec): WorkingDays {
  return new WorkingDays({ weekdays, except, also });
}
