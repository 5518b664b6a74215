import { added, count, text, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { runLane } from './run-lanes.js';

export const jobOrder = record({ slot: count, index: count });

const jobRange = record({ first: jobOrder, last: jobOrder });
/** A span of job ids, including both ends. The jobs at its ends need not exist any more. */
export type JobRange = ValueOf<typeof jobRange>;

/** The range of a sweep that visits no jobs. */
export const NO_JOBS: JobRange = { first: { slot: 0, index: 0 }, last: { slot: 0, index: 0 } };

export const sweepRecord = record({
  /** The sweep with the lowest number gets the next slice. */
  order: count,
  /**
   * A sweep re-indexes the jobs of a queue, ends the jobs of a schedule with or without a grace period, wakes the
   * steps that wait for a schedule, or ends the jobs that a finished job has called (since feature level 13). After a
   * reset of the time, it restarts the rates of a queue's keys (since feature level 14).
   */
  action: word('reindex', 'cancel', 'terminate', 'wake', 'cancelCalled', 'terminateCalled', 'restartRates'),
  /**
   * The name of the queue or schedule. For `wake`, it is a `runWaitKey`. For called jobs, it is their caller's id and
   * the slot that created them.
   */
  name: text,
  remaining: jobRange,
  /** The lane whose runs the sweep ends. A sweep that started below feature level 13 has none, and ends all runs. */
  lane: added(runLane),
  /** The first shard of keys that `restartRates` has yet to visit. */
  nextShard: added(count, 'nextShard'),
});
/** Work on more jobs than one command may visit. Each `advanceTime` command does one slice of one sweep. */
export type Sweep = ValueOf<typeof sweepRecord>;

export type SweepTask = Pick<Sweep, 'action' | 'name' | 'lane'>;

/** Each queue and each schedule has at most one sweep for each action and lane. */
export function sweepKey({ action, name, lane }: SweepTask): string {
  return lane === undefined ? `${action} ${name}` : `${action}/${lane} ${name}`;
}
