import { MINUTE_MS, roughly } from './durations.js';

/** A Unix time in milliseconds, either as a number or as the decimal string that the API returns. */
export type TimeMs = number | string;

const two = (value: number): string => String(value).padStart(2, '0');

export function dayOf(timeMs: TimeMs): string {
  const date = new Date(Number(timeMs));
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
}

export function clockOf(timeMs: TimeMs): string {
  const date = new Date(Number(timeMs));
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':');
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

export function relative(timeMs: TimeMs, nowMs: number): string {
  const aheadMs = Number(timeMs) - nowMs;
  const apartMs = Math.abs(aheadMs);
  if (apartMs < 2_000) return 'just now';
  const text = apartMs < MINUTE_MS ? `${Math.floor(apartMs / 1_000)} s` : roughly(apartMs);
  return aheadMs > 0 ? `in ${text}` : `${text} ago`;
}

export function ownZone(): string {
  return new Intl.DateTimeFormat().resolvedOptions().timeZone;
}
