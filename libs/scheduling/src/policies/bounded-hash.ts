import { isFree } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import { ConsistentHash, keyOf } from './consistent-hash.js';
import type { PlacedJob, PlacementStrategy } from './strategy.js';

export const DEFAULT_LOAD_FACTOR_PERCENT = 125;

/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, SODA 2018). Chooses the first worker in
 * the key's preference list whose load is below its bound, ceil(factor × mean). The mean includes the new job and is
 * scaled by the worker's weight (capacity times measured speed). A popular key thus spills over to the next workers
 * before its owner is full.
 *
 * Loads count all jobs, whichever policy placed them. The bound never makes a job wait while a worker has room: if
 * every worker with room is above its bound, the first of them gets the job.
 */
export class BoundedHash implements PlacementStrategy {
  private readonly unbounded = new ConsistentHash();
  private round: PlanRound | undefined;
  private fitting: readonly number[] = [];
  /** By worker index: 1 if the worker fits the job. */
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
   * The load bound for a worker of weight 1, before rounding up. It is recomputed for each job, because loads rise
   * during a plan.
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
