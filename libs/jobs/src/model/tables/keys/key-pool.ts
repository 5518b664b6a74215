import { HandleHeap } from '../../../collections/handle-heap.js';
import { keyWeight } from '../../records/jobs/idempotency-key.js';
import type { DroppedKey, Fingerprint, KeyPoolKind, StoredKey } from '../../records/jobs/idempotency-key.js';
import type { RowTable } from '../../rows/rows.js';
import { Blocks } from '../../rows/blocks.js';
import type { KeyBlock, KeyBlockRow } from './key-blocks.js';
import { KeyQueues } from './key-queues.js';
import { KeyStore } from './key-store.js';

export type OnKeyForgotten = (key: StoredKey, cause: 'expired' | 'dropped') => void;

/**
 * The idempotency keys of one kind, outside the JavaScript heap (ADR 0043). An expired key is unknown at once, but is
 * removed later, a few at a time.
 */
export class KeyPool {
  private readonly store = new KeyStore();
  private readonly expiry = new HandleHeap((left, right) => this.store.expiresBefore(left, right));
  readonly queues: KeyQueues;
  private readonly blocks: Blocks<KeyBlockRow>;
  private totalWeight = 0;

  constructor(
    kind: KeyPoolKind,
    rows: RowTable<KeyBlock>,
    maxQueues: number,
    private readonly onForgotten?: OnKeyForgotten,
  ) {
    this.queues = new KeyQueues(this.store, maxQueues);
    this.blocks = new Blocks<KeyBlockRow>(rows, {
      rowOf: (order, handles) => ({ kind, order, keys: handles.map((handle) => this.read(handle)) }),
      weightOf: (handle) => this.store.weightOf(handle),
    });
  }

  /** The number of stored keys. */
  get size(): number {
    return this.expiry.size;
  }

  /** How many keys the stored keys count as. */
  get weight(): number {
    return this.totalWeight;
  }

  /** When the first stored key expires, or Infinity. */
  get firstExpiryMs(): number {
    const { first } = this.expiry;
    return first === undefined ? Infinity : this.store.expiresAtMs(first);
  }

  /** Returns the key, unless it is unknown or has expired. Changes nothing. */
  find(fingerprint: Fingerprint, nowMs: number): StoredKey | undefined {
    if (this.totalWeight === 0) return undefined;
    const handle = this.store.fingerprints.find(fingerprint);
    return handle === undefined || this.store.expiresAtMs(handle) <= nowMs ? undefined : this.read(handle);
  }

  /**
   * Stores a key that the pool doesn't hold, and returns the unexpired keys that were dropped to make room. Room is made
   * first, so the new key always stays. A pool whose capacity has fallen shrinks by the weight of each new key, so that
   * no command has to drop millions of keys.
   */
  add(key: StoredKey, capacity: number): DroppedKey[] {
    const queue = this.queues.nameFor(key.queue);
    const weight = keyWeight(key.duplicates?.length);
    const weightToKeep = Math.max(0, capacity - weight, this.totalWeight - 2 * weight);
    const dropped: DroppedKey[] = [];
    while (this.totalWeight > weightToKeep) {
      if (this.forgetFirstExpired(key.atMs)) continue;
      const oldest = this.queues.nextToDrop(queue, weight);
      dropped.push(this.remove(oldest, 'dropped'));
    }
    const handle = this.keep(key, queue);
    this.queues.append(handle);
    this.blocks.add(handle);
    return dropped;
  }

  /** Removes a key that has expired, if it is still stored. */
  forget(fingerprint: Fingerprint): void {
    if (this.totalWeight === 0) return;
    const handle = this.store.fingerprints.find(fingerprint);
    if (handle !== undefined) this.remove(handle, 'expired');
  }

  /** Removes expired keys, until `maxWeight` is freed or none is left. */
  forgetExpired(nowMs: number, maxWeight: number): void {
    const weightToKeep = this.totalWeight - maxWeight;
    while (this.totalWeight > weightToKeep && this.forgetFirstExpired(nowMs)) continue;
  }

  /** Restores a block from a checkpoint. Returns undefined if it is empty, or if one of its keys already exists. */
  restore({ order, keys }: KeyBlockRow): KeyBlock | undefined {
    const handles: number[] = [];
    for (const key of keys) {
      if (this.store.fingerprints.find(key.fingerprint) !== undefined) return undefined;
      handles.push(this.keep(key, key.queue));
    }
    return handles.length === 0 ? undefined : this.blocks.restore(order, handles);
  }

  /** Rebuilds the order of each queue's keys, pausing after each block. */
  *finishRestore(): Generator<void> {
    for (const handles of this.blocks.finishRestore()) {
      for (const handle of handles) this.queues.append(handle);
      yield;
    }
  }

  private read(handle: number): StoredKey {
    return this.store.read(handle, this.queues.nameOf(handle));
  }

  private keep(key: StoredKey, queue: string): number {
    const handle = this.store.add(key);
    this.expiry.add(handle);
    this.queues.assign(handle, queue);
    this.totalWeight += this.store.weightOf(handle);
    return handle;
  }

  /** Removes the key that expired first. Returns false if no key has expired. */
  private forgetFirstExpired(nowMs: number): boolean {
    const { first } = this.expiry;
    if (first === undefined || this.store.expiresAtMs(first) > nowMs) return false;
    this.remove(first, 'expired');
    return true;
  }

  private remove(handle: number, cause: 'expired' | 'dropped'): StoredKey {
    const key = this.read(handle);
    this.onForgotten?.(key, cause);
    this.totalWeight -= this.store.weightOf(handle);
    this.expiry.remove(handle);
    this.queues.remove(handle);
    this.blocks.remove(handle);
    this.store.remove(handle);
    return key;
  }
}
