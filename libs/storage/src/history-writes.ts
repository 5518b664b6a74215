import { seal, unseal } from './bytes.js';
import { readBlockKey } from './history-index.js';
import type { BlockRecords, HistoryBlock } from './history-store.js';
import { termsOfBlocks } from './history-terms.js';
import type { SpanTerms } from './history-terms.js';
import type { Tree } from './lmdb-environment.js';

/**
 * History that was written without search terms is indexed in batches, one per transaction. This is the most writes to
 * the history that one batch examines, including writes that turn out to be indexed already.
 */
const INDEXED_AT_ONCE = 200;
/** A batch of history that is being added to the search index ends once its job records total this many bytes. */
const INDEXED_AT_ONCE_BYTES = 2 ** 20;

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
}

export function namesOf(spans: readonly SpanTerms[]): NonNullable<Written['terms']> {
  return spans.map(({ span, places }) => [span, [...places.keys()]]);
}

export interface DescribedWrites {
  readonly writes: readonly { readonly key: Buffer; readonly written: Written; readonly terms: readonly SpanTerms[] }[];
  /**
   * The database key of the history write at which the next batch of indexing starts. Undefined if no writes remain.
   */
  readonly next: Buffer | undefined;
}

/**
 * Computes the search terms for one batch of job history that is not yet in the search index. The batch starts at the
 * database key `from`. Yields to the event loop after each block of job records. Returns undefined if the store was
 * closed in the meantime.
 */
export async function writesWithoutTerms(
  trees: { readonly writes: Tree; readonly blocks: Tree },
  from: Buffer,
  describe: (block: BlockRecords) => HistoryBlock,
  isClosed: () => boolean,
): Promise<DescribedWrites | undefined> {
  const range = trees.writes.getRange({ start: from, limit: INDEXED_AT_ONCE + 1 });
  const found = [...range].map(({ key, value }) => ({ key: Buffer.from(key), written: fromJson<Written>(value) }));
  const writes: DescribedWrites['writes'][number][] = [];
  let bytes = 0;
  for (const [at, { key, written }] of found.slice(0, INDEXED_AT_ONCE).entries()) {
    if (written === undefined || written.terms !== undefined) continue;
    const blocks: HistoryBlock[] = [];
    for (const block of blocksOfWrite(trees.blocks, key, written)) {
      blocks.push(describe(block));
      bytes += block.records.length;
      await new Promise((resolve) => setImmediate(resolve));
      if (isClosed()) return undefined;
    }
    writes.push({ key, written, terms: termsOfBlocks(blocks) });
    if (bytes >= INDEXED_AT_ONCE_BYTES) return { writes, next: found[at + 1]?.key };
  }
  return { writes, next: found[INDEXED_AT_ONCE]?.key };
}

function* blocksOfWrite(blocks: Tree, start: Buffer, { blocks: limit }: Written): Generator<BlockRecords> {
  const keys = [...blocks.getKeys({ start, limit })].map((key) => Buffer.from(key));
  for (const key of keys) {
    const records = unseal(blocks.getBinary(key));
    if (records !== undefined) yield { ...readBlockKey(key, 0), records };
  }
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
