import type { ScheduleDefinition } from '@synod/client';
import { formatDuration } from '@synod/config';
import type { Finding } from './finding.js';
import {
  DEFAULT_WEEKDAYS,
  hasTiming,
  scheduleErrors,
  timesOf,
  workingDaysOf,
  type TimedSchedule,
  type WrittenSchedule,
} from './schedule-errors.js';

export interface ScheduleContext extends WrittenSchedule {
  readonly nowMs: number;
}

/** Finds what can't work as meant in a schedule's own keys, without those of its job. */
export function scheduleFindings(spec: ScheduleDefinition, context: ScheduleContext): Finding[] {
  if (!hasTiming(spec)) return [];
  return [
    ...scheduleErrors(spec, context),
    ...workdayFindings(spec, context),
    ...weekendFindings(spec, context),
    ...lateFindings(spec),
  ];
}

/** Says that a schedule is over. That happens to correct definitions too, so it is no finding. */
export function endedText({ endAtMs }: Pick<ScheduleDefinition, 'endAtMs'>, nowMs: number): string | undefined {
  return endAtMs !== undefined && endAtMs < nowMs ? 'never fires again, because its until has passed' : undefined;
}

/** This is no error, because a schedule may be meant for the rare dates that its set lists under `also`. */
function workdayFindings(spec: TimedSchedule, { nowMs, workdays }: ScheduleContext): Finding[] {
  const allTimes = workdays && timesOf(spec, spec.timeZone || 'UTC');
  if (workdays === undefined || allTimes === undefined) return [];
  const { startAtMs, endAtMs } = spec;
  const times = workingDaysOf(workdays).runsOf(allTimes, spec.onDayOff);
  const hasRun =
    startAtMs !== undefined && endAtMs !== undefined
      ? (times.next(startAtMs - 1) ?? Infinity) <= endAtMs
      : times.next(Math.max(nowMs, (startAtMs ?? 0) - 1)) !== undefined;
  if (hasRun) return [];
  const text = `never fires, because none of its times is a working day of ${spec.workdays}: change the timing or the set`;
  return [{ key: ['workdays'], text }];
}

/** `1W` and `LW` pass over Saturday and Sunday, so they miss the first or last working day of a set that has those. */
function weekendFindings(spec: TimedSchedule, { workdays }: ScheduleContext): Finding[] {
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
