// Operations on a ring's sorted array of points; see `Ring`.

/** How many bits of a point one pass of the radix sort orders by. */
const DIGIT_BITS = 8;
const DIGIT_MASK = 2 ** DIGIT_BITS - 1;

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
  let entries = new Uint32Array(2 * total);
  let size = 0;
  for (const { at, points } of nodes) {
    for (const point of points) {
      entries[size++] = point;
      entries[size++] = at;
    }
  }
  // A radix sort is stable, and several times as fast as a comparison sort for the points of a thousand nodes.
  let spare = new Uint32Array(entries.length);
  for (let shift = 0; shift < 32; shift += DIGIT_BITS) {
    sortByDigit(entries, spare, shift);
    const sorted = spare;
    spare = entries;
    entries = sorted;
  }
  return entries;
}

/** Copies the pairs to `target`, ordered by the digit of their points that starts at the bit `shift`. */
function sortByDigit(source: Uint32Array, target: Uint32Array, shift: number): void {
  const offsets = offsetsOfDigits(source, shift);
  for (let at = 0; at < source.length; at += 2) {
    const point = source[at] as number;
    const digit = (point >>> shift) & DIGIT_MASK;
    const offset = offsets[digit] as number;
    target[offset] = point;
    target[offset + 1] = source[at + 1] as number;
    offsets[digit] = offset + 2;
  }
}

/** Returns, for each value of a digit, where its first pair belongs once the pairs are ordered by that digit. */
function offsetsOfDigits(entries: Uint32Array, shift: number): Uint32Array {
  const lengths = new Uint32Array(DIGIT_MASK + 1);
  for (let at = 0; at < entries.length; at += 2) {
    const digit = ((entries[at] as number) >>> shift) & DIGIT_MASK;
    lengths[digit] = (lengths[digit] as number) + 2;
  }
  let end = 0;
  return lengths.map((length) => {
    end += length;
    return end - length;
  });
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
