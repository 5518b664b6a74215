import type { Column } from '../../collections/column.js';
import type { JobOrder } from './ordered-jobs.js';
import { CHUNK_CAPACITY, HandleChunk } from './handle-chunk.js';
import type { JobHandle, JobHandles } from './job-handles.js';

/** A chunk that shrinks to this size is merged with a neighbour, if both fit into half a chunk. */
const SPARSE_SIZE = CHUNK_CAPACITY / 8;

/** What a list sorts by: the rank first, then the job's id. */
export interface SortKey extends JobOrder {
  readonly rank: number;
}

/** A position in a list. Behind the last job, `chunkAt` is the number of chunks. */
interface Position {
  readonly chunkAt: number;
  readonly offset: number;
}

const START: Position = { chunkAt: 0, offset: 0 };

/** Returns the sort key of a job id in a list that has no ranks. */
export function keyOfId({ slot, index }: JobOrder): SortKey {
  return { rank: 0, slot, index };
}

/**
 * A sorted set of jobs that takes four to eight bytes for each job, outside the JavaScript heap. It sorts by the column
 * `ranks`, if there is one, and then by job id. A job's rank must not change while the job is in the list.
 *
 * Iterators are valid until the next insert or removal.
 */
export class JobList {
  /** No chunk is empty. */
  private chunks: HandleChunk[] = [];
  private count = 0;
  /**
   * The position at which the last search ended. Jobs are mostly handled in order, so `find` and `remove` first try
   * this position and the next one. Inserts and removals don't adjust it.
   */
  private chunkAt = 0;
  private offset = 0;
  /** The small chunk that was emptied last. In an idle cluster, each job would otherwise allocate one for each list. */
  private spare: HandleChunk | undefined = undefined;

  constructor(
    private readonly handles: Pick<JobHandles, 'slots' | 'indexes'>,
    private readonly ranks?: Column,
  ) {}

  get size(): number {
    return this.count;
  }

  first(): JobHandle | undefined {
    return this.chunks[0]?.at(0);
  }

  last(): JobHandle | undefined {
    return this.chunks.at(-1)?.last;
  }

  has(handle: JobHandle): boolean {
    return this.find(this.keyOf(handle)) === handle;
  }

  /** A key without a rank has the rank 0. */
  find(key: SortKey | JobOrder): JobHandle | undefined {
    const recent = this.currentHandle();
    if (recent !== undefined && this.compare(recent, key) === 0) return recent;
    this.offset += 1;
    const next = this.currentHandle();
    if (next !== undefined && this.compare(next, key) === 0) return next;
    this.seek(key);
    const handle = this.currentHandle();
    return handle !== undefined && this.compare(handle, key) === 0 ? handle : undefined;
  }

  /** Returns false and changes nothing if the list has a job with the same sort key. */
  insert(handle: JobHandle): boolean {
    if (this.sortsAfterAll(handle)) {
      this.append(handle);
    } else {
      const key = this.keyOf(handle);
      this.seek(key);
      const { chunkAt, offset } = this;
      const chunk = this.chunk(chunkAt);
      if (this.compare(chunk.at(offset), key) === 0) return false;
      if (chunk.size === CHUNK_CAPACITY) {
        this.split(chunkAt);
        return this.insert(handle);
      }
      chunk.insert(offset, handle);
    }
    this.count += 1;
    return true;
  }

  /** Returns false if the job was not in the list. */
  remove(handle: JobHandle): boolean {
    if (this.currentHandle() !== handle && this.find(this.keyOf(handle)) !== handle) return false;
    const { chunkAt, offset } = this;
    const chunk = this.chunk(chunkAt);
    chunk.remove(offset);
    this.count -= 1;
    if (chunk.size === 0) this.dropEmpty(chunkAt);
    else if (chunk.size <= SPARSE_SIZE && !this.mergeIntoPrevious(chunkAt)) this.mergeIntoPrevious(chunkAt + 1);
    return true;
  }

  /** Finds the first job that matches, by binary search. Every later job must match too. */
  firstThat(matches: (handle: JobHandle) => boolean): JobHandle | undefined {
    const chunk = this.chunks[firstIndex(this.chunks.length, (at) => matches(this.chunk(at).last))];
    return chunk?.at(firstIndex(chunk.size, (at) => matches(chunk.at(at))));
  }

  /** Counts the jobs that sort before `key`. Takes time linear in the number of chunks. */
  countBefore(key: SortKey): number {
    this.seek(key);
    let count = this.offset;
    for (let at = 0; at < this.chunkAt; at += 1) count += this.chunk(at).size;
    return count;
  }

  /** Returns the keys of up to `count` jobs, from the position `start` on. Takes time linear in the number of chunks. */
  keysAt(start: number, count: number): SortKey[] {
    const keys: SortKey[] = [];
    let offset = start;
    for (const chunk of this.chunks) {
      for (; offset < chunk.size && keys.length < count; offset += 1) keys.push(this.keyOf(chunk.at(offset)));
      if (keys.length === count) break;
      offset -= chunk.size;
    }
    return keys;
  }

