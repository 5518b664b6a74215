import { readUint64, uint64Key, writeUint64 } from './bytes.js';
import type { BlockKey, HistoryBlock } from './history-store.js';

// An index that finds the storage block holding a finished job's record. The key is the log slot in which the job was
// submitted. One index row covers a range of adjacent slots, and each write to the history adds one row for each range
// that it touches. Grouping by range keeps the number of rows per write small, while each row stays quick to scan.

const SLOTS_PER_ROW = 16;
/** A job id contains the job's index within its log slot. That index is always below this value. */
const INDEXES_PER_SLOT = 2 ** 20;
const BLOCK_KEY_BYTES = 12;
/**
 * The size of one entry in an index row: 4 bytes that identify the job, then the key of the block that stores the job.
 */
const ENTRY_BYTES = 4 + BLOCK_KEY_BYTES;

/** Identifies a job by the slot in which it was submitted and its index within that slot. */
export interface JobPlace {
  readonly slot: number;
  readonly index: number;
}

export type ListOrder = 'newestFirst' | 'oldestFirst';

export function blockKey({ slot, part }: BlockKey): Buffer {
  const key = Buffer.allocUnsafe(BLOCK_KEY_BYTES);
  writeBlockKey(key, 0, slot, part);
  return key;
}

export function readBlockKey(bytes: Buffer, at: number): BlockKey {
  return { slot: readUint64(bytes, at) ?? 0, part: bytes.readUInt32BE(at + 8) };
}

function writeBlockKey(target: Buffer, at: number, slot: number, part: number): void {
  writeUint64(target, slot, at);
  target.writeUInt32BE(part, at + 8);
}

export function rowOf(slot: number): number {
  return Math.floor(slot / SLOTS_PER_ROW);
}

/**
 * Builds the database key of a row in the job history's index. Each row lists the jobs that were submitted in one fixed
 * range of log slots, and `row` is the index of that range. Several writes can each add a row for the same range. To
 * keep those rows apart, the key also contains `first`, the key of the first block of jobs in the write. Keys sort by
 * `row`, then by `first`.
 */
export function rowKey(row: number, first: Buffer): Buffer {
  return Buffer.concat([uint64Key(row), first]);
}

/**
 * Builds the index rows that map each job in these history blocks to its block. Each row covers one range of log slots,
 * and the result is keyed by the index of that range.
 */
export function indexRows(blocks: readonly HistoryBlock[]): ReadonlyMap<number, Buffer> {
  const rows = new Map<number, number[]>();
  for (const { slot, part, jobs } of blocks) {
    for (let at = 0; at < jobs.length; at += 2) {
      const submitted = jobs[at] as number;
      const row = rowOf(submitted);
      let entries = rows.get(row);
      if (entries === undefined) rows.set(row, (entries = []));
      entries.push(placeIn({ slot: submitted, index: jobs[at + 1] as number }), slot, part);
    }
  }
  return new Map([...rows].map(([row, entries]) => [row, encode(entries)]));
}

function placeIn({ slot, index }: JobPlace): number {
  return (slot % SLOTS_PER_ROW) * INDEXES_PER_SLOT + index;
}

function encode(entries: readonly number[]): Buffer {
  const row = Buffer.allocUnsafe((entries.length / 3) * ENTRY_BYTES);
  for (let from = 0, at = 0; at < row.length; from += 3, at += ENTRY_BYTES) {
    row.writeUInt32BE(entries[from] as number, at);
    writeBlockKey(row, at + 4, entries[from + 1] as number, entries[from + 2] as number);
  }
  return row;
}

/** An index row that is prepared for many lookups. A row may list hundreds of thousands of jobs. */
export class SearchableRow {
  private readonly places: Uint32Array;

  constructor(private readonly row: Buffer) {
    this.places = new Uint32Array(row.length / ENTRY_BYTES);
    for (let entry = 0; entry < this.places.length; entry += 1)
      this.places[entry] = row.readUInt32BE(entry * ENTRY_BYTES);
  }

  /** Returns the keys of the history blocks that contain this job, newest first. */
  blocksOf(job: JobPlace): BlockKey[] {
    const place = placeIn(job);
    const blocks: BlockKey[] = [];
    for (let entry = this.places.indexOf(place); entry >= 0; entry = this.places.indexOf(place, entry + 1))
      blocks.unshift(readBlockKey(this.row, entry * ENTRY_BYTES + 4));
    return blocks;
  }
}

/**
 * Returns the entries of an index row whose jobs pass the test of their block. `row` is the index of the row's range of
 * log slots.
 */
export function entriesWhere(
  row: number,
  entries: Buffer,
  testOf: (block: BlockKey) => (job: JobPlace) => boolean,
): Buffer {
  const left = Buffer.allocUnsafe(entries.length);
  let length = 0;
  let last: { readonly block: BlockKey; readonly test: (job: JobPlace) => boolean } | undefined;
  for (let at = 0; at < entries.length; at += ENTRY_BYTES) {
    const block = readBlockKey(entries, at + 4);
    if (last?.block.slot !== block.slot || last.block.part !== block.part) last = { block, test: testOf(block) };
    const place = entries.readUInt32BE(at);
    const slot = row * SLOTS_PER_ROW + Math.floor(place / INDEXES_PER_SLOT);
    if (!last.test({ slot, index: place % INDEXES_PER_SLOT })) continue;
    left.writeUInt32BE(place, length);
    writeBlockKey(left, length + 4, block.slot, block.part);
    length += ENTRY_BYTES;
  }
  return left.subarray(0, length);
}

/**
 * Yields the jobs of the index rows for one range of log slots, each with the newest block that stores it.
 * `row` is the index of that range, and `rows` starts with the newest. A range may have far more jobs than a caller
 * wants, so only numbers are sorted, and a job gets an object when it is yielded.
 */
export function* jobsOfRow(
  row: number,
  rows: readonly Buffer[],
  order: ListOrder,
): Generator<JobPlace & { block: BlockKey }> {
  const entries = Buffer.concat(rows.toReversed());
  const count = entries.length / ENTRY_BYTES;
  // Sorting these numbers orders the entries by job, and those of one job by their position.
  const sorted = new Float64Array(count).map((_, entry) => entries.readUInt32BE(entry * ENTRY_BYTES) * count + entry);
  sorted.sort();
  for (let step = 0; step < count; step += 1) {
    const at = order === 'oldestFirst' ? step : count - 1 - step;
    const number = sorted[at] as number;
    const entry = number % count;
    const place = (number - entry) / count;
    const hasNewerEntry = (sorted[at + 1] ?? Infinity) < (place + 1) * count;
    if (hasNewerEntry) continue;
    yield {
      slot: row * SLOTS_PER_ROW + Math.floor(place / INDEXES_PER_SLOT),
      index: place % INDEXES_PER_SLOT,
      block: readBlockKey(entries, entry * ENTRY_BYTES + 4),
    };
  }
}
