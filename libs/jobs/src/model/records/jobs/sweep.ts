import { added, count, text, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { runLane } from '../schedules/run-lanes.js';

export const jobOrder = record({ slot: count, index: count });

const jobRange = record({ first: jobOrder, last: jobOrder });
/** A span of job ids, including both ends. The jobs at its ends need not exist any more. */
export type JobRange = ValueOf<typeof jobRange>;

/** The range of a sweep that visits no jobs. */
export const NO_JOBS: JobRange = { first: { slot: 0, index: 0 }, last: { slot: 0, index: 0 } };

const lossCause = word('restarted', 'left', 'drained', 'lost', 'guardEnded');
/** Why a worker has abandoned attempts. `drained` means that it has left while it was being drained. */
export type LossCause = ValueOf<typeof lossCause>;

export const sweepRecord = record({
  /** The sweep with the lowest number gets the next slice. */
  order: count,
  /**
   * What the sweep does, and what its `name` is:
   *
   * - `reindex`: Re-indexes the jobs of the named queue.
   * - `restartRates`: Restarts the rates of the keys of a queue or named limit. The name is the id of its `QueueSetup`.
   * - `cancel`, `terminate`: Ends the runs of the named schedule, with or without a grace period.
   * - `wake`: Wakes the steps that wait for a schedule. The name is a `runWaitKey`.
   * - `cancelCalled`, `terminateCalled`: Ends the jobs that a finished job has called. The name is the caller's id and
   *   the slot that created them.
   * - `cancelUnclaimed`: Ends the called jobs of a finished workflow or array. The name is the id of the first of them.
   * - `loseAttempts`: Loses the attempts that the named worker has abandoned.
   * - `resumeParents`: Advances the workflows and arrays whose timers a reset of the time has stranded. It has no name.
   *
   * `restartRates` and the last three are available since feature level 14.
   */
  action: word(
    'reindex',
    'cancel',
    'terminate',
    'wake',
    'cancelCalled',
    'terminateCalled',
    'restartRates',
    'cancelUnclaimed',
    'loseAttempts',
    'resumeParents',
  ),
  name: text,
  remaining: jobRange,
  /** The lane whose runs the sweep ends. A sweep that started below feature level 13 has none, and ends all runs. */
  lane: added(runLane),
  /** The first shard of keys that `restartRates` has yet to visit. */
  nextShard: added(count, 'nextShard'),
  /** Set only for `loseAttempts`. */
  lossCause: added(lossCause, 'lossCause'),
});
/** Work on more jobs than one command may visit. Each `advanceTime` command does one slice of one sweep. */
export type Sweep = ValueOf<typeof sweepRecord>;

export type SweepTask = Pick<Sweep, 'action' | 'name' | 'lane'>;

/** Each queue and each schedule has at most one sweep for each action and lane. */
export function sweepKey({ action, name, lane }: SweepTask): string {
  return lane === undefined ? `${action} ${name}` : `${action}/${lane} ${name}`;
}
