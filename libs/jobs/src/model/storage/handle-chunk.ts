import type { JobHandle } from './job-handles.js';

/** The most handles in a chunk. Larger chunks slow down inserts, and smaller ones put more objects on the heap. */
export const CHUNK_CAPACITY = 512;
/** Many lists hold only a few jobs, so a chunk starts small. */
const FIRST_CAPACITY = 8;
const GROWTH_FACTOR = 4;

/** A short, growable array of handles. */
export class HandleChunk {
  size = 0;
  private handles: Int32Array;

  constructor(capacity = FIRST_CAPACITY) {
    this.handles = new Int32Array(capacity);
  }

  /** True if the chunk has never had to grow beyond the capacity of a new list. */
  get isSmall(): boolean {
    return this.handles.length === FIRST_CAPACITY;
  }

  get last(): JobHandle {
    return this.handles[this.size - 1] as JobHandle;
  }

  at(offset: number): JobHandle {
    return this.handles[offset] as JobHandle;
  }

  /** Like `at`, but returns undefined for an offset behind the last handle. */
  peek(offset: number): JobHandle | undefined {
    return offset < this.size ? this.handles[offset] : undefined;
  }

  insert(offset: number, handle: JobHandle): void {
    if (this.size === this.handles.length) {
      const grown = new Int32Array(this.size * GROWTH_FACTOR);
      grown.set(this.handles);
      this.handles = grown;
    }
    if (offset < this.size) this.handles.copyWithin(offset + 1, offset, this.size);
    this.handles[offset] = handle;
    this.size += 1;
  }

  remove(offset: number): void {
    if (offset + 1 < this.size) this.handles.copyWithin(offset, offset + 1, this.size);
    this.size -= 1;
  }

  /** Moves the handles from `offset` on to the end of `target`. */
  moveTo(target: HandleChunk, offset: number): void {
    for (let at = offset; at < this.size; at += 1) target.insert(target.size, this.at(at));
    this.size = offset;
  }
}
