import { flag, integer, optional, text } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

// The state machine can't read a timing, so the command that creates a day's first run names the day's times (ADR 0092).

/** The most times on a day of 24 hours that a schedule may have if steps wait for it. */
export const MAX_TIMES_A_DAY = 100;
/** The most times that one day stores. A clock change can repeat each of the usual times. */
export const MAX_TIMES_OF_LONG_DAY = 2 * MAX_TIMES_A_DAY;

const timesOfDay = record({
  date: text,
  /** The times at which the schedule runs on that day, in ascending order. Absent if there are too many. */
  nominalMs: optional(list(integer)),
});
export type TimesOfDay = ValueOf<typeof timesOfDay>;

export const dayTimes = record({
  /** Whether the schedule's timing has several times on an ordinary day. */
  runsSeveralTimes: flag,
  days: list(timesOfDay),
});
/** The times of those days of a command's runs whose times are not fixed yet. */
export type DayTimes = ValueOf<typeof dayTimes>;
