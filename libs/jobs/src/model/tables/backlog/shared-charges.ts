import { Column } from '../../../collections/column.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { jobClassesCharge, limitKeysCharge } from '../../storage/charges.js';

/** Changing the number of buckets, the hash or the text of a class key needs a new feature level. */
const BUCKETS = 2 ** 22;

/**
 * The part of the backlog's memory budget that jobs use together. Each limit key is charged once, and so is each class:
 * the jobs with the same queue and the same requirements for a worker.
 */
export class SharedCharges {
  private readonly limitKeys = new DistinctCounter();
  private readonly classes = new DistinctCounter();
  private readonly lanes = new HashLanes();
  /** Jobs mostly come and go in runs of one class, whose key is then hashed once. */
  private lastClass: { readonly key: string; readonly hash: number } | undefined = undefined;

  get bytes(): number {
    return limitKeysCharge(this.limitKeys.size) + jobClassesCharge(this.classes.size);
  }

  count({ classKey, terms: { queue, limitKey } }: JobEntry, change: 1 | -1): void {
    const { lanes } = this;
    if (this.lastClass?.key !== classKey) {
      this.lastClass = { key: classKey, hash: lanes.begin(0).text(classKey).finish().a };
    }
    this.classes.count(this.lastClass.hash, change);
    if (limitKey !== undefined) this.limitKeys.count(lanes.begin(0).text(queue).text(limitKey).finish().a, change);
  }
}

/**
 * Estimates how many different values are in use, without keeping them on the heap. Values whose hashes share a bucket
 * count as one. The estimate doesn't depend on the order in which they came and went.
 */
class DistinctCounter {
  private readonly usesByBucket = new Column(Int32Array);
  private usedBuckets = 0;

  get size(): number {
    return this.usedBuckets;
  }

  count(hash: number, change: 1 | -1): void {
    const bucket = hash & (BUCKETS - 1);
    const before = this.usesByBucket.get(bucket);
    this.usesByBucket.set(bucket, before + change);
    if (before === 0 || before + change === 0) this.usedBuckets += change;
  }
}
