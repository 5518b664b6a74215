import { isFree } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import type { PlacementStrategy } from './strategy.js';

/** Chooses workers in turn by id, regardless of their capacity. Full workers are skipped. */
export class RoundRobin implements PlacementStrategy {
  /** The worker that was chosen last. It is stored by id, because indexes shift as workers join and leave. */
  private lastWorkerId = '';
  private round: PlanRound | undefined;
  /** The indexes of the workers that can run the job. */
  private workerIndexes: readonly number[] = [];
  private next = new Int32Array(0);
  /**
   * The workers take turns in a circular linked list (`next`). This is the list position just before the worker whose
   * turn is next.
   */
  private at = 0;
  private left = 0;

  begin(round: PlanRound, fitting: readonly number[]): void {
    const count = fitting.length;
    this.round = round;
    this.workerIndexes = fitting;
    this.left = count;
    this.next = Int32Array.from(fitting, (_, index) => (index + 1 === count ? 0 : index + 1));
    const following = fitting.findIndex(
      (workerIndex) => (round.workers[workerIndex]?.workerId ?? '') > this.lastWorkerId,
    );
    this.at = (following <= 0 ? count : following) - 1;
  }

  choose(): number | undefined {
    const { round, workerIndexes, next } = this;
    if (round === undefined) return undefined;
    while (this.left > 0) {
      const index = next[this.at] as number;
      const workerIndex = workerIndexes[index] as number;
      if (isFree(round, workerIndex)) {
        this.at = index;
        this.lastWorkerId = round.workers[workerIndex]?.workerId ?? '';
        return workerIndex;
      }
      // This worker can't take a job, and that won't change while the current batch of jobs is planned. Remove the
      // worker from the circular list of workers that take turns.
      next[this.at] = next[index] as number;
      this.left -= 1;
    }
    return undefined;
  }
}
