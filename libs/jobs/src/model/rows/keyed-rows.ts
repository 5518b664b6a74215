import type { Shape } from '../../record-declarations/shape.js';
import { Row } from './rows.js';
import type { RowKind, RowTable } from './rows.js';

export class KeyedRow<Value> extends Row {
  constructor(public value: Value) {
    super();
  }
}

export function keyedRowKind<Value>(letter: string, shape: Shape<Value>): RowKind<KeyedRow<Value>, Value> {
  return { letter, shape, valueOf: (row) => row.value, rowsPerPage: 8 };
}

/**
 * A map of values in the replicated state. The values are listed in the order in which they were added. Each value's
 * `order` field records that position, and never changes.
 */
export class KeyedRows<Key, Value extends { readonly order: number }> {
  private byKey = new Map<Key, KeyedRow<Value>>();

  constructor(
    private readonly rows: RowTable<KeyedRow<Value>>,
    protected readonly keyOf: (value: Value) => Key,
  ) {}

  get size(): number {
    return this.byKey.size;
  }

  get oldest(): Value | undefined {
    const [first] = this.byKey.values();
    return first?.value;
  }

  get(key: Key): Value | undefined {
    return this.byKey.get(key)?.value;
  }

  all(): readonly Value[] {
    return Array.from(this.byKey.values(), ({ value }) => value);
  }

  set(value: Value): void {
    const known = this.byKey.get(this.keyOf(value));
    if (known === undefined) return this.rows.add(this.file(value));
    known.value = value;
    this.rows.change(known);
  }

  delete(value: Value): void {
    const key = this.keyOf(value);
    const known = this.byKey.get(key);
    if (known !== undefined) this.rows.remove(known);
    this.byKey.delete(key);
  }

  /** Restores a value from a checkpoint. Returns undefined if its key already exists. */
  restore(value: Value): KeyedRow<Value> | undefined {
    return this.byKey.has(this.keyOf(value)) ? undefined : this.file(value);
  }

  finishRestore(): void {
    this.byKey = new Map([...this.byKey].sort(([, left], [, right]) => left.value.order - right.value.order));
  }

  private file(value: Value): KeyedRow<Value> {
    const row = new KeyedRow(value);
    this.byKey.set(this.keyOf(value), row);
    return row;
  }
}
