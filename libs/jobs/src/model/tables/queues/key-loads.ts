import type { ReadyRef } from './ready-list.js';

export interface JobCounts {
  readonly ready: number;
  /** The number of jobs with an active attempt. */
  readonly running: number;
}

/** The jobs of a queue that have the same limit key. */
export interface KeyLoad extends JobCounts {
  readonly limitKey: string;
}

/** An index that counts a queue's jobs by limit key. */
export interface KeyIndex {
  loadOf(limitKey: string): KeyLoad | undefined;
  /** Returns the loads of the keys in one shard, from 0 to `SHARDS - 1`. */
  loadsOfShard(shard: number): KeyLoad[];
  /** Returns the key's ready job that would be assigned first. */
  firstOf(limitKey: string): ReadyRef | undefined;
}
