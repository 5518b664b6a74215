import { isFree } from '../plan-round.js';
import type { PlacementStrategy } from './strategy.js';

/** Chooses workers in turn by id, regardless of their capacity. Full workers are skipped. */
export function roundRobin(): PlacementStrategy {
  // The worker that was chosen last is stored by id, because indexes shift as workers join and leave.
  let lastWorkerId = '';
  return (round, fitting) => {
    const count = fitting.length;
    // The workers take turns in a circular linked list of positions in `fitting`.
    const next = Int32Array.from(fitting, (_, index) => (index + 1 === count ? 0 : index + 1));
    const following = fitting.findIndex((workerIndex) => (round.workers[workerIndex]?.workerId ?? '') > lastWorkerId);
    // The position just before the worker whose turn is next.
    let at = (following <= 0 ? count : following) - 1;
    let left = count;
    return () => {
      while (left > 0) {
        const index = next[at] as number;
        const workerIndex = fitting[index] as number;
        if (isFree(round, workerIndex)) {
          at = index;
          lastWorkerId = round.workers[workerIndex]?.workerId ?? '';
          return workerIndex;
        }
        // This worker can't take a job, and that won't change while the current batch of jobs is planned. Remove the
        // worker from the circular list of workers that take turns.
        next[at] = next[index] as number;
        left -= 1;
      }
      return undefined;
    };
  };
}
