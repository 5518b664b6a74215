import { optional, text, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

// Everything in this file is available since feature level 13.

const waitOutcome = word(
  /** The awaited day had succeeded. */
  'succeeded',
  /** The step waited for its own schedule, which had never had a run for that day or an earlier one. */
  'first',
  /** A signal let the step go on. */
  'overridden',
);
export type WaitOutcome = ValueOf<typeof waitOutcome>;

export const awaitedRun = record({
  scheduleId: text,
  date: text,
  /** Why the step went on. Absent while it waits, and if it has failed or was cancelled. */
  outcome: optional(waitOutcome),
});
/** The day of a schedule that a `wait` step waits for, or has waited for. */
export type AwaitedRun = ValueOf<typeof awaitedRun>;

/** Returns the result of a step that has gone on, as JSON text. `signalData` is the data of the signal that overrode it. */
export function resultOfWait({ scheduleId, date, outcome }: AwaitedRun, signalData = ''): string {
  const json = JSON.stringify({ schedule: scheduleId, date, outcome });
  // The data is added as text, so that its numbers keep all their digits.
  return signalData === '' ? json : `${json.slice(0, -1)},"data":${signalData}}`;
}
