// Operations on a ring's sorted array of points; see `Ring`.

import { assert } from '@synod/base';

/** The positions (points) that one node has on the hash ring. */
export interface PlacedPoints {
  /** The node's index in `Ring.names`. */
  readonly at: number;
  /** The node's positions (points) on the hash ring, in ascending order. */
  readonly points: Uint32Array;
}

/**
 * Merges the nodes' positions (points) on the hash ring into one flat array of pairs: a point, then the index of its
 * node. The pairs are sorted by point. Equal points keep the order of `nodes`.
 */
export function sortedEntries(nodes: readonly PlacedPoints[]): Uint32Array {
  const total = nodes.reduce((sum, node) => sum + node.points.length, 0);
  // Pack each point and its node's position in `nodes` into a single number. One numeric sort then orders by point
  // first and by node second. The numbers stay below 2^53, so a float holds them exactly.
  const rankRange = nodes.length + 1;
  assert(rankRange < 2 ** 21, 'a ring has fewer than 2^21 nodes');
  const keys = new Float64Array(total);
  let size = 0;
  for (const [rank, node] of nodes.entries()) {
    for (const point of node.points) keys[size++] = point * rankRange + rank;
  }
  keys.sort();
  const entries = new Uint32Array(2 * total);
  for (let at = 0; at < total; at += 1) {
    const key = keys[at] as number;
    const rank = key % rankRange;
    entries[2 * at] = (key - rank) / rankRange;
    entries[2 * at + 1] = (nodes[rank] as PlacedPoints).at;
  }
  return entries;
}

/**
 * Builds a table that speeds up lookups on the ring. Hashes are grouped into buckets by their upper bits. For each
 * bucket, the table holds the position in `entries` of the first point in that bucket or a later one.
 */
export function startsOf(entries: Uint32Array, lowBits: number): Uint32Array {
  const starts = new Uint32Array(2 ** (32 - lowBits));
  let bucket = 0;
  for (let at = 0; at < entries.length; at += 2) {
    const last = (entries[at] as number) >>> lowBits;
    while (bucket <= last) starts[bucket++] = at;
  }
  return starts.fill(entries.length, bucket);
}

/**
 * Updates the lookup table from {@link startsOf} in place, which is faster than rebuilding it. `changed` holds the
 * points that were added to or removed from the hash ring. For each such point, `step` is added to the table's values
 * for all higher ranges of hashes.
 */
export function shiftStarts(starts: Uint32Array, lowBits: number, changed: Uint32Array, step: number): void {
  let bucket = 0;
  let shift = 0;
  for (const point of changed) {
    const last = point >>> lowBits;
    for (; bucket <= last; bucket += 1) starts[bucket] = (starts[bucket] as number) + shift;
    shift += step;
  }
  for (; bucket < starts.length; bucket += 1) starts[bucket] = (starts[bucket] as number) + shift;
}

/**
 * Copies the ring's sorted array of points, while the caller removes or inserts individual points. The unchanged
 * stretches in between are copied in bulk.
 */
export class BlockCopy {
  size = 0;
  private from = 0;

  constructor(
    private readonly old: Uint32Array,
    readonly entries: Uint32Array,
  ) {}

  /** Copies entries from the old array, from the current position up to but not including index `end`. */
  upTo(end: number): void {
    if (end === this.from) return;
    this.entries.set(this.old.subarray(this.from, end), this.size);
    this.size += end - this.from;
    this.from = end;
  }

  /** Skips the next pair of point and node index in the old array, so that the copy omits that point. */
  skip(): void {
    this.from += 2;
  }

  insert(point: number, owner: number): void {
    this.entries[this.size] = point;
    this.entries[this.size + 1] = owner;
    this.size += 2;
  }
}

/**
 * Returns the index of the first element of the sorted array that is at least `value`. Returns the array's length if
 * there is no such element.
 */
export function lowerBound(values: Uint32Array, value: number): number {
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((values[middle] as number) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
