import { seal, unseal } from './bytes.js';
import { readBlockKey } from './history-index.js';
import type { BlockRecords, HistoryBlock } from './history-store.js';
import { termsOfBlocks } from './history-terms.js';
import type { SpanTerms } from './history-terms.js';
import type { Tree } from './lmdb-environment.js';

/** Limits for one transaction of `index`: the number of writes examined and, roughly, the record bytes read. */
const INDEXED_AT_ONCE = 200;
const INDEXED_AT_ONCE_BYTES = 2 ** 20;

/** Describes one write to the history. Its blocks run from its own key up to the key of the next write. */
export interface Written {
  readonly blocks: number;
  readonly jobs: number;
  readonly finishedAtMs: number;
  /** The numbers of the rows that the write added to the job index. */
  readonly rows: readonly number[];
  /** The terms that the write added to each span. Absent if an earlier version wrote it. */
  readonly terms?: readonly (readonly [span: number, terms: readonly number[]])[];
}

export function namesOf(spans: readonly SpanTerms[]): NonNullable<Written['terms']> {
  return spans.map(({ span, places }) => [span, [...places.keys()]]);
}

export interface DescribedWrites {
  readonly writes: readonly { readonly key: Buffer; readonly written: Written; readonly terms: readonly SpanTerms[] }[];
  /** The key of the next write to examine; undefined if there is none. */
  readonly next: Buffer | undefined;
}

/**
 * Finds a batch of writes, starting at key `from`, that have no terms yet, and computes their terms. Yields to the
 * event loop after each block. Returns undefined if the store was closed in the meantime.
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

/** Parses a sealed JSON row. Returns undefined if the row is missing or damaged. */
export function fromJson<T>(row: Buffer | undefined): T | undefined {
  const json = unseal(row);
  return json === undefined ? undefined : (JSON.parse(json.toString()) as T);
}
