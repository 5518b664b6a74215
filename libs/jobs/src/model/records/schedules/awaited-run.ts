import { added, optional, text, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { addDays } from './dates.js';
import type { WaitTask } from '../workflows/signal.js';

// Everything in this file is available since feature level 13, unless it names a later level.

const waitOutcome = word(
  /** All awaited days had succeeded. */
  'succeeded',
  /** The step waited for its own schedule, which had never had a run for an awaited day or an earlier one. */
  'first',
  /** A signal let the step go on. */
  'overridden',
);
export type WaitOutcome = ValueOf<typeof waitOutcome>;

export const awaitedRun = record({
  scheduleId: text,
  /** For a range, the day that the step is waiting for, or its last day once none was missing. */
  date: text,
  /** Why the step went on. Absent while it waits, and if it has failed or was cancelled. */
  outcome: optional(waitOutcome),
  /** The earliest day of a range. Set together with `lastDate`. Available since feature level 14, like the next two. */
  firstDate: added(text, 'firstDate'),
  lastDate: added(text, 'lastDate'),
  /** Set if only some days of a range lay before the schedule's first run, and then the latest of those. */
  firstThrough: added(text, 'firstThrough'),
});
/** The day or the range of days of a schedule that a `wait` step waits for, or has waited for. */
export type AwaitedRun = ValueOf<typeof awaitedRun>;

/** Returns the days that a wait for a schedule names in a run for `runDate`. */
export function awaitedByTask(
  { schedule = '', daysBefore = 0, throughDaysBefore = 0 }: WaitTask,
  runDate: string,
): AwaitedRun {
  const lastDate = addDays(runDate, -daysBefore);
  const range = throughDaysBefore > daysBefore && { firstDate: addDays(runDate, -throughDaysBefore), lastDate };
  return { scheduleId: schedule, date: lastDate, ...range };
}

export function rangeOfWait({ date, firstDate = date, lastDate = date }: AwaitedRun): {
  readonly firstDate: string;
  readonly lastDate: string;
} {
  return { firstDate, lastDate };
}

/** Whether the step went on without this awaited day, because the day lay before the schedule's first run. */
export function wentOnAsFirst({ outcome, firstThrough }: AwaitedRun, date: string): boolean {
  return firstThrough === undefined ? outcome === 'first' : date <= firstThrough;
}

/** Returns the result of a step that has gone on, as JSON text. `signalData` is the data of the signal that overrode it. */
export function resultOfWait(awaited: AwaitedRun, signalData = ''): string {
  const { scheduleId, date, firstDate, lastDate, outcome } = awaited;
  const days = firstDate === undefined ? { date } : { firstDate, lastDate };
  const json = JSON.stringify({ schedule: scheduleId, ...days, outcome });
  // The data is added as text, so that its numbers keep all their digits.
  return signalData === '' ? json : `${json.slice(0, -1)},"data":${signalData}}`;
}

/** The most ranges that one log entry searches for steps that it wakes. Changing it needs a new feature level. */
export const MAX_RANGES_PER_ENTRY = 100;
