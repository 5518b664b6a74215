import { count, optional, text } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { jobState } from './job.js';

// A schedule remembers which of its days have succeeded, because the state machine can't read the history (ADR 0075).
// Changing a limit below needs a new feature level.

export const MAX_KEPT_MONTHS = 36;
export const MAX_KEPT_FAILURES = 30;

const monthOfRuns = record({
  /** A month such as `2026-12`. */
  month: text,
  /** One bit for each day that has succeeded. The lowest bit is the first day of the month. */
  succeeded: count,
});

const failedRun = record({ date: text, jobId: text, state: jobState });
export type FailedRun = ValueOf<typeof failedRun>;

export const runDays = record({
  /** The months in which a day has succeeded, in ascending order. */
  months: list(monthOfRuns),
  /** The last runs that left their day without a success, oldest first. They only serve to explain a wait. */
  failures: list(failedRun),
  /** The earliest day that has had a run. */
  firstDate: optional(text),
  /** When the schedule last fired below feature level 13. The outcomes of the runs until then are unknown. */
  untrackedThroughMs: optional(count),
  /** The latest month that was dropped from `months`. */
  forgottenThrough: optional(text),
});
/** How the days of a schedule have ended. Only runs with the default parameters count. */
export type RunDays = ValueOf<typeof runDays>;

export function hasSucceeded({ months }: RunDays, date: string): boolean {
  return ((months.find(({ month }) => month === monthOf(date))?.succeeded ?? 0) & bitOf(date)) !== 0;
}

/** Whether a success of this day may have been dropped. */
export function mayBeForgotten({ forgottenThrough = '' }: RunDays, date: string): boolean {
  return monthOf(date) <= forgottenThrough;
}

export function withRunOn(days: RunDays, date: string): RunDays {
  return days.firstDate !== undefined && days.firstDate <= date ? days : { ...days, firstDate: date };
}

/**
 * Records a success. If that makes too many months, the earliest of the other months is dropped. So a run for a day far
 * in the past can be waited for too, and one far in the future doesn't push out the present.
 */
export function withSuccessOn(days: RunDays, date: string): RunDays {
  const month = monthOf(date);
  const others = days.months.filter((other) => other.month !== month);
  const before = days.months.find((other) => other.month === month)?.succeeded ?? 0;
  const dropped = others.length === MAX_KEPT_MONTHS ? others.shift()?.month : undefined;
  const months = [...others, { month, succeeded: before | bitOf(date) }];
  return {
    ...days,
    months: months.sort((left, right) => (left.month < right.month ? -1 : 1)),
    failures: days.failures.filter((failure) => failure.date !== date),
    ...(dropped !== undefined && dropped > (days.forgottenThrough ?? '') && { forgottenThrough: dropped }),
  };
}

/** Records a run that has not succeeded, which takes back an earlier success of its day. */
export function withFailedRun(days: RunDays, run: FailedRun): RunDays {
  const { date } = run;
  const months = days.months.map(({ month, succeeded }) => ({
    month,
    succeeded: month === monthOf(date) ? succeeded & ~bitOf(date) : succeeded,
  }));
  const failures = [...days.failures.filter((failure) => failure.date !== date), run];
  return { ...days, months, failures: failures.slice(-MAX_KEPT_FAILURES) };
}

function monthOf(date: string): string {
  return date.slice(0, 7);
}

function bitOf(date: string): number {
  return 1 << (Number(date.slice(8)) - 1);
}
