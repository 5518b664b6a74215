const CHUNK_BITS = 12;
const CHUNK_LENGTH = 1 << CHUNK_BITS;
const OFFSET_MASK = CHUNK_LENGTH - 1;

type Chunk = Float64Array | Int32Array;

/**
 * An array of numbers outside the JavaScript heap. Every value starts as 0. Memory is allocated in chunks when a
 * non-zero value is first written, so a column is never copied, and an unused column is free.
 */
export class Column {
  private readonly chunks: (Chunk | undefined)[] = [];

  constructor(private readonly type: new (length: number) => Chunk) {}

  get(at: number): number {
    const chunk = this.chunks[at >>> CHUNK_BITS];
    return chunk === undefined ? 0 : (chunk[at & OFFSET_MASK] as number);
  }

  set(at: number, value: number): void {
    const chunkAt = at >>> CHUNK_BITS;
    while (this.chunks.length <= chunkAt) this.chunks.push(undefined);
    if (value !== 0) this.chunks[chunkAt] ??= new this.type(CHUNK_LENGTH);
    const chunk = this.chunks[chunkAt];
    if (chunk !== undefined) chunk[at & OFFSET_MASK] = value;
  }

  /** Copies the first `length` values. */
  toInt32Array(length: number): Int32Array {
    const values = new Int32Array(length);
    for (let start = 0; start < length; start += CHUNK_LENGTH) {
      const chunk = this.chunks[start >>> CHUNK_BITS];
      if (chunk !== undefined) values.set(chunk.subarray(0, length - start), start);
    }
    return values;
  }
}
