/**
 * The maximum number of items in one chunk (internal array). Larger chunks slow down inserts, and smaller chunks slow
 * down searches.
 */
const CHUNK_SIZE = 256;
/**
 * A chunk (internal array) that shrinks to this many items is merged with a neighbour, provided that the merged chunk
 * is at most half full.
 */
const SPARSE_SIZE = CHUNK_SIZE / 8;

/**
 * A sorted collection of items with unique sort keys, stored as a list of small arrays (chunks). `Place` is the type of
 * the sort key. An item's key must not change while the item is in the collection.
 *
 * An insert or removal costs two binary searches and a move within one chunk. Jobs have their own such collection,
 * `JobList`, which needs no object for each item.
 */
export class OrderedSequence<Item extends Place, Place> {
  /** The items in sorted order, split into arrays of at most `CHUNK_SIZE`. None of the arrays is empty. */
  private readonly chunks: Item[][] = [];
  private count = 0;

  constructor(private readonly isBefore: (left: Place, right: Place) => boolean) {}

  get size(): number {
    return this.count;
  }

  first(): Item | undefined {
    return this.chunks[0]?.[0];
  }

  /** Inserts the item. Returns false and changes nothing if an item with the same sort key exists. */
  insert(item: Item): boolean {
    const last = this.chunks.at(-1);
    if (last === undefined) {
      this.chunks.push([item]);
    } else if (this.isBefore(last[last.length - 1] as Item, item)) {
      if (last.length < CHUNK_SIZE) last.push(item);
      else this.chunks.push([item]);
    } else if (!this.insertWithin(item)) {
      return false;
    }
    this.count += 1;
    return true;
  }

  /** Removes the item. Returns false if the item was not in the sequence. */
  remove(item: Item): boolean {
    const chunkAt = this.chunkOf(item);
    const chunk = this.chunks[chunkAt];
    if (chunk === undefined) return false;
    const at = this.lowerBound(chunk, item);
    if (chunk[at] !== item) return false;
    if (at === 0) chunk.shift();
    else chunk.splice(at, 1);
    this.count -= 1;
    if (chunk.length <= SPARSE_SIZE) this.joinSparse(chunkAt);
    return true;
  }

  /** Returns the item with this sort key, if there is one. */
  at(place: Place): Item | undefined {
    const chunk = this.chunks[this.chunkOf(place)];
    if (chunk === undefined) return undefined;
    const item = chunk[this.lowerBound(chunk, place)];
    return item !== undefined && !this.isBefore(place, item) ? item : undefined;
  }

  /** Iterates in ascending order. The iterator is valid until the next insert or removal. */
  *ascending(): IterableIterator<Item> {
    for (const chunk of this.chunks) yield* chunk;
  }

  private insertWithin(item: Item): boolean {
    const chunkAt = this.chunkOf(item);
    const chunk = this.chunks[chunkAt] as Item[];
    const at = this.lowerBound(chunk, item);
    const next = chunk[at];
    if (next !== undefined && !this.isBefore(item, next)) return false;
    chunk.splice(at, 0, item);
    if (chunk.length > CHUNK_SIZE) this.chunks.splice(chunkAt + 1, 0, chunk.splice(CHUNK_SIZE / 2));
    return true;
  }

  private joinSparse(chunkAt: number): void {
    const { length } = this.chunks[chunkAt] as Item[];
    if (length === 0) {
      this.chunks.splice(chunkAt, 1);
      return;
    }
    const roomFor = (neighbour: readonly Item[] | undefined) =>
      neighbour !== undefined && neighbour.length + length <= CHUNK_SIZE / 2;
    if (roomFor(this.chunks[chunkAt - 1])) this.joinWithNext(chunkAt - 1);
    else if (roomFor(this.chunks[chunkAt + 1])) this.joinWithNext(chunkAt);
  }

  private joinWithNext(chunkAt: number): void {
    const chunk = this.chunks[chunkAt] as Item[];
    const next = this.chunks[chunkAt + 1] as Item[];
    this.chunks.splice(chunkAt, 2, chunk.concat(next));
  }

  /**
   * Returns the index of the chunk where the sort key `place` belongs: the first chunk whose last item sorts at or
   * after `place`. Returns the number of chunks if `place` sorts after all items.
   */
  private chunkOf(place: Place): number {
    let low = 0;
    let high = this.chunks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const chunk = this.chunks[middle] as Item[];
      if (this.isBefore(chunk[chunk.length - 1] as Item, place)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private lowerBound(chunk: readonly Item[], place: Place): number {
    let low = 0;
    let high = chunk.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.isBefore(chunk[middle] as Item, place)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
