import { Column } from '../../../collections/column.js';
import { HandleIndex } from '../../../collections/handle-index.js';
import { Handles, NO_HANDLE } from '../../../collections/handles.js';
import { keyWeight } from '../../records/jobs/idempotency-key.js';
import type { Fingerprint, StoredKey } from '../../records/jobs/idempotency-key.js';
import { DuplicateStore } from './duplicate-store.js';

/** The fields of idempotency keys, except their queue, in columns outside the JavaScript heap. */
export class KeyStore {
  private readonly handles = new Handles();
  private readonly fingerprintA = new Column(Int32Array);
  private readonly fingerprintB = new Column(Int32Array);
  private readonly fingerprintC = new Column(Int32Array);
  private readonly fingerprintD = new Column(Int32Array);
  private readonly specsHashA = new Column(Int32Array);
  private readonly specsHashB = new Column(Int32Array);
  private readonly slot = new Column(Float64Array);
  private readonly firstIndex = new Column(Int32Array);
  private readonly count = new Column(Int32Array);
  private readonly atMs = new Column(Float64Array);
  private readonly endMs = new Column(Float64Array);
  private readonly duplicates = new DuplicateStore();
  private readonly index = new HandleIndex((handle) => this.fingerprintA.get(handle));
  /** The columns that put keys in their order of expiry. The fingerprint makes that order total. */
  private readonly expiryOrder = [
    this.endMs,
    this.fingerprintA,
    this.fingerprintB,
    this.fingerprintC,
    this.fingerprintD,
  ];

  /** Returns the handle of the key, even if it has expired. */
  find({ a, b, c, d }: Fingerprint): number | undefined {
    for (let handle = this.index.first(a); handle !== NO_HANDLE; handle = this.index.next(handle)) {
      const isEqual =
        this.fingerprintA.get(handle) === a &&
        this.fingerprintB.get(handle) === b &&
        this.fingerprintC.get(handle) === c &&
        this.fingerprintD.get(handle) === d;
      if (isEqual) return handle;
    }
    return undefined;
  }

  /** Stores a new key, and returns its handle. */
  add(key: StoredKey): number {
    const handle = this.handles.take();
    this.fingerprintA.set(handle, key.fingerprint.a);
    this.fingerprintB.set(handle, key.fingerprint.b);
    this.fingerprintC.set(handle, key.fingerprint.c);
    this.fingerprintD.set(handle, key.fingerprint.d);
    this.specsHashA.set(handle, key.specsHashA);
    this.specsHashB.set(handle, key.specsHashB);
    this.slot.set(handle, key.slot);
    this.firstIndex.set(handle, key.firstIndex);
    this.count.set(handle, key.count);
    this.atMs.set(handle, key.atMs);
    this.endMs.set(handle, key.atMs + key.lifetimeMs);
    if (key.duplicates !== undefined) this.duplicates.add(handle, key.duplicates);
    this.index.add(handle);
    return handle;
  }

  read(handle: number, queue: string): StoredKey {
    const key = {
      fingerprint: {
        a: this.fingerprintA.get(handle),
        b: this.fingerprintB.get(handle),
        c: this.fingerprintC.get(handle),
        d: this.fingerprintD.get(handle),
      },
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
    this.index.remove(handle);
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
    for (const column of this.expiryOrder) {
      const difference = column.get(left) - column.get(right);
      if (difference !== 0) return difference < 0;
    }
    return false;
  }
}
