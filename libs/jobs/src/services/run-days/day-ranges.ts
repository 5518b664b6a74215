// Says how a range of days stands. A search takes a step for each month, because a workflow may wait for many years.
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { rangeOfWait } from '../../model/records/schedules/awaited-run.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import { addDays, endOfMonth, nextDate } from '../../model/records/schedules/dates.js';
import type { RunDays } from '../../model/records/schedules/run-days.js';
import { outcomeOfWait } from './schedule-day.js';

/**
 * Looking at a day takes about as long as reading this many characters of results, and searching a range takes at most
 * as long as the second figure. Changing them needs a new feature level.
 */
const READ_UNITS_PER_DAY = 64;
const READ_UNITS_PER_RANGE = 4_096;

/** Counts a look at the days of a wait among what the log entry has read. Call it only from feature level 14. */
export function chargeDays(entry: EntryContext, { lastDate }: AwaitedRun): void {
  entry.readUnits = (entry.readUnits ?? 0) + (lastDate === undefined ? READ_UNITS_PER_DAY : READ_UNITS_PER_RANGE);
}

/**
 * Returns the wait as it stands now. Its `date` is the earliest day that holds it up. If there is none, the result has
 * an `outcome`.
 */
export function checkWait(state: JobsState, awaited: AwaitedRun, ownScheduleId: string | undefined): AwaitedRun {
  const { scheduleId } = awaited;
  const { firstDate, lastDate } = rangeOfWait(awaited);
  let firstThrough: string | undefined;
  for (const date of openDays(state, scheduleId, firstDate, lastDate)) {
    if (outcomeOfWait(state, { scheduleId, date }, ownScheduleId) === undefined) return { ...awaited, date };
    firstThrough = date;
  }
  if (firstThrough === undefined) return { ...awaited, date: lastDate, outcome: 'succeeded' };
  return { ...awaited, date: lastDate, outcome: 'first', ...(firstThrough !== lastDate && { firstThrough }) };
}

/** Yields the days from `firstDate` through `lastDate` that don't stand as succeeded, earliest first. */
export function* openDays(
  { schedules }: JobsState,
  scheduleId: string,
  firstDate: string,
  lastDate: string,
): Generator<string, undefined> {
  const months = schedules.get(scheduleId)?.days?.months ?? [];
  const unfinished = schedules.unfinishedDates(scheduleId, firstDate, lastDate);
  let date = firstDate;
  while (date <= lastDate) {
    const succeededCount = countSuccessesFrom(months, date);
    const through = succeededCount === 0 ? date : addDays(date, succeededCount - 1);
    if (succeededCount === 0) yield date;
    else yield* unfinished.filter((other) => other >= date && other <= through);
    if (through >= lastDate) return;
    date = nextDate(through);
  }
}

/** Says for each day from `firstDate` through `lastDate` whether it stands as succeeded. */
export function successesOfRange(
  { schedules }: JobsState,
  scheduleId: string,
  firstDate: string,
  lastDate: string,
): boolean[] {
  const months = new Map(schedules.get(scheduleId)?.days?.months.map(({ month, succeeded }) => [month, succeeded]));
  for (const date of schedules.unfinishedDates(scheduleId, firstDate, lastDate)) {
    const month = date.slice(0, 7);
    months.set(month, (months.get(month) ?? 0) & ~(1 << (Number(date.slice(8)) - 1)));
  }
  const successes: boolean[] = [];
  for (let from = firstDate; ; from = nextDate(endOfMonth(from))) {
    const through = endOfMonth(from) < lastDate ? endOfMonth(from) : lastDate;
    const bits = months.get(from.slice(0, 7)) ?? 0;
    const lastDay = Number(through.slice(8));
    for (let day = Number(from.slice(8)); day <= lastDay; day += 1) successes.push(((bits >>> (day - 1)) & 1) === 1);
    if (through === lastDate) return successes;
  }
}

/** Counts the days that have succeeded in a row, from `date` to the end of its month. */
function countSuccessesFrom(months: RunDays['months'], date: string): number {
  const succeeded = months.find(({ month }) => date.startsWith(month))?.succeeded ?? 0;
  let count = 0;
  for (let bits = succeeded >>> (Number(date.slice(8)) - 1); (bits & 1) === 1; bits >>>= 1) count += 1;
  return count;
}
