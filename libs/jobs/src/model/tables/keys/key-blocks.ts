import { Column } from '../../../collections/column.js';
import { HandleLists } from '../../../collections/handle-lists.js';
import type { HandleList } from '../../../collections/handle-lists.js';
import { HandleTable, NO_HANDLE } from '../../../collections/handles.js';
import { count } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { keyPoolKind, storedKey } from '../../records/idempotency-key.js';
import type { KeyPoolKind, StoredKey } from '../../records/idempotency-key.js';
import { Row } from '../../rows/rows.js';
import type { RowKind, RowTable } from '../../rows/rows.js';

/** The most weight in a block, unless it holds a single key. Blocks are hashed, so a change needs a new feature level. */
const BLOCK_WEIGHT = 256;
/** Neighbours are merged when they have this little weight together, so that long-lived keys don't keep a block each. */
const MERGE_WEIGHT = BLOCK_WEIGHT / 2;

const keyBlockRow = record({ kind: keyPoolKind, order: count, keys: list(storedKey) });
export type KeyBlockRow = ValueOf<typeof keyBlockRow>;

/** Keys that were added one after another, oldest first. */
export class KeyBlock extends Row implements HandleList {
  first = NO_HANDLE;
  last = NO_HANDLE;
  weight = 0;
  previous: KeyBlock | undefined = undefined;
  next: KeyBlock | undefined = undefined;

  constructor(
    readonly blocks: KeyBlocks,
    readonly handle: number,
    readonly order: number,
  ) {
    super();
  }
}

export const KEY_BLOCK_ROWS: RowKind<KeyBlock, KeyBlockRow> = {
  letter: 'kb',
  shape: keyBlockRow,
  valueOf: (block) => block.blocks.rowOf(block),
  rowsPerPage: 1,
  changeWeight: 64,
};

interface KeyReader {
  read(key: number): StoredKey;
  weightOf(key: number): number;
}

/**
 * Groups the keys of a pool into the rows that are hashed and written to checkpoints. A row for each key would be an
 * object on the JavaScript heap. The blocks also preserve the order in which the keys were added.
 */
export class KeyBlocks {
  private readonly blocks = new HandleTable<KeyBlock>();
  private readonly blockOfKey = new Column(Int32Array);
  private readonly lists = new HandleLists();
  private newest: KeyBlock | undefined = undefined;
  private restored: KeyBlock[] = [];

  constructor(
    private readonly kind: KeyPoolKind,
    private readonly rows: RowTable<KeyBlock>,
    private readonly keys: KeyReader,
  ) {}

  rowOf(block: KeyBlock): KeyBlockRow {
    const keys = this.lists.handlesOf(block).map((key) => this.keys.read(key));
    return { kind: this.kind, order: block.order, keys };
  }

  add(key: number): void {
    let block = this.newest;
    if (block === undefined || block.weight + this.keys.weightOf(key) > BLOCK_WEIGHT) {
      block = this.create((block?.order ?? 0) + 1);
      this.link(block);
      this.rows.add(block);
    }
    this.put(key, block);
    this.rows.change(block);
  }

  remove(key: number): void {
    const block = this.blocks.get(this.blockOfKey.get(key));
    const { previous, next } = block;
    this.lists.remove(block, key);
    block.weight -= this.keys.weightOf(key);
    if (block.weight === 0) this.delete(block);
    else if (previous !== undefined && previous.weight + block.weight <= MERGE_WEIGHT) this.merge(previous, block);
    else if (next !== undefined && block.weight + next.weight <= MERGE_WEIGHT) this.merge(block, next);
    else this.rows.change(block);
  }

  /** Restores a block from a checkpoint. Blocks may arrive in any order. */
  restore(order: number, keys: readonly number[]): KeyBlock {
    const block = this.create(order);
    for (const key of keys) this.put(key, block);
    this.restored.push(block);
    return block;
  }

  /** Puts the restored blocks in order, and yields the keys of each, oldest first. */
  *finishRestore(): Generator<readonly number[]> {
    for (const block of this.restored.sort((left, right) => left.order - right.order)) {
      this.link(block);
      yield this.lists.handlesOf(block);
    }
    this.restored = [];
  }

  private create(order: number): KeyBlock {
    return this.blocks.add((handle) => new KeyBlock(this, handle, order));
  }

  private link(block: KeyBlock): void {
    block.previous = this.newest;
    if (this.newest !== undefined) this.newest.next = block;
    this.newest = block;
  }

  private put(key: number, block: KeyBlock): void {
    this.lists.append(block, key);
    this.blockOfKey.set(key, block.handle);
    block.weight += this.keys.weightOf(key);
  }

  private merge(older: KeyBlock, newer: KeyBlock): void {
    for (const key of this.lists.handlesOf(newer)) this.put(key, older);
    this.delete(newer);
    this.rows.change(older);
  }

  private delete(block: KeyBlock): void {
    const { previous, next } = block;
    if (previous !== undefined) previous.next = next;
    if (next === undefined) this.newest = previous;
    else next.previous = previous;
    this.blocks.delete(block.handle);
    this.rows.remove(block);
  }
}
