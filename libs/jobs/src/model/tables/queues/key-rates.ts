import { assert } from '@synod/base';
import { Row } from '../../rows/rows.js';
import type { RowKind, RowTable } from '../../rows/rows.js';
import { ShardedMap } from '../../../collections/sharded-map.js';
import type { Timed, TimerIndex } from '../../../collections/timer-index.js';
import { count, text } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { queueSettings } from '../../records/queues/queue.js';
import type { RateLimit } from '../../records/queues/queue.js';
import type { QueueSetup } from './queue-setup.js';
import { fullAtMs, fullBucket, nextTokenMs, rebased, refilled, tokensOf } from './token-bucket.js';
import type { BucketLevel } from './token-bucket.js';

/**
 * The most keys of one queue whose buckets may be refilling at once. At this limit, the queue starts no job until a
 * bucket is full again. Changing the limit needs a new feature level.
 */
export const MAX_REFILLING_KEYS = 1_000_000;

const keyBucketRow = record({ queue: text, key: text, level: record({ units: count, atMs: count }) });

/** The token bucket of one limit key. A full bucket is not stored, so an idle key takes no memory. */
export class KeyBucket extends Row implements Timed {
  dueMs = 0;
  timerPlace = -1;

  constructor(
    readonly queue: string,
    readonly key: string,
    public level: BucketLevel,
  ) {
    super();
  }

  get timerKind(): 'keyBucket' {
    return 'keyBucket';
  }

  firesBefore(other: KeyBucket): boolean {
    return this.queue === other.queue ? this.key < other.key : this.queue < other.queue;
  }
}

export const KEY_BUCKET_ROWS: RowKind<KeyBucket, ValueOf<typeof keyBucketRow>> = {
  letter: 'l',
  shape: keyBucketRow,
  valueOf: ({ queue, key, level }) => ({ queue, key, level }),
  rowsPerPage: 64,
};

/** Enforces the rates of the keys of a queue or named limit, with a token bucket for each key that has started a job recently. */
export class KeyRates {
  private readonly buckets = new ShardedMap<KeyBucket>();

  constructor(
    private readonly setup: QueueSetup,
    private readonly rows: RowTable<KeyBucket>,
    private readonly timers: TimerIndex,
  ) {}

  /** The number of keys whose buckets are not full. */
  get size(): number {
    return this.buckets.size;
  }

  /**
   * Returns the key's tokens as of its bucket's last update, or Infinity if the key has no rate. The current time is left
   * out on purpose: which jobs may start then follows from stored data alone, and is the same on a replica that has just
   * loaded a checkpoint.
   */
  tokens(key: string): number {
    const rate = this.setup.rateOfKey(key);
    if (rate === undefined) return Infinity;
    const bucket = this.buckets.get(key);
    return bucket === undefined ? rate.burst : tokensOf(rate, bucket.level);
  }

  /** Returns when the key gets its next token, or undefined if it has a token. */
  nextTokenMs(key: string): number | undefined {
    const bucket = this.buckets.get(key);
    return bucket && nextTokenMs(this.rateOf(bucket), bucket.level);
  }

  take(key: string, timeMs: number): void {
    const rate = this.setup.rateOfKey(key);
    if (rate === undefined) return;
    let bucket = this.buckets.get(key);
    if (bucket === undefined) {
      bucket = new KeyBucket(this.setup.queue, key, fullBucket(rate, timeMs));
      this.buckets.set(key, bucket);
      this.rows.add(bucket);
    }
    const level = refilled(rate, bucket.level, timeMs);
    const units = level.units - rate.perMs;
    assert(units >= 0, 'J11 a rate is never exceeded', () => `${this.setup.queue} ${key}`);
    this.update(bucket, { units, atMs: level.atMs });
  }

  /** Handles a bucket's timer, which is due when an empty bucket gains a token, and when a bucket is full. */
  refill(bucket: KeyBucket, timeMs: number): void {
    this.update(bucket, refilled(this.rateOf(bucket), bucket.level, timeMs));
  }

  /** Converts the buckets of the keys that follow `ratePerKey`, if that now differs from `before`. */
  changeRatePerKey(before: RateLimit | undefined, timeMs: number): void {
    if (before === undefined || queueSettings.fields.ratePerKey.equal(before, this.setup.settings.ratePerKey)) return;
    for (const { key } of this.buckets.values()) {
      if (this.setup.settingsOfKey(key).limits.rate === undefined) this.changeRateOfKey(key, before, timeMs);
    }
  }

  /** Converts the bucket of a key whose rate has just replaced `before`. The key keeps its whole tokens. */
  changeRateOfKey(key: string, before: RateLimit | undefined, timeMs: number): void {
    const bucket = this.buckets.get(key);
    if (bucket === undefined || before === undefined) return;
    const rate = this.setup.rateOfKey(key);
    if (rate === undefined) this.remove(bucket);
    else this.update(bucket, rebased(before, rate, refilled(before, bucket.level, timeMs)));
  }

  /**
   * Backdates the buckets of one shard that were last used after `timeMs`, so that their timers fill them at once.
   * Returns the number of buckets in the shard.
   */
  restartShard(shard: number, timeMs: number): number {
    const buckets = this.buckets.valuesOfShard(shard);
    for (const bucket of buckets) {
      const { level } = bucket;
      if (level.atMs <= timeMs) continue;
      const refillMs = fullAtMs(this.rateOf(bucket), level) - level.atMs;
      this.update(bucket, { units: level.units, atMs: Math.max(0, timeMs - refillMs) });
    }
    return buckets.length;
  }

  clear(): void {
    for (const bucket of this.buckets.values()) this.remove(bucket);
  }

  /** Adds a bucket from a checkpoint. Returns false if its key has no rate, or already has a bucket. */
  restore(bucket: KeyBucket): boolean {
    if (this.setup.rateOfKey(bucket.key) === undefined || this.buckets.get(bucket.key) !== undefined) return false;
    this.buckets.set(bucket.key, bucket);
    this.timers.set(bucket, this.dueMsOf(bucket));
    return true;
  }

  /** Throws if a bucket is full or lacks its timer. */
  check(): void {
    for (const bucket of this.buckets.values()) {
      assert(this.tokens(bucket.key) < this.rateOf(bucket).burst, 'J8 a full bucket is not stored', () => bucket.key);
      assert(bucket.dueMs === this.dueMsOf(bucket), 'J10 a timer is due when its record says', () => bucket.key);
    }
  }

  private rateOf({ key }: KeyBucket): RateLimit {
    const rate = this.setup.rateOfKey(key);
    assert(rate !== undefined, 'J8 only a key with a rate has a bucket', () => key);
    return rate;
  }

  private update(bucket: KeyBucket, level: BucketLevel): void {
    const rate = this.rateOf(bucket);
    if (tokensOf(rate, level) === rate.burst) return this.remove(bucket);
    bucket.level = level;
    this.timers.set(bucket, this.dueMsOf(bucket));
    this.rows.change(bucket);
  }

  private remove(bucket: KeyBucket): void {
    this.buckets.delete(bucket.key);
    this.timers.set(bucket, undefined);
    this.rows.remove(bucket);
  }

  private dueMsOf(bucket: KeyBucket): number {
    const rate = this.rateOf(bucket);
    return nextTokenMs(rate, bucket.level) ?? fullAtMs(rate, bucket.level);
  }
}
