import { Column } from '../../collections/column.js';
import { HandleIndex } from '../../collections/handle-index.js';
import { NO_HANDLE } from '../../collections/handles.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import type { JobOrder } from './ordered-jobs.js';

/** A column of job ids with an index, outside the JavaScript heap. Several handles may have the same id. */
export class JobIdColumn {
  /** Slots start at 1, so 0 marks a handle without an id. */
  readonly slots = new Column(Float64Array);
  readonly indexes = new Column(Int32Array);
  private readonly lanes = new HashLanes();
  private readonly byId = new HandleIndex((handle) => this.hashOf(this.get(handle)));

  has(handle: number): boolean {
    return this.slots.get(handle) > 0;
  }

  get(handle: number): JobOrder {
    return { slot: this.slots.get(handle), index: this.indexes.get(handle) };
  }

  /** The handle must have no id yet. */
  set(handle: number, { slot, index }: JobOrder): void {
    this.slots.set(handle, slot);
    this.indexes.set(handle, index);
    this.byId.add(handle);
  }

  clear(handle: number): void {
    if (!this.has(handle)) return;
    this.byId.remove(handle);
    this.slots.set(handle, 0);
  }

  /** Returns the handles with this id, in an order that differs between replicas. */
  handlesOf(id: JobOrder): number[] {
    const found: number[] = [];
    for (let handle = this.byId.first(this.hashOf(id)); handle !== NO_HANDLE; handle = this.byId.next(handle)) {
      if (this.slots.get(handle) === id.slot && this.indexes.get(handle) === id.index) found.push(handle);
    }
    return found;
  }

  compare(left: number, right: number): number {
    return this.slots.get(left) - this.slots.get(right) || this.indexes.get(left) - this.indexes.get(right);
  }

  private hashOf({ slot, index }: JobOrder): number {
    return this.lanes
      .begin(0)
      .word(slot | 0)
      .word(index)
      .finish().a;
  }
}
