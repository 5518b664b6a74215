import { setImmediate as nextTurn } from 'node:timers/promises';
import { seal, unseal } from './bytes.js';
import { indexRows, readBlockKey } from './history-index.js';
import { countJobs } from './history-shares.js';
import type { BlockRecords, BlockShare, BlockSummary, HistoryBlock } from './history-store.js';
import { termsOfBlocks } from './history-terms.js';
import type { SpanTerms } from './history-terms.js';
import type { Tree } from './lmdb-environment.js';

/**
 * History that was written without search terms or groups is indexed in portions, one per transaction. This is the most
 * writes that one portion examines, including writes that turn out to be indexed already.
 */
const INDEXED_AT_ONCE = 200;
/** A portion of history that is being indexed ends once its job records total this many bytes. */
const INDEXED_AT_ONCE_BYTES = 2 ** 20;
/** How many bytes of job records are described before yielding to the event loop: a few milliseconds of work. */
const DESCRIBED_PER_TURN_BYTES = 32 * 1024;

/**
 * A summary of one write to the job history. A write stores one or more blocks of job records. The database keys of
 * those blocks lie between the key of this summary (inclusive) and the key of the next summary.
 */
export interface Written {
  readonly blocks: number;
  readonly jobs: number;
  readonly finishedAtMs: number;
  /**
   * The numbers of the rows that this write added to the index of job ids. Each row covers the jobs that were submitted
   * in one range of adjacent log slots.
   */
  readonly rows: readonly number[];
  /**
   * The search terms that this write added to the search index, grouped by span. A span is a range of the log slots in
   * which jobs were submitted. Absent if the write has not been indexed.
   */
  readonly terms?: readonly (readonly [span: number, terms: readonly number[]])[];
  /** The names of the groups that `contents` refers to. Both are absent if an older version made the write. */
  readonly groups?: readonly string[];
  readonly contents?: readonly (readonly [slot: number, part: number, shares: readonly StoredShare[]])[];
}

/** A `BlockShare` without field names and long numbers, because a write may have thousands. */
type StoredShare = readonly [
  group: number,
  jobs: number,
  bytes: number,
  /** How long before the write's `finishedAtMs` the oldest job finished. */
  ageMs: number,
  durationMs: number,
  numbers?: readonly number[],
];

export function summarize(
  blocks: readonly BlockSummary[],
  rows: Written['rows'],
  terms: NonNullable<Written['terms']>,
): Written {
  const groups = new Map<string, number>();
  let finishedAtMs = 0;
  for (const { shares } of blocks) for (const { newestMs } of shares) finishedAtMs = Math.max(finishedAtMs, newestMs);
  const contents = blocks.map(({ slot, part, shares }) => {
    const stored = shares.map(({ group, jobs, bytes, oldestMs, newestMs, numbers }): StoredShare => {
      let number = groups.get(group);
      if (number === undefined) groups.set(group, (number = groups.size));
      const ageMs = finishedAtMs - oldestMs;
      const durationMs = newestMs - oldestMs;
      if (numbers === undefined) return [number, jobs, bytes, ageMs, durationMs];
      return [number, jobs, bytes, ageMs, durationMs, numbers];
    });
    return [slot, part, stored] as const;
  });
  const jobs = countJobs(blocks);
  return { blocks: blocks.length, jobs, finishedAtMs, rows, terms, groups: [...groups.keys()], contents };
}

/** Returns the blocks that a summary lists, or undefined if an older version wrote it. */
export function blocksOfSummary({ finishedAtMs, groups = [], contents }: Written): readonly BlockSummary[] | undefined {
  const shareOf = ([number, jobs, bytes, ageMs, durationMs, numbers]: StoredShare): BlockShare => {
    const oldestMs = finishedAtMs - ageMs;
    return { group: groups[number] as string, jobs, bytes, oldestMs, newestMs: oldestMs + durationMs, numbers };
  };
  return contents?.map(([slot, part, shares]) => ({ slot, part, shares: shares.map(shareOf) }));
}

export function namesOf(spans: readonly SpanTerms[]): NonNullable<Written['terms']> {
  return spans.map(({ span, places }) => [span, [...places.keys()]]);
}

