import { hasRoom } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import type { PlacedJob, PlacementStrategy } from './strategy.js';

/**
 * The key to hash. A job that inherits a hashing policy from its queue may have no placement key, and then uses its id.
 */
export function keyOf({ placementKey, jobId }: PlacedJob): string {
  return placementKey === '' ? jobId : placementKey;
}

/** Walks the hash ring from the job's placement key, and chooses the first worker that has room. */
export class ConsistentHash implements PlacementStrategy {
  private round: PlanRound | undefined;
  private fitting: readonly number[] = [];
  /**
   * The index of each worker that had room at the start of the plan, by id. Workers are removed when they are found to
   * be full.
   */
  private free: Map<string, number> | undefined;

  begin(round: PlanRound, fitting: readonly number[]): void {
    this.round = round;
    this.fitting = fitting;
    this.free = undefined;
  }

  choose(job: PlacedJob): number | undefined {
    const { round } = this;
    if (round === undefined) return undefined;
    const free = this.freeWorkers(round);
    const key = keyOf(job);
    const ring = round.ring();
    while (free.size > 0) {
      // Walking the ring takes about (all workers / free workers) steps, and checking each free worker takes one step
      // per free worker. Picking the cheaper method bounds the cost at about the square root of the number of workers.
      const owner =
        free.size * free.size > ring.size
          ? ring.firstAccepted(key, (workerId) => free.has(workerId))
          : ring.firstOf(key, free.keys());
      const workerIndex = owner === undefined ? undefined : free.get(owner);
      if (owner === undefined || workerIndex === undefined) return undefined;
      if (hasRoom(round, workerIndex) && round.accepts(workerIndex)) return workerIndex;
      free.delete(owner);
    }
    return undefined;
  }

  private freeWorkers(round: PlanRound): Map<string, number> {
    if (this.free === undefined) {
      this.free = new Map();
      for (const workerIndex of this.fitting) {
        if (hasRoom(round, workerIndex)) this.free.set(round.workers[workerIndex]?.workerId ?? '', workerIndex);
      }
    }
    return this.free;
  }
}
