import type { WorkerRecord } from '@synod/jobs';
import { isFree } from '../plan-round.js';
import { Rotations } from './rotations.js';
import type { PlacementStrategy } from './strategy.js';

/** Chooses workers in turn by id, regardless of their capacity. Full workers are skipped. */
export function roundRobin(): PlacementStrategy {
  // A position is the id of the worker that was chosen last, because indexes shift as workers join and leave.
  const rotations = new Rotations('');
  return (round, fitting) => {
    const candidates = [...fitting];
    const idOf = (workerIndex: number) => (round.workers[workerIndex] as WorkerRecord).workerId;
    return (job) => {
      const lastWorkerId = rotations.positionOf(job);
      let at = firstIndexWhere(candidates, (workerIndex) => idOf(workerIndex) > lastWorkerId);
      while (candidates.length > 0) {
        at %= candidates.length;
        const workerIndex = candidates[at] as number;
        if (isFree(round, workerIndex)) {
          rotations.advance(job, idOf(workerIndex));
          return workerIndex;
        }
        // This worker can't take a job, and that won't change during this run of the planner.
        candidates.splice(at, 1);
      }
      return undefined;
    };
  };
}

/** A binary search. `matches` must hold for all items after the first match. Returns the length if none matches. */
function firstIndexWhere(items: readonly number[], matches: (item: number) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (matches(items[middle] as number)) high = middle;
    else low = middle + 1;
  }
  return low;
}
