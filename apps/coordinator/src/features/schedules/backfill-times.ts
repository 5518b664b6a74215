// Says which times a backfill is asked for.
import type { BackfillQuery } from '@synod/contracts';
import { readPeriod, TimeError } from '@synod/cron';
import type { Period } from '@synod/cron';
import { MAX_FIRINGS_PER_COMMAND } from '@synod/jobs';
import type { JobsView, ScheduleRecord } from '@synod/jobs';
import { invalidField } from './requested-dates.js';
import { datesOf, zoneOfDates } from './run-dates.js';
import type { ScheduleTimes } from './schedule-times.js';

/** One time of a backfill. */
export interface BackfillTime {
  readonly nominalMs: number;
  /** The day that the run is for. It isn't the day of `nominalMs` if the run repeats a trigger, or the zone was edited. */
  readonly date: string;
  /** True for a time that the ledger only records as skipped. */
  readonly isDayOff?: boolean;
}

interface FormerTime extends BackfillTime {
  readonly isUnfinished: boolean;
}

interface Modules {
  readonly view: Pick<JobsView, 'openDates' | 'scheduleDay'>;
  readonly times: ScheduleTimes;
  /** Lets other work run if this call has used up its time. */
  readonly pace: () => Promise<void>;
}

/** Resolves the ends of the query in the schedule's time zone. If the last day is today, the period ends now. */
export function periodOf({ from, through }: BackfillQuery, record: ScheduleRecord, nowMs: number): Period {
  const timeZone = zoneOfDates(record);
  const { firstMs } = readBound('from', from, timeZone);
  const end = readBound('through', through, timeZone);
  const endField = typeof through === 'string' ? 'through' : 'to_ms';
  if (firstMs > end.lastMs) throw invalidField(endField, 'is before the start: no time lies between them');
  if (end.firstMs > nowMs) throw invalidField(endField, 'is in the future: a backfill is for times that have passed');
  return { firstMs, lastMs: Math.min(end.lastMs, nowMs) };
}

/** Yields the times in the period at which the schedule is due, together with `extra`, in sorted batches. */
export function* timesInPeriod(
  times: ScheduleTimes,
  record: ScheduleRecord,
  { firstMs, lastMs }: Period,
  extra: readonly BackfillTime[],
): Generator<BackfillTime[]> {
  const dueTimes = times.withDaysOff(record);
  const extraMs = new Set(extra.map(({ nominalMs }) => nominalMs));
  let extraLeft = extra;
  let next = dueTimes.next(firstMs - 1) ?? Infinity;
  while (next <= lastMs) {
    const dueMs: number[] = [];
    while (next <= lastMs && dueMs.length < MAX_FIRINGS_PER_COMMAND) {
      dueMs.push(next);
      next = dueTimes.next(next) ?? Infinity;
    }
    const dates = datesOf(record, dueMs);
    const daysOff = new Set(times.daysOffAmong(record, dueMs));
    const due = dueMs
      .map((nominalMs, index) => ({ nominalMs, date: dates[index] ?? '', isDayOff: daysOff.has(nominalMs) }))
      .filter(({ nominalMs, isDayOff }) => !(isDayOff && extraMs.has(nominalMs)));
    const nextMs = next;
    yield [...due, ...extraLeft.filter(({ nominalMs }) => nominalMs < nextMs)].sort(inOrderOfTime);
    extraLeft = extraLeft.filter(({ nominalMs }) => nominalMs >= nextMs);
  }
  if (extraLeft.length > 0) yield [...extraLeft];
}

/**
 * Returns the past times that a day still lacks, although the schedule no longer has them. A day's times are fixed by
 * its first run, so after an edit, nothing else could complete that day.
 */
export async function formerTimes(
  { view, times, pace }: Modules,
  record: ScheduleRecord,
  period: Period,
  nowMs: number,
): Promise<FormerTime[]> {
  const { scheduleId } = record;
  const present = times.of(record);
  const [firstDate = '', lastDate = ''] = datesOf(record, [period.firstMs, period.lastMs]);
  const isPresent = ({ nominalMs, date }: BackfillTime) =>
    present.next(nominalMs - 1) === nominalMs && datesOf(record, [nominalMs])[0] === date;
  const dates = view.openDates(scheduleId).filter((date) => date >= firstDate && date <= lastDate);
  const former: FormerTime[] = [];
  for (const date of dates) {
    await pace();
    for (const { nominalMs, status } of view.scheduleDay(scheduleId, date).openTimes ?? []) {
      const time = { nominalMs, date, isUnfinished: status === 'unfinished' };
      if (nominalMs <= nowMs && !isPresent(time) && isInPeriod(record, time, period)) former.push(time);
    }
  }
  return former;
}

/** Whether the period has this time. A time that lies outside its own day is in every period that touches that day. */
export function isInPeriod(record: ScheduleRecord, { nominalMs, date }: BackfillTime, period: Period): boolean {
  const day = readPeriod(date, () => zoneOfDates(record));
  if (nominalMs < day.firstMs || nominalMs > day.lastMs) {
    return day.firstMs <= period.lastMs && day.lastMs >= period.firstMs;
  }
  return nominalMs >= period.firstMs && nominalMs <= period.lastMs;
}

export function inOrderOfTime(left: BackfillTime, right: BackfillTime): number {
  if (left.date !== right.date) return left.date < right.date ? -1 : 1;
  return left.nominalMs - right.nominalMs;
}

function readBound(field: string, bound: number | string, timeZone: string): Period {
  if (typeof bound === 'number') return { firstMs: bound, lastMs: bound };
  try {
    const period = readPeriod(bound, () => timeZone);
    if (period.firstMs < 1) throw invalidField(field, 'must be after the start of 1970');
    return period;
  } catch (error) {
    throw error instanceof TimeError ? invalidField(field, error.message) : error;
  }
}
