import type { NominalTimes } from '@synod/base';
import { MovedTimes } from './moved-times.js';
import { clockOf } from './nominal-times.js';
import type { ZonedTimes } from './timing.js';

const DAY_MS = 24 * 3_600_000;
/** The days of the week, beginning with that of 1970-01-01. */
const WEEKDAYS_FROM_EPOCH = ['thu', 'fri', 'sat', 'sun', 'mon', 'tue', 'wed'];

/**
 * How many scheduled times on non-working weekdays a search passes before it considers only the extra dates. Without
 * this limit, the search would never end for a schedule that is due only on Sundays and works Monday to Friday.
 */
const MAX_WEEKDAY_MISSES = 200;

/** The longest possible series of days off: a set has one working weekday, and excepts that day 1,000 times. */
const MAX_DAYS_OFF = 7 * 1_001;

interface Days {
  readonly weekdays: readonly string[];
  readonly except: readonly string[];
  readonly also: readonly string[];
}

/** Judges scheduled times by a set of working days. Days are counted from 1970-01-01. */
export class WorkingDays {
  private readonly weekdays: ReadonlySet<number>;
  private readonly except: ReadonlySet<number>;
  /** In ascending order. */
  private readonly also: ReadonlySet<number>;

  /** `weekdays` holds names from `mon` to `sun`. `except` and `also` hold valid dates such as `2026-12-25`. */
  constructor({ weekdays, except, also }: Days) {
    const dayOf = (date: string): number => Date.parse(date) / DAY_MS;
    this.weekdays = new Set(weekdays.map((name) => WEEKDAYS_FROM_EPOCH.indexOf(name)));
    this.except = new Set(except.map(dayOf));
    this.also = new Set(also.map(dayOf).sort((left, right) => left - right));
  }

  /** Whether an instant falls on a working day in a time zone. Throws `timeZoneUnknown`. */
  includes(timeMs: number, timeZone: string): boolean {
    const { offsetMs } = clockOf(timeZone).segmentAt(timeMs);
    return this.isWorkingDay(Math.floor((timeMs + offsetMs) / DAY_MS));
  }

  /** Returns those of `times` that fall on working days in a time zone. */
  filter(times: NominalTimes, timeZone: string): NominalTimes {
    return { next: (afterMs) => this.next(times, timeZone, afterMs) };
  }

  /** Returns `day` if it is a working day, or else the nearest working day after it (1) or before it (-1). */
  nearest(day: number, step: 1 | -1): number | undefined {
    for (let distance = 0; distance <= MAX_DAYS_OFF; distance += 1) {
      if (this.isWorkingDay(day + distance * step)) return day + distance * step;
    }
    return undefined;
  }

  /** Returns the times at which a schedule with these working days runs. */
  runsOf(times: ZonedTimes, onDayOff: 'skip' | 'next' | 'previous' = 'skip'): NominalTimes {
    if (onDayOff === 'skip') return this.filter(times, times.timeZone);
    return new MovedTimes(times, { days: this, to: onDayOff });
  }

  private next(times: NominalTimes, timeZone: string, afterMs: number): number | undefined {
    let misses = 0;
    let timeMs = times.next(afterMs);
    while (timeMs !== undefined) {
      const { offsetMs, endMs } = clockOf(timeZone).segmentAt(timeMs);
      const day = Math.floor((timeMs + offsetMs) / DAY_MS);
      if (this.isWorkingDay(day)) return timeMs;
      if (!this.except.has(day)) misses += 1;
      const nextExtraDay = this.nextExtraDay(day);
      const nextDay = misses > MAX_WEEKDAY_MISSES ? nextExtraDay : Math.min(nextExtraDay, this.nextWeekday(day));
      if (nextDay === Infinity) return undefined;
      // The offset is known only until the clocks change, so the search doesn't jump past that change.
      timeMs = times.next(Math.min(nextDay * DAY_MS - offsetMs, endMs) - 1);
    }
    return undefined;
  }

  private isWorkingDay(day: number): boolean {
    return (this.weekdays.has(day % 7) && !this.except.has(day)) || this.also.has(day);
  }

  /** The first of the extra working days after `day`, or Infinity if there is none. */
  private nextExtraDay(day: number): number {
    for (const extra of this.also) {
      if (extra > day) return extra;
    }
    return Infinity;
  }

  /** The first day after `day` whose day of the week is a working day, or Infinity if there is none. */
  private nextWeekday(day: number): number {
    for (let next = day + 1; next <= day + 7; next += 1) {
      if (this.weekdays.has(next % 7)) return next;
    }
    return Infinity;
  }
}
