import { DAY_MS, MINUTE_MS, roughly } from './durations.js';
import { offsetMsAt } from './time-zone.js';

// All functions here use the page's time zone. A component that calls one renders again when that zone changes.

/** A Unix time in milliseconds, either as a number or as the decimal string that the API returns. */
export type TimeMs = number | string;

const two = (value: number): string => String(value).padStart(2, '0');

/** Returns a date whose UTC fields are what a clock in the page's time zone shows. */
function wallClock(timeMs: TimeMs): Date {
  return new Date(Number(timeMs) + offsetMsAt(Number(timeMs)));
}

/**
 * The inverse of `wallClock`. As in `Date`, a time that a clock change repeats means its first occurrence, and a time
 * that it skips moves forward.
 */
function fromWallClock(wallMs: number): number {
  const byOldOffset = wallMs - offsetMsAt(wallMs - DAY_MS);
  const byNewOffset = wallMs - offsetMsAt(wallMs + DAY_MS);
  return [byOldOffset, byNewOffset].find((timeMs) => wallClock(timeMs).getTime() === wallMs) ?? byOldOffset;
}

export function dayOf(timeMs: TimeMs): string {
  const date = wallClock(timeMs);
  return `${date.getUTCFullYear()}-${two(date.getUTCMonth() + 1)}-${two(date.getUTCDate())}`;
}

export function clockOf(timeMs: TimeMs): string {
  const date = wallClock(timeMs);
  return [date.getUTCHours(), date.getUTCMinutes(), date.getUTCSeconds()].map(two).join(':');
}

/** Formats the time of day, omitting the seconds if they are zero. */
export function shortClockOf(timeMs: TimeMs): string {
  return clockOf(timeMs).replace(/:00$/, '');
}

export function timeOf(timeMs: TimeMs): string {
  return `${dayOf(timeMs)} ${clockOf(timeMs)}`;
}

/** Formats a time as the value of a `datetime-local` input. */
export function timeField(timeMs: TimeMs): string {
  return `${dayOf(timeMs)}T${clockOf(timeMs).slice(0, 5)}`;
}

/** Parses the value of a `datetime-local` input. Returns NaN if it is empty or invalid. */
export function parseTimeField(text: string): number {
  return fromWallClock(Date.parse(`${text}Z`));
}

export function relative(timeMs: TimeMs, nowMs: number): string {
  const aheadMs = Number(timeMs) - nowMs;
  const apartMs = Math.abs(aheadMs);
  if (apartMs < 2_000) return 'just now';
  const text = apartMs < MINUTE_MS ? `${Math.floor(apartMs / 1_000)} s` : roughly(apartMs);
  return aheadMs > 0 ? `in ${text}` : `${text} ago`;
}
