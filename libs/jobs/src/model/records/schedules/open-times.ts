// Changes a schedule's record of the days that have several times. Such a day stores only the times that are still open,
// and has succeeded once none is left (ADR 0092).
import { MAX_TIMES_OF_LONG_DAY } from './day-times.js';
import { hasBit, openDayOn, withBits } from './run-days.js';
import type { FailedTime, OpenDay, RunDays } from './run-days.js';

// These limits apply to the days without an unfinished run. Changing one needs a new feature level.
export const MAX_OPEN_DAYS = 100;
export const MAX_OPEN_TIMES = 1_000;

export function hasSeveralTimes(days: RunDays, date: string): boolean {
  return hasBit(days, 'several', date);
}

/** Whether the day has several times, and it is not known which of them have succeeded. */
export function hasUnknownTimes(days: RunDays, date: string): boolean {
  return hasSeveralTimes(days, date) && !hasBit(days, 'succeeded', date) && openDayOn(days, date) === undefined;
}

/** Whether a command has named the day's times, and they are still known. */
export function hasFixedTimes(days: RunDays, date: string): boolean {
  return hasBit(days, 'fixed', date) && !hasUnknownTimes(days, date);
}

export function withOneTime(days: RunDays, date: string): RunDays {
  return withBits(days, date, { fixed: true, several: false });
}

export function withUnknownTimes(days: RunDays, date: string): RunDays {
  return withSeveralTimes(days, date, false, []);
}

/** Replaces the open times of a day. Without any, the day has succeeded. */
export function withOpenDay(days: RunDays, day: OpenDay): RunDays {
  const size = sizeOf(day);
  if (size > MAX_TIMES_OF_LONG_DAY) return withUnknownTimes(days, day.date);
  return withSeveralTimes(days, day.date, size === 0, size === 0 ? [] : [day]);
}

export function withSuccessAt(days: RunDays, date: string, nominalMs: number): RunDays {
  const day = openDayOn(days, date);
  return day === undefined ? days : withOpenDay(days, withoutTime(day, nominalMs));
}

/** Opens the time of a run that has not succeeded, whether or not that time was among the day's first times. */
export function withFailureAt(days: RunDays, date: string, failure: FailedTime): RunDays {
  const day = withoutTime(openDayOn(days, date) ?? { date, missingMs: [], failures: [] }, failure.nominalMs);
  return withOpenDay(days, { ...day, failures: [...day.failures, failure] });
}

export function isOpenAt(days: RunDays, date: string, nominalMs: number): boolean {
  const { missingMs = [], failures = [] } = openDayOn(days, date) ?? {};
  return missingMs.includes(nominalMs) || failures.some((failure) => failure.nominalMs === nominalMs);
}

/** Stops naming a failed run. Its time stays open. */
export function withoutFailedTime(days: RunDays, runId: string): RunDays {
  for (const day of days.openDays ?? []) {
    const failure = day.failures.find(({ jobId }) => jobId === runId);
    if (failure === undefined) continue;
    const others = withoutTime(day, failure.nominalMs);
    return withOpenDay(days, { ...others, missingMs: [...others.missingMs, failure.nominalMs] });
  }
  return days;
}

/**
 * Drops the earliest open days beyond the limits, which makes them unknown. The days for which `isInUse` holds don't
 * count and stay, so that a long backfill doesn't lose the days that it has yet to run.
 */
export function withFewOpenDays(days: RunDays, isInUse: (date: string) => boolean): RunDays {
  const { openDays = [] } = days;
  let dayCount = 0;
  let timeCount = 0;
  const kept: OpenDay[] = [];
  for (const day of openDays.toReversed()) {
    if (!isInUse(day.date)) {
      dayCount += 1;
      timeCount += sizeOf(day);
      if (dayCount > MAX_OPEN_DAYS || timeCount > MAX_OPEN_TIMES) continue;
    }
    kept.push(day);
  }
  return kept.length === openDays.length ? days : { ...days, openDays: kept.reverse() };
}

function withSeveralTimes(before: RunDays, date: string, succeeded: boolean, open: readonly OpenDay[]): RunDays {
  const days = withBits(before, date, { fixed: true, several: true, succeeded });
  const { openDays = [] } = days;
  const earlier = openDays.filter((day) => day.date < date);
  const later = openDays.filter((day) => day.date > date);
  const failures = days.failures.filter((failure) => failure.date !== date);
  return Object.assign({}, days, { failures, openDays: [...earlier, ...open, ...later] });
}

function withoutTime(day: OpenDay, nominalMs: number): OpenDay {
  return Object.assign({}, day, {
    missingMs: day.missingMs.filter((timeMs) => timeMs !== nominalMs),
    failures: day.failures.filter((failure) => failure.nominalMs !== nominalMs),
  });
}

function sizeOf({ missingMs, failures }: OpenDay): number {
  return missingMs.length + failures.length;
}
