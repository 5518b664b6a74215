import { FairPool } from '@synod/base';
import { KeyedRows } from './keyed-rows.js';
import type { KeyedRow } from './keyed-rows.js';
import type { RowTable } from './rows.js';

/** Keyed rows that several users share. The table knows how many rows each user has, and which user has the most. */
export class SharedRows<Key, Value extends { readonly order: number }> extends KeyedRows<Key, Value> {
  private readonly pool = new FairPool<Key>({
    userOf: (key) => this.userOf(this.get(key) as Value),
    orderOf: (key) => (this.get(key) as Value).order,
  });

  constructor(
    rows: RowTable<KeyedRow<Value>>,
    keyOf: (value: Value) => Key,
    private readonly userOf: (value: Value) => string,
  ) {
    super(rows, keyOf);
  }

  /** The oldest value of the user that has the most rows. */
  get oldestOfLargestUser(): Value | undefined {
    const key = this.pool.nextToEvict({ maxCount: 0 });
    return key === undefined ? undefined : this.get(key);
  }

  countOf(user: string): number {
    return this.pool.usageOf(user).count;
  }

  override set(value: Value): void {
    const key = this.keyOf(value);
    const before = this.get(key);
    super.set(value);
    if (before !== undefined && this.userOf(before) === this.userOf(value)) return;
    this.pool.remove(key);
    this.pool.add(key);
  }

  override delete(value: Value): void {
    super.delete(value);
    this.pool.remove(this.keyOf(value));
  }

  override finishRestore(): void {
    super.finishRestore();
    for (const value of this.all()) this.pool.add(this.keyOf(value));
  }
}
