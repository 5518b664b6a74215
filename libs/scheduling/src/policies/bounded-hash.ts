import { isFree } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import { ConsistentHash, keyOf } from './consistent-hash.js';
import type { PlacedJob, PlacementStrategy } from './strategy.js';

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
export class BoundedHash implements PlacementStrategy {
  private readonly unbounded = new ConsistentHash();
  private round: PlanRound | undefined;
  private fitting: readonly number[] = [];
  /** For each worker index, 1 if that worker meets the job's requirements, and 0 otherwise. */
  private isFitting = new Uint8Array(0);

  constructor(private readonly loadFactorPercent: number) {}

  begin(round: PlanRound, fitting: readonly number[]): void {
    this.round = round;
    this.fitting = fitting;
    this.isFitting = new Uint8Array(round.workers.length);
    for (const workerIndex of fitting) this.isFitting[workerIndex] = 1;
    this.unbounded.begin(round, fitting);
  }

  choose(job: PlacedJob): number | undefined {
    const { round } = this;
    if (round === undefined) return undefined;
    const boundOfWeight = this.boundOfWeight(round);
    const { loads, weights } = round;
    const owner = round.ring().firstAccepted(keyOf(job), (workerId) => {
      const workerIndex = round.indexById.get(workerId);
      if (workerIndex === undefined || this.isFitting[workerIndex] !== 1 || !isFree(round, workerIndex)) return false;
      return (loads[workerIndex] as number) < Math.ceil(boundOfWeight * (weights[workerIndex] as number));
    });
    return owner === undefined ? this.unbounded.choose(job) : round.indexById.get(owner);
  }

  /**
   * Returns the load limit per unit of worker weight, before rounding. A worker that has reached its limit is skipped
   * in favour of the next worker on the hash ring. The limit depends on the total load, which rises with every placed
   * job, so it is recomputed for each job.
   */
  private boundOfWeight(round: PlanRound): number {
    let load = 1;
    let weight = 0;
    for (const workerIndex of this.fitting) {
      if (!round.accepts(workerIndex)) continue;
      load += round.loads[workerIndex] as number;
      weight += round.weights[workerIndex] as number;
    }
    return weight === 0 ? 0 : (load * this.loadFactorPercent) / (100 * weight);
  }
}
