/**
 * A lookup table from a hash to the node that owns it on the ring. Nearly every lookup reads just two adjacent array
 * elements (cells).
 *
 * The upper bits of a hash select a cell, so each cell covers a range of hashes. The cell describes the first ring
 * point in or after that range:
 *
 * - The cell's upper bits hold the index of the point's node.
 * - The cell's lower bits hold the point's lower bits, or all ones if the point lies after the range.
 *
 * A hash beyond the point belongs to the node in the next cell. If a range contains several points, its cell is
 * negative, and the caller must search the ring instead.
 */
export interface OwnerTable {
  readonly cells: Int32Array;
  /** The number of low hash bits that are not used to index `cells`. */
  readonly lowBits: number;
  /** A bit mask that selects the lowest `lowBits` bits of a hash. */
  readonly lowOnes: number;
}

/**
 * The most hash bits that are normally used to index the lookup table, which limits the table to 4 MiB. A ring with
 * very many nodes can need more bits.
 */
const MAX_TABLE_BITS = 20;

/**
 * A placeholder lookup table. Every lookup in it returns a negative number, which tells the caller to search the ring
 * instead.
 */
export const NO_TABLE: OwnerTable = { cells: new Int32Array(5).fill(-1), lowBits: 30, lowOnes: 2 ** 30 - 1 };

/**
 * Builds the lookup table for a non-empty hash ring. `entries` holds pairs of a ring point and a node index, sorted by
 * point. All node indexes must be less than `places`. The table gets four to eight cells per point, so that two points
 * rarely fall into the same cell.
 */
export function ownerTable(entries: Uint32Array, places: number): OwnerTable {
  const bitsForPoints = Math.min(MAX_TABLE_BITS, 34 - Math.clz32(entries.length / 2));
  const bitsForPlaces = 32 - Math.clz32(places);
  // A table element (cell) stores a node index in its upper `bits` bits. Those bits must also include a sign bit,
  // because a negative cell tells the caller to search the ring instead.
  const bits = Math.max(bitsForPoints, bitsForPlaces + 1);
  const lowBits = 32 - bits;
  const lowOnes = 2 ** lowBits - 1;
  // The ring wraps around, so hashes after the last point belong to the first point's node. Fill the table with that
  // node, including one extra element at the end.
  const cells = new Int32Array(2 ** bits + 1).fill(((entries[1] as number) << lowBits) | lowOnes);
  let next = 0;
  for (let at = 0; at < entries.length; at += 2) {
    const point = entries[at] as number;
    const owner = (entries[at + 1] as number) << lowBits;
    const own = point >>> lowBits;
    if (own < next) {
      cells[own] = -1;
      continue;
    }
    while (next < own) cells[next++] = owner | lowOnes;
    cells[next++] = owner | (point & lowOnes);
  }
  return { cells, lowBits, lowOnes };
}

/**
 * Returns the index of the node that owns `hash` on the ring. Returns a negative number if the table can't tell, in
 * which case the caller must search the ring.
 */
export function placeIn({ cells, lowBits, lowOnes }: OwnerTable, hash: number): number {
  const at = hash >>> lowBits;
  // `beyond` is 1 if the hash lies after the ring point stored in `cells[at]`, and 0 otherwise. Arithmetic is faster
  // here than an `if`, which the CPU would often mispredict.
  const beyond = (((cells[at] as number) & lowOnes) - (hash & lowOnes)) >>> 31;
  return (cells[at + beyond] as number) >> lowBits;
}
