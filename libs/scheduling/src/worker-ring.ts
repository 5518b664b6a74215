import { Ring } from '@synod/hashing';
import type { RingOptions } from '@synod/hashing';
import type { WorkerRecord } from '@synod/jobs';

/** If more workers than this joined, left or changed, the ring is rebuilt instead of updated one worker at a time. */
const MAX_CHANGES = 16;
/**
 * The worker capacity that gets weight 1 on the consistent-hash ring. It is a constant, not the workers' average
 * capacity. An average would change whenever a worker joins, which would change every weight and move placement keys
 * between workers.
 */
const CAPACITY_OF_WEIGHT_1 = 16;
const MIN_WEIGHT = 0.5;
const MAX_WEIGHT = 4;

/**
 * Returns a worker's weight on the consistent-hash ring, which determines its share of the jobs' placement keys.
 *
 * The weight is proportional to the worker's capacity, clamped to between 8 and 64. With less than 8, the worker would
 * have too few points on the ring to get an even share. More than 64 would only waste memory, because a large worker
 * also receives the jobs that full workers can't take. The worker's measured speed is ignored, because every change of
 * weight moves keys to other workers.
 */
export function ringWeight(capacity: number): number {
  return Math.min(MAX_WEIGHT, Math.max(MIN_WEIGHT, capacity / CAPACITY_OF_WEIGHT_1));
}

/**
 * The consistent-hash ring of all online workers. All jobs share this ring, whatever their requirements. A lookup skips
 * the workers that can't run the job, which gives the same result as a separate ring without those workers.
 */
export class WorkerRing {
  private ring: Ring;
  private weights = new Map<string, number>();
  private workersRevision = -1;

  constructor(private readonly options: Partial<RingOptions>) {
    this.ring = new Ring(options);
  }

  current(workers: readonly WorkerRecord[], workersRevision: number): Ring {
    if (this.workersRevision === workersRevision) return this.ring;
    this.workersRevision = workersRevision;
    const { weights: before } = this;
    const weights = new Map<string, number>();
    for (const worker of workers)
      if (worker.state === 'online') weights.set(worker.workerId, ringWeight(worker.capacity));
    this.weights = weights;
    const gone = [...before.keys()].filter((workerId) => !weights.has(workerId));
    const changed = [...weights].filter(([workerId, weight]) => before.get(workerId) !== weight);
    if (gone.length + changed.length > MAX_CHANGES) {
      const nodes = Array.from(weights, ([nodeId, weight]) => ({ nodeId, weight }));
      this.ring = new Ring(this.options, nodes);
    } else {
      for (const workerId of gone) this.ring.remove(workerId);
      for (const [workerId, weight] of changed) this.ring.set(workerId, weight);
    }
    return this.ring;
  }
}
