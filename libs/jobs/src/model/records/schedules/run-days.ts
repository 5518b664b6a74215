import { added, count, integer, optional, text, word } from '../../../record-declarations/cells.js';
import { hashedOnce, list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { jobState } from '../jobs/job.js';

// A schedule remembers which of its days have succeeded, because the state machine can't read the history (ADR 0075).
// Changing a limit below needs a new feature level.

export const MAX_KEPT_MONTHS = 36;
export const MAX_KEPT_FAILURES = 30;

const monthOfRuns = record({
  /** A month such as `2026-12`. */
  month: text,
  /** One bit for each day that has succeeded. The lowest bit is the first day of the month. */
  succeeded: count,
  /** One bit for each day whose times a command has named. Available since feature level 14. */
  fixed: added(count, 'fixed'),
  /** One bit for each day that has several times. Available since feature level 14. */
  several: added(count, 'several'),
});

type DayBit = Exclude<keyof ValueOf<typeof monthOfRuns>, 'month'>;

const failedRun = record({ date: text, jobId: text, state: jobState });
export type FailedRun = ValueOf<typeof failedRun>;

const failedTime = record({ nominalMs: integer, jobId: text, state: jobState });
export type FailedTime = ValueOf<typeof failedTime>;

const openDay = hashedOnce(
  record({
    date: text,
    /** The open times for which no finished run is remembered. */
    missingMs: list(integer),
    /** The open times whose last run has not succeeded. */
    failures: list(failedTime),
    /** The missing times up to this one may have succeeded before the day's times were fixed. */
    unknownThroughMs: optional(count),
  }),
);
/** The times that keep a day with several times from having succeeded. */
export type OpenDay = ValueOf<typeof openDay>;

const frequency = word('daily', 'several', 'tooOften');
/** How often a schedule runs: at most once a day, several times, or too often for the times to be stored. */
export type Frequency = ValueOf<typeof frequency>;

export const runDays = record({
  /** The months in which a day has succeeded or has got its times, in ascending order. */
  months: list(monthOfRuns),
  /** The last runs that left their day without a success, oldest first. They only serve to explain a wait. */
  failures: list(failedRun),
  /** The earliest day that has had a run. */
  firstDate: optional(text),
  /** When the schedule last fired below feature level 13. The outcomes of the runs until then are unknown. */
  untrackedThroughMs: optional(count),
  /** The latest month that was dropped from `months`. */
  forgottenThrough: optional(text),
  /** What a coordinator last reported about the schedule's timing. Available since feature level 14. */
  frequency: added(frequency, 'frequency'),
  /** When the schedule last fired before it had a `frequency`. Available since feature level 14. */
  unfixedThroughMs: added(count, 'unfixedThroughMs'),
  /**
   * The days with several times that have not succeeded, in ascending order. Such a day that is not listed is unknown.
   * Available since feature level 14.
   */
  openDays: added(list(openDay), 'openDays'),
});
/** How the days of a schedule have ended. Only runs with the default parameters count. */
export type RunDays = ValueOf<typeof runDays>;

export function hasSucceeded(days: RunDays, date: string): boolean {
  return hasBit(days, 'succeeded', date);
}

export function hasBit({ months }: RunDays, name: DayBit, date: string): boolean {
  const month = monthOf(date);
  return ((months.findLast((other) => other.month === month)?.[name] ?? 0) & bitOf(date)) !== 0;
}

export function runsSeveralTimes({ frequency = 'daily' }: RunDays): boolean {
  return frequency !== 'daily';
}

export function openDayOn({ openDays }: RunDays, date: string): OpenDay | undefined {
  return openDays?.findLast((day) => day.date === date);
}

/** Whether a success of this day may have been dropped. */
export function mayBeForgotten({ forgottenThrough = '' }: RunDays, date: string): boolean {
  return monthOf(date) <= forgottenThrough;
}

export function withRunOn(days: RunDays, date: string): RunDays {
  return days.firstDate !== undefined && days.firstDate <= date ? days : { ...days, firstDate: date };
}

/**
 * Sets or clears bits of a day. If that makes too many months, the earliest of the other months is dropped. So a run for
 * a day far in the past can be waited for too, and one far in the future doesn't push out the present.
 */
export function withBits(days: RunDays, date: string, bits: Partial<Record<DayBit, boolean>>): RunDays {
  const month = monthOf(date);
  const changed = { month, succeeded: 0, ...days.months.find((other) => other.month === month) };
  for (const [name, isSet] of Object.entries(bits) as [DayBit, boolean][]) {
    const before = changed[name] ?? 0;
    changed[name] = isSet ? before | bitOf(date) : before & ~bitOf(date);
  }
  const others = days.months.filter((other) => other.month !== month);
  const dropped = others.length === MAX_KEPT_MONTHS ? others.shift()?.month : undefined;
  const months = [...others, changed].sort((left, right) => (left.month < right.month ? -1 : 1));
  if (dropped === undefined) return { ...days, months };
  return {
    ...days,
    months,
    ...(dropped > (days.forgottenThrough ?? '') && { forgottenThrough: dropped }),
    ...(days.openDays && { openDays: days.openDays.filter((day) => monthOf(day.date) !== dropped) }),
  };
}

/** Records the success of a day with one time. */
export function withSuccessOn(days: RunDays, date: string): RunDays {
  const failures = days.failures.filter((failure) => failure.date !== date);
  return withBits({ ...days, failures }, date, { succeeded: true });
}

/** Records an unsuccessful run of a day with one time, which takes back an earlier success of its day. */
export function withFailedRun(days: RunDays, run: FailedRun): RunDays {
  const { date } = run;
  const { months } = hasSucceeded(days, date) ? withBits(days, date, { succeeded: false }) : days;
  const failures = [...days.failures.filter((failure) => failure.date !== date), run];
  return { ...days, months, failures: failures.slice(-MAX_KEPT_FAILURES) };
}

function monthOf(date: string): string {
  return date.slice(0, 7);
}

function bitOf(date: string): number {
  return 1 << (Number(date.slice(8)) - 1);
}