  /** Yields the jobs in order, from the first that doesn't sort before `from`. */
  *ascending(from?: SortKey): IterableIterator<JobHandle> {
    const start = from === undefined ? START : this.positionOf(from);
    for (let chunkAt = start.chunkAt; chunkAt < this.chunks.length; chunkAt += 1) {
      const chunk = this.chunk(chunkAt);
      for (let at = chunkAt === start.chunkAt ? start.offset : 0; at < chunk.size; at += 1) yield chunk.at(at);
    }
  }

  /** Yields the jobs in reverse order, from the last that sorts before `below`. */
  *descending(below?: SortKey): IterableIterator<JobHandle> {
    const end = below === undefined ? { chunkAt: this.chunks.length, offset: 0 } : this.positionOf(below);
    for (let chunkAt = end.chunkAt; chunkAt >= 0; chunkAt -= 1) {
      const size = chunkAt === end.chunkAt ? end.offset : this.chunk(chunkAt).size;
      for (let at = size - 1; at >= 0; at -= 1) yield this.chunk(chunkAt).at(at);
    }
  }

  private chunk(chunkAt: number): HandleChunk {
    return this.chunks[chunkAt] as HandleChunk;
  }

  private currentHandle(): JobHandle | undefined {
    return this.chunks[this.chunkAt]?.peek(this.offset);
  }

  private keyOf(handle: JobHandle): SortKey {
    const { slots, indexes } = this.handles;
    return { rank: this.ranks?.get(handle) ?? 0, slot: slots.get(handle), index: indexes.get(handle) };
  }

  /** Returns a negative number if the job sorts before `key`, and 0 if it has that key. */
  private compare(handle: JobHandle, { rank = 0, slot, index }: JobOrder & Partial<SortKey>): number {
    const { slots, indexes } = this.handles;
    return (this.ranks?.get(handle) ?? 0) - rank || slots.get(handle) - slot || indexes.get(handle) - index;
  }

  /** Most jobs join at the end. Unlike `seek`, this test allocates nothing. */
  private sortsAfterAll(handle: JobHandle): boolean {
    if (this.count === 0) return true;
    const { last } = this.chunks.at(-1) as HandleChunk;
    const { slots, indexes } = this.handles;
    const byRank = this.ranks === undefined ? 0 : this.ranks.get(handle) - this.ranks.get(last);
    return (byRank || slots.get(handle) - slots.get(last) || indexes.get(handle) - indexes.get(last)) > 0;
  }

  /** Moves the list's position to the first job that doesn't sort before `key`. */
  private seek(key: SortKey | JobOrder): void {
    this.chunkAt = firstIndex(this.chunks.length, (at) => this.compare(this.chunk(at).last, key) >= 0);
    const chunk = this.chunks[this.chunkAt];
    // Most jobs leave at the start.
    const isAtStart = chunk === undefined || this.compare(chunk.at(0), key) >= 0;
    this.offset = isAtStart ? 0 : firstIndex(chunk.size, (at) => this.compare(chunk.at(at), key) >= 0);
  }

  private positionOf(key: SortKey): Position {
    this.seek(key);
    return { chunkAt: this.chunkAt, offset: this.offset };
  }

  private dropEmpty(chunkAt: number): void {
    const [chunk] = this.chunks.splice(chunkAt, 1) as [HandleChunk];
    if (chunk.isSmall) this.spare = chunk;
  }

  private append(handle: JobHandle): void {
    let chunk = this.chunks.at(-1);
    if (chunk === undefined) {
      chunk = this.spare ?? new HandleChunk();
      this.spare = undefined;
      // A literal has no spare capacity, which `push` would add to each of many small lists.
      this.chunks = [chunk];
    } else if (chunk.size === CHUNK_CAPACITY) {
      chunk = new HandleChunk(CHUNK_CAPACITY);
      this.chunks.push(chunk);
    }
    chunk.insert(chunk.size, handle);
  }

  private split(chunkAt: number): void {
    const upperHalf = new HandleChunk(CHUNK_CAPACITY);
    this.chunk(chunkAt).moveTo(upperHalf, CHUNK_CAPACITY / 2);
    this.chunks.splice(chunkAt + 1, 0, upperHalf);
  }

  private mergeIntoPrevious(chunkAt: number): boolean {
    if (chunkAt === 0 || chunkAt === this.chunks.length) return false;
    const previous = this.chunk(chunkAt - 1);
    const chunk = this.chunk(chunkAt);
    if (previous.size + chunk.size > CHUNK_CAPACITY / 2) return false;
    chunk.moveTo(previous, 0);
    this.chunks.splice(chunkAt, 1);
    return true;
  }
}

/** Binary search for the first index that matches. Returns `length` if none does. */
function firstIndex(length: number, matches: (at: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (matches(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
