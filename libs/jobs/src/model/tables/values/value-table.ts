import { assert } from '@synod/base';
import { HandleHeap } from '../../../collections/handle-heap.js';
import { count } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { chargedValueBytes, VALUE_GRACE_MS } from '../../records/values/value-store.js';
import type { ObjectPlace } from '../../records/values/value-store.js';
import { Blocks } from '../../rows/blocks.js';
import type { Block } from '../../rows/blocks.js';
import type { RowKind, RowTable } from '../../rows/rows.js';
import { isSha256 } from './hash-words.js';
import { ValueCensus } from './value-census.js';
import { ValueColumns, valueRow } from './value-columns.js';
import type { ValueObject, ValueRow } from './value-columns.js';

/** With this weight, a block holds 64 values. Changing it needs a new feature level. */
const VALUE_WEIGHT = 4;

const valueBlockRow = record({ order: count, values: list(valueRow) });
type ValueBlockRow = ValueOf<typeof valueBlockRow>;

export const VALUE_BLOCK_ROWS: RowKind<Block<ValueBlockRow>, ValueBlockRow> = {
  letter: 'vb',
  shape: valueBlockRow,
  valueOf: (block) => block.blocks.rowOf(block),
  rowsPerPage: 1,
  changeWeight: 32,
};

/**
 * The stored values, and how often each is named. The counts are part of the rows, so loading a checkpoint reads no job
 * to rebuild them.
 */
export class ValueTable {
  /** The number of values that have an object. */
  size = 0;
  /** The bytes that these values take from the budget. A shared object counts in full while any value lies in it. */
  usedBytes = 0;
  /** The part of `usedBytes` that belongs to values without uses. */
  unusedBytes = 0;
  private readonly columns = new ValueColumns();
  private readonly blocks: Blocks<ValueBlockRow>;
  /** The values without uses, least recently used first. The two kinds stay for different times. */
  private readonly unused = new HandleHeap((left, right) => this.columns.wasUsedBefore(left, right));
  private readonly unusedWithGrace = new HandleHeap((left, right) => this.columns.wasUsedBefore(left, right));

  constructor(rows: RowTable<Block<ValueBlockRow>>) {
    this.blocks = new Blocks<ValueBlockRow>(rows, {
      rowOf: (order, handles) => ({ order, values: handles.map((handle) => this.columns.read(handle)) }),
      weightOf: () => VALUE_WEIGHT,
    });
  }

  /** Returns the object of a value, or undefined if the value is not stored. */
  find(sha256: string): ValueObject | undefined {
    const handle = this.columns.find(sha256);
    return handle === undefined ? undefined : this.columns.objectOf(handle);
  }

  hasObject({ folder, objectId }: ObjectPlace): boolean {
    const [handle] = this.columns.valuesIn(objectId);
    return handle !== undefined && this.columns.objectOf(handle)?.folder === folder;
  }

  /** Returns the folders that hold values. */
  folders(): readonly string[] {
    return this.columns.folders.texts();
  }

  startCensus(): ValueCensus {
    return new ValueCensus(this.columns);
  }

  /** Returns all rows, for invariant checks. */
  all(): readonly ValueRow[] {
    return this.blocks.items().map((handle) => this.columns.read(handle));
  }

  /** Adds a value, or changes its object. */
  set(sha256: string, object: ValueObject): void {
    const handle = this.columns.find(sha256) ?? this.add(sha256);
    this.change(handle, this.columns.usesOf(handle), object);
  }

  /** Changes a value's count of uses. The value's retention starts again. */
  addUses(sha256: string, change: number, timeMs: number): void {
    if (!isSha256(sha256)) return;
    const handle = this.columns.find(sha256) ?? this.add(sha256);
    const uses = this.columns.usesOf(handle) + change;
    assert(uses >= 0, 'V1 a use ends only once', () => sha256);
    const object = this.columns.objectOf(handle);
    if (uses === 0 && object === undefined) this.remove(handle);
    else this.change(handle, uses, object && usedAt(object, timeMs));
  }

  /** Starts the retention of a stored value again. */
  markUsed(sha256: string, timeMs: number): void {
    const object = this.find(sha256);
    if (object !== undefined) this.set(sha256, usedAt(object, timeMs));
  }

  /** When the next value expires, or Infinity. */
  nextDueMs(keepForMs: number): number {
    return Math.min(...this.nextToExpire(keepForMs).map(({ dueMs }) => dueMs));
  }

  /** Removes one value whose time is over, and returns its object. Returns undefined if there is no such value. */
  removeExpired(timeMs: number, keepForMs: number): ValueObject | undefined {
    const expired = this.nextToExpire(keepForMs).find(({ dueMs }) => dueMs <= timeMs);
    if (expired === undefined) return undefined;
    const object = this.columns.objectOf(expired.handle);
    this.remove(expired.handle);
    return object;
  }

  /** Restores a block from a checkpoint. Returns undefined if one of its values is invalid, or already exists. */
  restore({ order, values }: ValueBlockRow): Block<ValueBlockRow> | undefined {
    const handles: number[] = [];
    for (const { sha256, uses, object } of values) {
      if (!isSha256(sha256) || this.columns.find(sha256) !== undefined || object?.objectId === 0) return undefined;
      const handle = this.columns.add(sha256);
      this.columns.write(handle, uses, object);
      this.count(handle, 1);
      handles.push(handle);
    }
    return this.blocks.restore(order, handles);
  }

  *finishRestore(): Generator<void> {
    for (const _ of this.blocks.finishRestore()) yield;
  }

  private nextToExpire(keepForMs: number): readonly { readonly handle: number; readonly dueMs: number }[] {
    const firstOf = ({ first }: HandleHeap, staysMs: number) =>
      first === undefined ? [] : [{ handle: first, dueMs: this.columns.usedAtMsOf(first) + staysMs }];
    return [...firstOf(this.unused, keepForMs), ...firstOf(this.unusedWithGrace, Math.max(keepForMs, VALUE_GRACE_MS))];
  }

  private add(sha256: string): number {
    const handle = this.columns.add(sha256);
    this.blocks.add(handle);
    return handle;
  }

  private change(handle: number, uses: number, object: ValueObject | undefined): void {
    this.count(handle, -1);
    this.columns.write(handle, uses, object);
    this.count(handle, 1);
    this.blocks.change(handle);
  }

  private remove(handle: number): void {
    this.count(handle, -1);
    this.blocks.remove(handle);
    this.columns.remove(handle);
  }

  /** Adds a value to the sums and the heaps, or takes it out of them. */
  private count(handle: number, sign: 1 | -1): void {
    const object = this.columns.objectOf(handle);
    if (object === undefined) return;
    const bytes = sign * chargedValueBytes(object.sizeBytes);
    this.size += sign;
    if (object.shared === undefined) this.usedBytes += bytes;
    else if (this.columns.isAloneInObject(handle)) this.usedBytes += sign * object.shared.chargedBytes;
    if (this.columns.usesOf(handle) > 0) return;
    this.unusedBytes += bytes;
    const heap = object.grace === 'none' ? this.unused : this.unusedWithGrace;
    if (sign === 1) heap.add(handle);
    else heap.remove(handle);
  }
}

function usedAt(object: ValueObject, timeMs: number): ValueObject {
  const grace = object.grace === 'always' ? 'always' : 'none';
  return { ...object, usedAtMs: Math.max(object.usedAtMs, timeMs), grace };
}
