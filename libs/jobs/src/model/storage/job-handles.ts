import { Column } from '../../collections/column.js';
import type { JobOrder } from './ordered-jobs.js';

/**
 * A small positive integer that stands for a job in indexes and columns. Handles differ between replicas and are
 * reused, so no decision may depend on a handle's value.
 */
export type JobHandle = number;

export const NO_HANDLE: JobHandle = 0;

/** Issues handles, and holds the parts of each job's id. */
export class JobHandles {
  readonly slots = new Column(Float64Array);
  readonly indexes = new Column(Int32Array);
  /** Links the released handles into a list. */
  private readonly nextFree = new Column(Int32Array);
  private firstFree = NO_HANDLE;
  private highest = NO_HANDLE;

  issue({ slot, index }: JobOrder): JobHandle {
    let handle = this.firstFree;
    if (handle === NO_HANDLE) {
      this.highest += 1;
      handle = this.highest;
    } else {
      this.firstFree = this.nextFree.get(handle);
    }
    this.slots.set(handle, slot);
    this.indexes.set(handle, index);
    return handle;
  }

  /** Frees a handle for reuse. The job must have left every list. */
  release(handle: JobHandle): void {
    this.nextFree.set(handle, this.firstFree);
    this.firstFree = handle;
  }

  orderOf(handle: JobHandle): JobOrder {
    return { slot: this.slots.get(handle), index: this.indexes.get(handle) };
  }
}
