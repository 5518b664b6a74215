import { Column } from './column.js';

/** Stands for "no handle" in a column, whose values start as 0. */
export const NO_HANDLE = 0;

/**
 * Gives out handles: small positive integers that number the rows of columns. A released handle is used again, so the
 * columns grow only with the most rows that existed at once. Handles differ between replicas.
 */
export class Handles {
  private highest = NO_HANDLE;
  private readonly released = new Column(Int32Array);
  private releasedCount = 0;

  /** The highest handle that was ever given out. */
  get last(): number {
    return this.highest;
  }

  take(): number {
    if (this.releasedCount === 0) return ++this.highest;
    return this.released.get(--this.releasedCount);
  }

  release(handle: number): void {
    this.released.set(this.releasedCount++, handle);
  }
}

/** Gives objects handles, so that a column can refer to them. */
export class HandleTable<Value> {
  private readonly handles = new Handles();
  private readonly values: (Value | undefined)[] = [undefined];

  add(create: (handle: number) => Value): Value {
    const handle = this.handles.take();
    const value = create(handle);
    this.values[handle] = value;
    return value;
  }

  get(handle: number): Value {
    return this.values[handle] as Value;
  }

  delete(handle: number): void {
    this.values[handle] = undefined;
    this.handles.release(handle);
  }
}
