import { Column } from '../../../collections/column.js';
import { Handles, NO_HANDLE } from '../../../collections/handles.js';
import type { StoredDuplicate } from '../../records/jobs/idempotency-key.js';

/** The duplicates of each key's submission, as linked lists outside the JavaScript heap. A key without any is free. */
export class DuplicateStore {
  private readonly firstOfKey = new Column(Int32Array);
  private readonly countOfKey = new Column(Int32Array);
  private readonly handles = new Handles();
  private readonly next = new Column(Int32Array);
  private readonly position = new Column(Int32Array);
  private readonly slot = new Column(Float64Array);
  private readonly index = new Column(Int32Array);

  countOf(key: number): number {
    return this.countOfKey.get(key);
  }

  add(key: number, duplicates: readonly StoredDuplicate[]): void {
    this.countOfKey.set(key, duplicates.length);
    for (const { position, slot, index } of duplicates.toReversed()) {
      const handle = this.handles.take();
      this.position.set(handle, position);
      this.slot.set(handle, slot);
      this.index.set(handle, index);
      this.next.set(handle, this.firstOfKey.get(key));
      this.firstOfKey.set(key, handle);
    }
  }

  read(key: number): StoredDuplicate[] {
    return this.handlesOf(key).map((handle) => ({
      position: this.position.get(handle),
      slot: this.slot.get(handle),
      index: this.index.get(handle),
    }));
  }

  remove(key: number): void {
    if (this.countOf(key) === 0) return;
    for (const handle of this.handlesOf(key)) this.handles.release(handle);
    this.firstOfKey.set(key, NO_HANDLE);
    this.countOfKey.set(key, 0);
  }

  private handlesOf(key: number): number[] {
    const handles: number[] = [];
    for (let handle = this.firstOfKey.get(key); handle !== NO_HANDLE; handle = this.next.get(handle)) {
      handles.push(handle);
    }
    return handles;
  }
}
