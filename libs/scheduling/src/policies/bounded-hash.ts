import { isFree } from '../plan-round.js';
import type { Chooser, PlanRound } from '../plan-round.js';
import { consistentHash, keyOf } from './consistent-hash.js';
import type { PlacementStrategy } from './strategy.js';

export const DEFAULT_LOAD_FACTOR_PERCENT = 125;

/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, SODA 2018).
 *
 * Walks around the hash ring from the job's key, and chooses the first worker whose load is below its bound. The bound
 * is the load factor times the worker's fair share of all jobs, including the new one, rounded up. A worker's fair
 * share is proportional to its capacity times its measured speed. Jobs with a popular key thus spill over to other
 * workers before the first worker is full.
 *
 * A worker's load counts all its jobs, whichever policy placed them. The bound never makes a job wait: if every worker
 * with room has reached its bound, the first of them gets the job.
 */
export function boundedHash(loadFactorPercent: number): PlacementStrategy {
  return (round, fitting) => {
    const { loads, weights } = round;
    const isFitting = new Uint8Array(round.workers.length);
    for (const workerIndex of fitting) isFitting[workerIndex] = 1;
    let unbounded: Chooser | undefined;
    return (job) => {
      const bound = boundOfWeight(round, fitting, loadFactorPercent);
      const owner = round.ring().firstAccepted(keyOf(job), (workerId) => {
        const workerIndex = round.indexById.get(workerId);
        if (workerIndex === undefined || isFitting[workerIndex] !== 1 || !isFree(round, workerIndex)) return false;
        return (loads[workerIndex] as number) < Math.ceil(bound * (weights[workerIndex] as number));
      });
      if (owner !== undefined) return round.indexById.get(owner);
      unbounded ??= consistentHash(round, fitting);
      return unbounded(job);
    };
  };
}

/**
 * Returns the load limit per unit of worker weight, before rounding. A worker that has reached its limit is skipped
 * in favour of the next worker on the hash ring. The limit depends on the total load, which rises with every placed
 * job, so it is recomputed for each job.
 */
function boundOfWeight(round: PlanRound, fitting: readonly number[], loadFactorPercent: number): number {
  let load = 1;
  let weight = 0;
  for (const workerIndex of fitting) {
    if (!round.accepts(workerIndex)) continue;
    load += round.loads[workerIndex] as number;
    weight += round.weights[workerIndex] as number;
  }
  return weight === 0 ? 0 : (load * loadFactorPercent) / (100 * weight);
}
