import type { ScheduleDefinition, ScheduleTiming, WorkdaysSpec } from '@synod/client';
import { formatDuration } from '@synod/config';
import { CronError, dateAt, isDate, nominalTimes, WorkingDays } from '@synod/cron';
import type { Finding } from './finding.js';

const DEFAULT_WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri'];
/** The days of a month that people write for its first, second, third and fourth week. */
const WEEKS_OF_MONTH = ['1-7', '8-14', '15-21', '22-28'];

export interface ScheduleContext {
  readonly nowMs: number;
  /** The value of `until` as it was written. */
  readonly untilText?: string | undefined;
  /** The schedule's set of working days, if it is known. */
  readonly workdays?: WorkdaysSpec | undefined;
}

/** Finds what can't work as meant in a schedule's own keys, without those of its job. */
export function scheduleFindings(spec: ScheduleDefinition, context: ScheduleContext): Finding[] {
  if (!('cron' in spec) && !('everyMs' in spec)) return [];
  return [
    ...timeFindings(spec, context),
    ...cronFindings(spec),
    ...weekendFindings(spec, context),
    ...lateFindings(spec),
  ];
}

/** Says that a schedule is over. That happens to correct definitions too, so it is no finding. */
export function endedText({ endAtMs }: Pick<ScheduleDefinition, 'endAtMs'>, nowMs: number): string | undefined {
  return endAtMs !== undefined && endAtMs < nowMs ? 'never fires again, because its until has passed' : undefined;
}

function timeFindings(spec: ScheduleDefinition & ScheduleTiming, context: ScheduleContext): Finding[] {
  const { startAtMs, endAtMs } = spec;
  const { nowMs, untilText = '', workdays } = context;
  if (endAtMs === undefined && workdays === undefined) return [];
  const zone = 'cron' in spec ? spec.timeZone : undefined;
  const timeZone = zone || 'UTC';
  const allTimes = timesOf(spec, timeZone);
  if (allTimes === undefined) return [];
  const times = workdays === undefined ? allTimes : workingDaysOf(workdays).runsOf(allTimes, spec.onDayOff);

  const firstAfter = (afterMs: number) => times.next(Math.max(afterMs, (startAtMs ?? 0) - 1));
  const nextMs = firstAfter(nowMs);
  if (nextMs === undefined && workdays !== undefined) {
    const text = `never fires, because none of its times is a working day of ${spec.workdays}: change the timing or the set`;
    return [{ key: ['workdays'], text }];
  }
  if (endAtMs === undefined) return [];
  const findings: Finding[] = [];
  const day = untilText.trim();
  const leftOutMs = isDate(day) ? firstAfter(endAtMs) : undefined;
  if (leftOutMs !== undefined && dateAt(leftOutMs, timeZone) <= day) {
    const endOfDay = `${day}T23:59:59${zone ? '' : 'Z'}`;
    findings.push({
      key: ['until'],
      text: `has until ${day}, which is the start of that day, so it leaves out that day's runs: write ${endOfDay} to include them`,
    });
  }
  if (findings.length === 0 && startAtMs !== undefined && (firstAfter(0) ?? Infinity) > endAtMs) {
    const text = 'never fires, because none of its times lies between from and until: widen that period';
    findings.push({ key: ['until'], text });
  }
  return findings;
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

function cronFindings(timing: ScheduleTiming): Finding[] {
  if (!('cron' in timing)) return [];
  const [dayOfMonth = '', , weekday = ''] = timing.cron.trim().split(/\s+/).slice(-3);
  const week = WEEKS_OF_MONTH.indexOf(dayOfMonth) + 1;
  if (week === 0 || !/^(?:\d|[a-z]{3})$/i.test(weekday)) return [];
  const text = `fires on the days ${dayOfMonth} and also on every weekday ${weekday}: for one day a month, write * and ${weekday}#${week}`;
  return [{ key: ['cron'], text }];
}

/** `1W` and `LW` pass over Saturday and Sunday, so they miss the first or last working day of a set that has those. */
function weekendFindings(spec: ScheduleDefinition & ScheduleTiming, { workdays }: ScheduleContext): Finding[] {
  if (!('cron' in spec) || workdays === undefined) return [];
  const dayOfMonth = spec.cron.trim().split(/\s+/).at(-3)?.toUpperCase();
  const isFirst = dayOfMonth === '1W' && spec.onDayOff === 'next';
  const isLast = dayOfMonth === 'LW' && spec.onDayOff === 'previous';
  if (!isFirst && !isLast) return [];
  const { weekdays = DEFAULT_WEEKDAYS, also = [] } = workdays;
  const isWeekend = (date: string) => [0, 6].includes(new Date(date).getUTCDay());
  if (!weekdays.includes('sat') && !weekdays.includes('sun') && !also.some(isWeekend)) return [];
  const advice = isFirst ? 'write 1 for the first working day' : 'write L for the last working day';
  const text = `has ${dayOfMonth}, which passes over weekends although ${spec.workdays} has working days there: ${advice}`;
  return [{ key: ['cron'], text }];
}

function lateFindings({ lateMs, jitterMs = 0, job }: ScheduleDefinition): Finding[] {
  const waitMs = jitterMs + (job.delayMs ?? 0);
  if (lateMs === undefined || waitMs < lateMs) return [];
  const wait = formatDuration(waitMs);
  return [
    {
      key: ['late'],
      text: `is late after ${formatDuration(lateMs)}, but jitter and delay hold a run back for up to ${wait}: make late longer than ${wait}`,
    },
  ];
}
