import { Ring } from '@synod/hashing';
import type { RingOptions } from '@synod/hashing';
import type { WorkerRecord } from '@synod/jobs';

/** If more workers than this joined, left or changed, the ring is rebuilt instead of updated one worker at a time. */
const MAX_CHANGES = 16;
/**
 * The capacity that corresponds to weight 1. It is fixed, because deriving it from the workers would move everyone's
 * keys whenever one joins.
 */
const CAPACITY_OF_WEIGHT_1 = 16;
const MIN_WEIGHT = 0.5;
const MAX_WEIGHT = 4;

/**
 * A worker's weight on the ring, proportional to its capacity between 8 and 64. A smaller weight would give too few
 * ring points for even shares. A larger one would waste memory, and a big worker fills its spare capacity with overflow
 * from others anyway. Measured speed is ignored, so that keys don't move.
 */
export function ringWeight(capacity: number): number {
  return Math.min(MAX_WEIGHT, Math.max(MIN_WEIGHT, capacity / CAPACITY_OF_WEIGHT_1));
}

/**
 * The hash ring of all online workers. One ring serves every kind of job, because skipping the points of unsuitable
 * workers is equivalent to a ring without them.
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
