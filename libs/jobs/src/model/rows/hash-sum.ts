import { HashLanes } from '../../record-declarations/hash-lanes.js';
import { stateHashOf } from './state-hash.js';
import type { RowKind } from './rows.js';

/**
 * A row's hash, as it was last added to the sum. The hash is split into halves because V8 stores a 32-bit integer
 * without allocating memory.
 */
export interface Summed {
  summedA: number;
  summedB: number;
}

type HashedKind<Value> = Pick<RowKind<never, Value>, 'letter' | 'shape'>;

/**
 * A hash of the whole state, kept as the sum of the hashes of its rows (jobs, workers and other records). The order of
 * addition doesn't matter, so equal states have equal sums however they were reached. When a row changes, its old hash
 * is subtracted and its new hash is added.
 */
export class HashSum {
  private a = 0;
  private b = 0;
  private readonly lanes = new HashLanes();

  /**
   * Updates the sum after a row (a job, worker or other record) has changed: subtracts the row's previous hash, and
   * adds the hash of its new `value`.
   */
  add<Entry, Value>(kind: RowKind<Entry, Value>, row: Summed, value: Value): void {
    const { a, b } = this.hashOf(kind, value);
    this.replace(row, a, b);
  }

  /**
   * Adds the hash of a row (a job, worker or other record) to the sum. Use it to recompute a sum from scratch. Unlike
   * `add`, it doesn't update the hash that is cached in the row.
   */
  mix<Entry, Value>(kind: RowKind<Entry, Value>, row: Entry): void {
    this.mixValue(kind, kind.valueOf(row));
  }

  /** Like `mix`, for a row's value as a checkpoint stores it. */
  mixValue<Value>(kind: HashedKind<Value>, value: Value): void {
    const { a, b } = this.hashOf(kind, value);
    this.mixHash(a, b);
  }

  /** Like `mix`, for a row whose hash is known. */
  mixHash(a: number, b: number): void {
    this.a = (this.a + a) | 0;
    this.b = (this.b + b) | 0;
  }

  replace(row: Summed, a: number, b: number): void {
    this.a = (this.a - row.summedA + a) | 0;
    this.b = (this.b - row.summedB + b) | 0;
    row.summedA = a;
    row.summedB = b;
  }

  /** Returns the state hash, which combines the sum of all record hashes with the state's global counters. */
  digest(counters: readonly number[]): string {
    const lanes = new HashLanes().begin(0).word(this.a).word(this.b);
    for (const counter of counters) lanes.integer(counter);
    return stateHashOf(lanes.finish());
  }

  private hashOf<Value>(kind: HashedKind<Value>, value: Value): HashLanes {
    return hashRow(this.lanes, kind, value);
  }
}

/** Computes the hash of one row in `lanes`, and returns them. */
export function hashRow<Value>(lanes: HashLanes, { letter, shape }: HashedKind<Value>, value: Value): HashLanes {
  shape.mix(lanes.begin(letter.charCodeAt(0)), value);
  return lanes.finish();
}
