import { Column } from '../../../collections/column.js';
import { Handles } from '../../../collections/handles.js';
import { keyWeight } from '../../records/jobs/idempotency-key.js';
import type { StoredKey } from '../../records/jobs/idempotency-key.js';
import { DuplicateStore } from './duplicate-store.js';
import { Fingerprints } from './fingerprints.js';

/** The fields of idempotency keys, except their queue, in columns outside the JavaScript heap. */
export class KeyStore {
  private readonly handles = new Handles();
  readonly fingerprints = new Fingerprints();
  private readonly specsHashA = new Column(Int32Array);
  private readonly specsHashB = new Column(Int32Array);
  private readonly slot = new Column(Float64Array);
  private readonly firstIndex = new Column(Int32Array);
  private readonly count = new Column(Int32Array);
  private readonly atMs = new Column(Float64Array);
  private readonly endMs = new Column(Float64Array);
  private readonly duplicates = new DuplicateStore();

  /** Stores a new key, and returns its handle. */
  add(key: StoredKey): number {
    const handle = this.handles.take();
    this.fingerprints.add(handle, key.fingerprint);
    this.specsHashA.set(handle, key.specsHashA);
    this.specsHashB.set(handle, key.specsHashB);
    this.slot.set(handle, key.slot);
    this.firstIndex.set(handle, key.firstIndex);
    this.count.set(handle, key.count);
    this.atMs.set(handle, key.atMs);
    this.endMs.set(handle, key.atMs + key.lifetimeMs);
    if (key.duplicates !== undefined) this.duplicates.add(handle, key.duplicates);
    return handle;
  }

  read(handle: number, queue: string): StoredKey {
    const key = {
      fingerprint: this.fingerprints.get(handle),
      queue,
      specsHashA: this.specsHashA.get(handle),
      specsHashB: this.specsHashB.get(handle),
      slot: this.slot.get(handle),
      firstIndex: this.firstIndex.get(handle),
      count: this.count.get(handle),
      atMs: this.addedAtMs(handle),
      lifetimeMs: this.expiresAtMs(handle) - this.addedAtMs(handle),
    };
    if (this.duplicates.countOf(handle) === 0) return key;
    return Object.assign(key, { duplicates: this.duplicates.read(handle) });
  }

  remove(handle: number): void {
    this.fingerprints.remove(handle);
    this.duplicates.remove(handle);
    this.handles.release(handle);
  }

  weightOf(handle: number): number {
    return keyWeight(this.duplicates.countOf(handle));
  }

  addedAtMs(handle: number): number {
    return this.atMs.get(handle);
  }

  expiresAtMs(handle: number): number {
    return this.endMs.get(handle);
  }

  expiresBefore(left: number, right: number): boolean {
    return (this.endMs.get(left) - this.endMs.get(right) || this.fingerprints.compare(left, right)) < 0;
  }
}
