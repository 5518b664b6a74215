import { Column } from '../../collections/column.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import type { JobEntry } from '../jobs/state/job-entry.js';

/** Changing the number of buckets or the hash needs a new feature level. */
const BUCKETS = 2 ** 22;

/**
 * Estimates how many different limit keys the unfinished jobs have, without keeping the keys on the heap. It counts
 * jobs by a hash of their queue and key, so keys with the same hash count as one. The estimate depends only on the set
 * of jobs.
 */
export class LimitKeyCounter {
  private readonly jobsByBucket = new Column(Int32Array);
  private readonly lanes = new HashLanes();
  private usedBuckets = 0;

  get keyCount(): number {
    return this.usedBuckets;
  }

  count({ terms: { queue, limitKey } }: JobEntry, change: 1 | -1): void {
    if (limitKey === undefined) return;
    const bucket = this.lanes.begin(0).text(queue).text(limitKey).finish().a & (BUCKETS - 1);
    const before = this.jobsByBucket.get(bucket);
    this.jobsByBucket.set(bucket, before + change);
    if (before === 0 || before + change === 0) this.usedBuckets += change;
  }
}
