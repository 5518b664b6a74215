// Computes the times of a schedule's days, which the state machine can't, because it reads no timings (ADR 0092).
import type { NominalTimes } from '@synod/base';
import { hasMoreTimesADay, readPeriod } from '@synod/cron';
import type { Period } from '@synod/cron';
import { MAX_TIMES_A_DAY, MAX_TIMES_OF_LONG_DAY } from '@synod/jobs';
import type { DueSchedule, Frequency, JobsView, ScheduleRecord, ScheduleSpec } from '@synod/jobs';
import { endOf, hasMovedRuns } from './schedule-times.js';
import type { ScheduleTimes } from './schedule-times.js';
import { timingOfRecord, zoneOf } from './schedule-timing.js';

const MAX_KEPT = 4_096;
/** By the text of a timing. Many schedules share a timing, and parsing one takes longer than all else that a firing needs. */
const frequencies = new Map<string, Frequency>();
/** By time zone and date. */
const periods = new Map<string, Period>();
/** By timing and date, for the schedules whose times depend on nothing else. They all need theirs at midnight. */
const plainTimes = new Map<string, readonly number[] | undefined>();

/** Says whether a schedule runs at most once on an ordinary day, up to {@link MAX_TIMES_A_DAY} times, or more often. */
export function frequencyOf({ timing: text }: Pick<ScheduleSpec, 'timing'>): Frequency {
  return cached(frequencies, text, () => {
    const timing = timingOfRecord(text);
    if (timing === undefined || !hasMoreTimesADay(timing, 1)) return 'daily';
    return hasMoreTimesADay(timing, MAX_TIMES_A_DAY) ? 'tooOften' : 'several';
  });
}

/**
 * Returns the times at which a schedule runs on a date by its present definition, in ascending order. Returns undefined
 * if there are more than {@link MAX_TIMES_A_DAY}, unless only a clock change or moved runs make them that many.
 */
export function timesOnDate(times: ScheduleTimes, record: ScheduleRecord, date: string): readonly number[] | undefined {
  const { timing, workdays, startAtMs } = record.spec;
  const isPlain =
    workdays === undefined && startAtMs === undefined && endOf(record) === Infinity && !hasMovedRuns(record);
  const compute = () => computeTimes(times, record, date);
  return isPlain ? cached(plainTimes, `${timing} ${date}`, compute) : compute();
}

function computeTimes(times: ScheduleTimes, record: ScheduleRecord, date: string): readonly number[] | undefined {
  const timeZone = zoneOf(timingOfRecord(record.spec.timing));
  const day = cached(periods, `${timeZone} ${date}`, () => readPeriod(date, () => timeZone));
  const limit = frequencyOf(record.spec) === 'tooOften' ? MAX_TIMES_A_DAY : MAX_TIMES_OF_LONG_DAY;
  return timesWithin(times.of(record), day, limit);
}

/** Returns the field `dayTimes` of a command that creates runs for these dates, or no field if it needs none. */
export function dayTimesField(
  view: Pick<JobsView, 'needsDayTimes'>,
  times: ScheduleTimes,
  record: ScheduleRecord,
  dates: readonly string[],
): Pick<DueSchedule, 'dayTimes'> {
  const needed = [...new Set(dates)].filter((date) => view.needsDayTimes(record.scheduleId, date));
  if (needed.length === 0) return {};
  const days = needed.map((date) => {
    const nominalMs = timesOnDate(times, record, date);
    return nominalMs === undefined ? { date } : { date, nominalMs };
  });
  return { dayTimes: { runsSeveralTimes: frequencyOf(record.spec) !== 'daily', days } };
}

/** Whether the schedule runs several times a day, and the state machine still takes the last run of a day for the day. */
export function lacksDayTimes(record: ScheduleRecord): boolean {
  return record.frequency === undefined && frequencyOf(record.spec) !== 'daily';
}

function timesWithin(times: NominalTimes, { firstMs, lastMs }: Period, limit: number): number[] | undefined {
  const found: number[] = [];
  for (let timeMs = times.next(firstMs - 1); timeMs !== undefined && timeMs <= lastMs; timeMs = times.next(timeMs)) {
    if (found.length === limit) return undefined;
    found.push(timeMs);
  }
  return found;
}

function cached<Value>(cache: Map<string, Value>, key: string, compute: () => Value): Value {
  if (cache.has(key)) return cache.get(key) as Value;
  if (cache.size === MAX_KEPT) cache.clear();
  const value = compute();
  cache.set(key, value);
  return value;
}