export interface DescribedWrite {
  readonly key: Buffer;
  readonly blocks: readonly BlockSummary[];
  /** The summary and the search terms to store. Absent if the stored summary is complete. */
  readonly completed?: { readonly written: Written; readonly terms: readonly SpanTerms[] };
}

export interface DescribedWrites {
  readonly writes: readonly DescribedWrite[];
  /** The database key of the write at which the next portion starts. Undefined if no writes remain. */
  readonly next: Buffer | undefined;
}

/**
 * Reads one portion of the writes, starting at the database key `from`, and completes the summaries that lack search
 * terms or groups, or are damaged. Yields to the event loop while it reads job records. Returns
 * undefined if the store was closed in the meantime.
 */
export async function describeWrites(
  trees: { readonly writes: Tree; readonly blocks: Tree },
  from: Buffer,
  describe: (block: BlockRecords) => HistoryBlock,
  isClosed: () => boolean,
): Promise<DescribedWrites | undefined> {
  const keys = [...trees.writes.getKeys({ start: from, limit: INDEXED_AT_ONCE + 1 })].map((key) => Buffer.from(key));
  const writes: DescribedWrite[] = [];
  let bytes = 0;
  let yieldAtBytes = 0;
  for (const key of keys.slice(0, INDEXED_AT_ONCE)) {
    if (bytes >= INDEXED_AT_ONCE_BYTES) return { writes, next: key };
    const row = trees.writes.getBinary(key);
    const stored = fromJson<Written>(row);
    const listed = stored?.terms === undefined ? undefined : blocksOfSummary(stored);
    bytes += row?.length ?? 0;
    if (listed !== undefined) {
      writes.push({ key, blocks: listed });
      continue;
    }
    const blocks: HistoryBlock[] = [];
    for (const block of blocksOfWrite(trees.blocks, key, nextWrite(trees.writes, key))) {
      blocks.push(describe(block));
      bytes += block.records.length;
      if (bytes < yieldAtBytes) continue;
      yieldAtBytes = bytes + DESCRIBED_PER_TURN_BYTES;
      await nextTurn();
      if (isClosed()) return undefined;
    }
    const storedTerms = stored?.terms ?? [];
    const terms = missingTerms(blocks, storedTerms);
    const rows = stored?.rows ?? [...indexRows(blocks).keys()];
    const written = summarize(blocks, rows, [...storedTerms, ...namesOf(terms)]);
    writes.push({ key, blocks, completed: { written, terms } });
  }
  return { writes, next: keys[INDEXED_AT_ONCE] };
}

/** Returns the index rows that a write lacks, because the version that made it knew fewer kinds of term, or none. */
function missingTerms(blocks: readonly HistoryBlock[], stored: NonNullable<Written['terms']>): readonly SpanTerms[] {
  const known = new Set(stored.flatMap(([span, terms]) => terms.map((term) => `${span} ${term}`)));
  return termsOfBlocks(blocks)
    .map(({ span, places }) => ({
      span,
      places: new Map([...places].filter(([term]) => !known.has(`${span} ${term}`))),
    }))
    .filter(({ places }) => places.size > 0);
}

function nextWrite(writes: Tree, start: Buffer): Buffer | undefined {
  for (const key of writes.getKeys({ start, exclusiveStart: true, limit: 1 })) return Buffer.from(key);
  return undefined;
}

function* blocksOfWrite(blocks: Tree, start: Buffer, end: Buffer | undefined): Generator<BlockRecords> {
  const keys = [...blocks.getKeys(end === undefined ? { start } : { start, end })].map((key) => Buffer.from(key));
  for (const key of keys) yield { ...readBlockKey(key, 0), records: unseal(blocks.getBinary(key)) ?? Buffer.alloc(0) };
}

export function sealed(bytes: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(4 + bytes.length);
  framed.set(bytes, 4);
  return seal(framed);
}

export function toJson(value: object): Buffer {
  return sealed(Buffer.from(JSON.stringify(value)));
}

/** Parses a stored value that consists of a checksum and JSON. Returns undefined if it is missing or damaged. */
export function fromJson<T>(row: Buffer | undefined): T | undefined {
  const json = unseal(row);
  return json === undefined ? undefined : (JSON.parse(json.toString()) as T);
}
