import { word } from '../../../record-declarations/cells.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { Firing } from '../jobs/job.js';

export const runLane = word(
  /** The runs that the timer, a trigger or a webhook has started. */
  'regular',
  /** The runs that make up for the past: backfilled and missed runs, triggers for another day, copies, and retried runs. */
  'makeUp',
);
/** From feature level 13, an overlap policy skips or cancels runs only within their own lane (ADR 0055). */
export type RunLane = ValueOf<typeof runLane>;

export const turnState = word(
  /** The run's steps only wait for other runs, and it lets its schedule's other runs go ahead. */
  'givenUp',
  /** The run could go on, and waits for its turn. */
  'wanted',
  /** The run has its turn again. */
  'regained',
);
/** Where a run stands that has given up its turn at least once (ADR 0075). */
export type TurnState = ValueOf<typeof turnState>;

export function lacksTurn(turn: TurnState | undefined): boolean {
  return turn === 'givenUp' || turn === 'wanted';
}

/** The fields of a run that decide how it takes its turn. They don't change while the run is unfinished. */
interface Run {
  readonly firing?: Firing | undefined;
  readonly retriedAtMs?: number | undefined;
}

export function laneOfFiring({ origin, otherDay, missed }: Firing): RunLane {
  return origin === 'backfill' || otherDay || missed ? 'makeUp' : 'regular';
}

export function laneOf({ firing, retriedAtMs = 0 }: Run): RunLane {
  return firing === undefined || retriedAtMs > 0 ? 'makeUp' : laneOfFiring(firing);
}

/** Returns how many make-up runs may be active while this one is. A retry doesn't inherit the limit of a backfill. */
export function maxRunningOf({ firing, retriedAtMs = 0 }: Run): number {
  return retriedAtMs > 0 ? 1 : (firing?.maxRunning ?? 1);
}
