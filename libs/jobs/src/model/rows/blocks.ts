import { Column } from '../../collections/column.js';
import { HandleLists } from '../../collections/handle-lists.js';
import type { HandleList } from '../../collections/handle-lists.js';
import { HandleTable, NO_HANDLE } from '../../collections/handles.js';
import { Row } from './rows.js';
import type { RowTable } from './rows.js';

/** The most weight in a block, unless it holds a single item. Blocks are hashed, so a change needs a new feature level. */
const BLOCK_WEIGHT = 256;
/** Neighbours are merged when they have this little weight together, so that long-lived items don't keep a block each. */
const MERGE_WEIGHT = BLOCK_WEIGHT / 2;

/** Items that were added one after another, oldest first. `Value` is the row that stores them. */
export class Block<Value> extends Row implements HandleList {
  first = NO_HANDLE;
  last = NO_HANDLE;
  weight = 0;
  previous: Block<Value> | undefined = undefined;
  next: Block<Value> | undefined = undefined;

  constructor(
    readonly blocks: Blocks<Value>,
    readonly handle: number,
    readonly order: number,
  ) {
    super();
  }
}

interface BlockItems<Value> {
  rowOf(order: number, items: readonly number[]): Value;
  weightOf(item: number): number;
}

/**
 * Groups items that are kept in columns into the rows that are hashed and written to checkpoints. A row for each item
 * would be an object on the JavaScript heap. The blocks also preserve the order in which the items were added.
 */
export class Blocks<Value> {
  private readonly blocks = new HandleTable<Block<Value>>();
  private readonly blockOfItem = new Column(Int32Array);
  private readonly lists = new HandleLists();
  private newest: Block<Value> | undefined = undefined;
  private restored: Block<Value>[] = [];

  constructor(
    private readonly rows: RowTable<Block<Value>>,
    private readonly source: BlockItems<Value>,
  ) {}

  rowOf(block: Block<Value>): Value {
    return this.source.rowOf(block.order, this.lists.handlesOf(block));
  }

  /** Returns all items, newest block first. */
  items(): readonly number[] {
    const items: number[] = [];
    for (let block = this.newest; block !== undefined; block = block.previous)
      items.push(...this.lists.handlesOf(block));
    return items;
  }

  add(item: number): void {
    let block = this.newest;
    if (block === undefined || block.weight + this.source.weightOf(item) > BLOCK_WEIGHT) {
      block = this.create((block?.order ?? 0) + 1);
      this.link(block);
      this.rows.add(block);
    }
    this.put(item, block);
    this.rows.change(block);
  }

  /** Records that an item has changed. Its weight must stay the same. */
  change(item: number): void {
    this.rows.change(this.blocks.get(this.blockOfItem.get(item)));
  }

  remove(item: number): void {
    const block = this.blocks.get(this.blockOfItem.get(item));
    const { previous, next } = block;
    this.lists.remove(block, item);
    block.weight -= this.source.weightOf(item);
    if (block.weight === 0) this.delete(block);
    else if (previous !== undefined && previous.weight + block.weight <= MERGE_WEIGHT) this.merge(previous, block);
    else if (next !== undefined && block.weight + next.weight <= MERGE_WEIGHT) this.merge(block, next);
    else this.rows.change(block);
  }

  /** Restores a block from a checkpoint. Blocks may arrive in any order. */
  restore(order: number, items: readonly number[]): Block<Value> {
    const block = this.create(order);
    for (const item of items) this.put(item, block);
    this.restored.push(block);
    return block;
  }

  /** Puts the restored blocks in order, and yields the items of each, oldest first. */
  *finishRestore(): Generator<readonly number[]> {
    for (const block of this.restored.sort((left, right) => left.order - right.order)) {
      this.link(block);
      yield this.lists.handlesOf(block);
    }
    this.restored = [];
  }

  private create(order: number): Block<Value> {
    return this.blocks.add((handle) => new Block(this, handle, order));
  }

  private link(block: Block<Value>): void {
    block.previous = this.newest;
    if (this.newest !== undefined) this.newest.next = block;
    this.newest = block;
  }

  private put(item: number, block: Block<Value>): void {
    this.lists.append(block, item);
    this.blockOfItem.set(item, block.handle);
    block.weight += this.source.weightOf(item);
  }

  private merge(older: Block<Value>, newer: Block<Value>): void {
    for (const item of this.lists.handlesOf(newer)) this.put(item, older);
    this.delete(newer);
    this.rows.change(older);
  }

  private delete(block: Block<Value>): void {
    const { previous, next } = block;
    if (previous !== undefined) previous.next = next;
    if (next === undefined) this.newest = previous;
    else next.previous = previous;
    this.blocks.delete(block.handle);
    this.rows.remove(block);
  }
}
