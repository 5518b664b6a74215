import { Column } from './column.js';
import { NO_HANDLE } from './handles.js';

/**
 * A hash table of handles, outside the JavaScript heap. It uses linear hashing: the table grows by splitting one bucket
 * at a time, so it never stalls to rehash millions of entries.
 */
export class HandleIndex {
  private readonly firstInBucket = new Column(Int32Array);
  private readonly nextInBucket = new Column(Int32Array);
  private size = 0;
  private bucketCount = 1;
  /** The highest power of two that doesn't exceed `bucketCount`. */
  private roundBuckets = 1;

  /** `hashOf` returns a 32-bit hash, which must not change while the handle is in the index. */
  constructor(private readonly hashOf: (handle: number) => number) {}

  /** Returns the first handle that may have this hash, or `NO_HANDLE`. Pass it to `next` for the others. */
  first(hash: number): number {
    return this.firstInBucket.get(this.bucketOf(hash));
  }

  next(handle: number): number {
    return this.nextInBucket.get(handle);
  }

  add(handle: number): void {
    this.link(handle);
    this.size += 1;
    if (this.size > this.bucketCount) this.splitBucket();
  }

  remove(handle: number): void {
    const bucket = this.bucketOf(this.hashOf(handle));
    this.size -= 1;
    let previous = this.firstInBucket.get(bucket);
    if (previous === handle) return this.firstInBucket.set(bucket, this.next(handle));
    while (this.next(previous) !== handle) previous = this.next(previous);
    this.nextInBucket.set(previous, this.next(handle));
  }

  private bucketOf(hash: number): number {
    const bucket = hash & (2 * this.roundBuckets - 1);
    return bucket < this.bucketCount ? bucket : bucket - this.roundBuckets;
  }

  private link(handle: number): void {
    const bucket = this.bucketOf(this.hashOf(handle));
    this.nextInBucket.set(handle, this.firstInBucket.get(bucket));
    this.firstInBucket.set(bucket, handle);
  }

  /** Adds a bucket, and moves to it the handles that its older sibling has held in its place. */
  private splitBucket(): void {
    const sibling = this.bucketCount - this.roundBuckets;
    let handle = this.firstInBucket.get(sibling);
    this.firstInBucket.set(sibling, NO_HANDLE);
    this.bucketCount += 1;
    if (this.bucketCount === 2 * this.roundBuckets) this.roundBuckets *= 2;
    while (handle !== NO_HANDLE) {
      const next = this.next(handle);
      this.link(handle);
      handle = next;
    }
  }
}
