import { TypedError } from '@synod/base';
import { momentsAt, startOfDayMs } from './zone-clock.js';

/** Thrown when a text is not a valid time. `allowed` describes the expected form. */
export class TimeError extends TypedError<{
  readonly code: 'timeInvalid';
  readonly value: string;
  readonly allowed: string;
}> {}

const SECONDS = /^\d{10}$/;
/** Unix time in milliseconds: 13 digits today, and 15 from the year 5138 on. */
const MILLISECONDS = /^\d{13,15}$/;
const TIME =
  /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?\s*(Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)?)?$/i;

const DATE = /^\d{4}-\d\d-\d\d$/;
const DAY_MS = 24 * 3_600_000;

const WITH_ZONE = 'a time with its zone, such as 2026-12-24T18:00:00Z, 2026-12-24T19:00+01:00, or Unix time in seconds';
const DATE_OR_TIME =
  'a date or a time, such as 2026-12-24, 2026-12-24T19:00, 2026-12-24T18:00:00Z, or Unix time in seconds';

/**
 * Parses a date, a date and time, or a Unix time (10 digits are seconds, 13 are milliseconds). A text without a UTC
 * offset is read in the time zone that `zoneOf` returns. A date is the first instant of that day.
 *
 * @throws TimeError for a malformed text, an impossible date such as 30 February, or a local time that the zone skips
 * or repeats
 */
export function readTime(text: string, zoneOf?: () => string): number {
  if (SECONDS.test(text)) return Number(text) * 1_000;
  if (MILLISECONDS.test(text)) return Number(text);
  const match = TIME.exec(text.trim());
  if (match === null) throw timeInvalid(text, zoneOf === undefined ? WITH_ZONE : DATE_OR_TIME);
  const [, year, month, day, hour = '0', minute = '0', second = '0', fraction = '', offset] = match;
  const dayMs = Date.UTC(Number(year), Number(month) - 1, Number(day));
  if (new Date(dayMs).getUTCDate() !== Number(day) || Number(month) > 12 || Number(month) < 1)
    throw timeInvalid(text, 'a day of the calendar');
  const timeOfDay = [hour, minute, second].map(Number) as [number, number, number];
  const [hours, minutes, seconds] = timeOfDay;
  if (hours * 3_600 + minutes * 60 + seconds > 86_400 || minutes > 59 || seconds > 59)
    throw timeInvalid(text, 'a time of the day, from 00:00 to 24:00');
  const milliseconds = Number(fraction.slice(0, 3).padEnd(3, '0'));
  const wallMs = dayMs + ((hours * 60 + minutes) * 60 + seconds) * 1_000 + milliseconds;
  if (offset !== undefined) return wallMs - offsetMsOf(offset);
  if (zoneOf === undefined) throw timeInvalid(text, WITH_ZONE);
  return isDate(text) ? startOfDayMs(dayMs, zoneOf()) : momentIn(text, wallMs, zoneOf());
}

/** A period of time in Unix milliseconds. It includes both ends. */
export interface Period {
  readonly firstMs: number;
  readonly lastMs: number;
}

/**
 * Like {@link readTime}, but returns the period that the text stands for. A date is that whole day, however long a
 * clock change makes it. Any other time is a single instant.
 */
export function readPeriod(text: string, zoneOf: () => string): Period {
  const firstMs = readTime(text, zoneOf);
  if (!isDate(text)) return { firstMs, lastMs: firstMs };
  return { firstMs, lastMs: startOfDayMs(Date.parse(text.trim()) + DAY_MS, zoneOf()) - 1 };
}

/** True if the text has the form of a date without a time of day. */
export function isDate(text: string): boolean {
  return DATE.test(text.trim());
}

function offsetMsOf(offset: string): number {
  const [, sign, hours, minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(offset) ?? [];
  if (sign === undefined) return 0;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

function momentIn(text: string, wallMs: number, timeZone: string): number {
  const [moment, second] = momentsAt(wallMs, timeZone);
  if (moment === undefined) throw timeInvalid(text, `another time: the clock of ${timeZone} jumps over this one`);
  if (second === undefined) return moment;
  const forms = [moment, second].sort((left, right) => left - right).map((at) => new Date(at).toISOString());
  throw timeInvalid(text, `${forms.join(' or ')}: the clock of ${timeZone} shows this time twice`);
}

function timeInvalid(value: string, allowed: string): TimeError {
  return new TimeError({ code: 'timeInvalid', value, allowed }, `must be ${allowed}`);
}
