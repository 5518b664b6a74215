import { mkdirSync } from 'node:fs';
import { readUint64, uint64Key, unseal } from './bytes.js';
import { addNewest, blockKey, blocksIn, indexRows, newestFirst, readBlockKey, rowKey, rowOf } from './history-index.js';
import type { JobPlace } from './history-index.js';
import { fromJson, namesOf, sealed, toJson, writesWithoutTerms } from './history-writes.js';
import type { Written } from './history-writes.js';
import { jobsOfSpan, spanOf, termKey, termsOfBlocks } from './history-terms.js';
import type { SpanTerms } from './history-terms.js';
import type {
  BlockKey,
  BlockRecords,
  FoundJobs,
  HistoryBlock,
  HistoryBounds,
  HistoryExtent,
  HistoryLosses,
  HistoryStore,
  JobTerms,
  ListedJob,
  MissingBlocks,
} from './history-store.js';
import { openEnvironment } from './lmdb-environment.js';
import type { Environment, WriteSink } from './lmdb-environment.js';
import { checkLmdbFile } from './lmdb-file-check.js';
import { storeClosed, unsupportedFormat } from './storage-error.js';

const FORMAT_VERSION = 1;
const HEAD_KEY = Buffer.from('head');
/** Roughly how many LMDB keys one transaction of `prune` removes, so that other writes can run in between. */
const PRUNED_AT_ONCE = 1_000;

/**
 * The names of the store's LMDB databases. `blocks` holds the records of finished jobs. `jobs` is the index by job id.
 * `terms` is the search index. `writes` holds a summary of each batch of records that was stored, so that old batches
 * can be deleted. `head` holds one record with the store's totals.
 */
type TreeName = 'blocks' | 'jobs' | 'terms' | 'writes' | 'head';

interface Head {
  readonly formatVersion: number;
  readonly jobCount: number;
  readonly throughSlot: number;
  readonly missing?: MissingBlocks | undefined;
  readonly losses?: HistoryLosses | undefined;
  /**
   * The search index covers all jobs that were stored up to this log slot. An older Synod version stores jobs without
   * indexing them, and doesn't advance this field. So indexing resumes here after an upgrade.
   */
  readonly indexedThroughSlot?: number;
}

/** One transaction: its changes, and the store's totals (`head`) after those changes. */
interface Step {
  readonly head: Head;
  readonly change: (sink: WriteSink) => void;
}

/** Opens the history in `path`, or creates an empty one. The caller must ensure that only one process uses it. */
export function openHistoryStore(path: string): HistoryStore {
  mkdirSync(path, { recursive: true });
  checkLmdbFile(path);
  const environment = openEnvironment<TreeName>({
    path,
    treeNames: ['blocks', 'jobs', 'terms', 'writes', 'head'],
    mapSizeBytes: 2 ** 30,
  });
  const head = fromJson<Head>(environment.trees.head.getBinary(HEAD_KEY));
  if (head !== undefined && head.formatVersion > FORMAT_VERSION) {
    throw unsupportedFormat(path, `history of format version ${String(head.formatVersion)}`);
  }
  const empty = { formatVersion: FORMAT_VERSION, jobCount: 0, throughSlot: 0, indexedThroughSlot: 0 };
  return new LmdbHistoryStore(environment, head ?? empty);
}

class LmdbHistoryStore implements HistoryStore {
  /**
   * Resolves when the last queued transaction is done. Transactions must run one at a time, because each one reads and
   * updates the store's totals.
   */
  #lastStep: Promise<unknown> = Promise.resolve();
  #isClosed = false;
  #isIndexed: boolean;

  constructor(
    private readonly environment: Environment<TreeName>,
    private head: Head,
  ) {
    this.#isIndexed = head.indexedThroughSlot === wholeThroughSlot(head);
  }

  get extent(): HistoryExtent {
    const { throughSlot, missing, losses } = this.head;
    return { throughSlot, missing, ...(losses && { losses }) };
  }

  get jobCount(): number {
    return this.head.jobCount;
  }

  async write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void> {
    const { trees } = this.environment;
    const rows = indexRows(blocks);
    const terms = termsOfBlocks(blocks);
    const written: Written = {
      blocks: blocks.length,
      jobs: blocks.reduce((sum, { jobs }) => sum + jobs.length / 2, 0),
      finishedAtMs: blocks.reduce((latest, { finishedAtMs }) => Math.max(latest, finishedAtMs), 0),
      rows: [...rows.keys()],
      terms: namesOf(terms),
    };
    await this.#step(() => ({
      head: { ...this.head, ...change(this.extent), jobCount: this.head.jobCount + written.jobs },
      change: (sink) => {
        const [first] = blocks;
        if (first === undefined) return;
        const key = blockKey(first);
        for (const block of blocks) sink.put(trees.blocks, blockKey(block), sealed(block.records));
        for (const [row, entries] of rows) sink.put(trees.jobs, rowKey(row, key), sealed(entries));
        this.#putTerms(sink, terms, key);
        sink.put(trees.writes, key, toJson(written));
      },
    }));
  }

  *blocksOf(job: JobPlace): Generator<BlockKey> {
    const row = rowOf(job.slot);
    for (const { entries } of this.#rows(row, row)) yield* blocksIn(entries, job);
  }

  jobsBelow(below: JobPlace | undefined, limit: number): readonly ListedJob[] {
    const listed: ListedJob[] = [];
    const isBelow = ({ slot, index }: JobPlace): boolean =>
      below === undefined || slot < below.slot || (slot === below.slot && index < below.index);
    let row = 0;
    let jobs = new Map<number, BlockKey>();
    for (const found of this.#rows(below === undefined ? Infinity : rowOf(below.slot), 0)) {
      if (found.row !== row) {
        // Push one by one: there may be more jobs than a spread call can take as arguments.
        for (const job of newestFirst(row, jobs)) if (isBelow(job)) listed.push(job);
        if (listed.length >= limit) return listed.slice(0, limit);
        row = found.row;
        jobs = new Map();
      }
      addNewest(jobs, found.entries);
    }
    return [...listed, ...newestFirst(row, jobs).filter(isBelow)].slice(0, limit);
  }

  get isIndexed(): boolean {
    return this.#isIndexed;
  }

  jobsWith(terms: JobTerms, below: JobPlace | undefined, from = spanOf(below)): FoundJobs {
    this.#assertOpen();
    const found = jobsOfSpan(this.environment.trees.terms, unseal, terms, from);
    if (found === undefined) return { jobs: [], next: undefined };
    const isBelow = ({ slot, index }: JobPlace): boolean =>
      below === undefined || slot < below.slot || (slot === below.slot && index < below.index);
    return { jobs: found.jobs.filter(isBelow), next: found.span === 0 ? undefined : found.span - 1 };
  }

  async index(describe: (block: BlockRecords) => HistoryBlock): Promise<void> {
    // Resume at the slot up to which the search index is complete. Jobs after that slot may be missing from the index,
    // because older Synod versions store jobs without indexing them.
    let from = blockKey({ slot: Math.min(this.head.indexedThroughSlot ?? 0, this.head.throughSlot), part: 0 });
    const { trees } = this.environment;
    while (!this.#isIndexed && !this.#isClosed) {
      const some = await writesWithoutTerms(trees, from, describe, () => this.#isClosed);
      if (some === undefined) return;
      await this.#step(() => {
        const end = some.next === undefined ? { indexedThroughSlot: wholeThroughSlot(this.head) } : {};
        const change = (sink: WriteSink): void => {
          // Skip any batch of job records that no longer exists. Old batches may have been deleted while this function
          // was computing their search terms.
          for (const { key, written, terms } of some.writes.filter((it) => trees.writes.doesExist(it.key))) {
            this.#putTerms(sink, terms, key);
            sink.put(trees.writes, key, toJson({ ...written, terms: namesOf(terms) }));
          }
        };
        return { head: { ...this.head, ...end }, change };
      });
      if (some.next === undefined) this.#isIndexed = true;
      else from = some.next;
    }
  }

  has(key: BlockKey): boolean {
    this.#assertOpen();
    return this.environment.trees.blocks.doesExist(blockKey(key));
  }

  repair(block: BlockRecords): Promise<void> {
    const { blocks } = this.environment.trees;
    const key = blockKey(block);
    const change = (sink: WriteSink): void => sink.put(blocks, key, sealed(block.records));
    return this.#step(() => (blocks.doesExist(key) ? { head: this.head, change } : undefined));
  }

  records(key: BlockKey): Uint8Array | undefined {
    this.#assertOpen();
    return unseal(this.environment.trees.blocks.getBinary(blockKey(key)));
  }

  blocksFrom(
    from: BlockKey,
    throughSlot: number,
    maxBytes: number,
    onDamaged?: (key: BlockKey) => void,
  ): readonly BlockRecords[] {
    this.#assertOpen();
    const blocks: BlockRecords[] = [];
    let bytes = 0;
    const range = { start: blockKey(from), end: uint64Key(throughSlot + 1) };
    for (const { key, value } of this.environment.trees.blocks.getRange(range)) {
      const records = unseal(value);
      bytes += records?.length ?? 0;
      if (blocks.length > 0 && bytes > maxBytes) break;
      if (records === undefined) onDamaged?.(readBlockKey(key, 0));
      else blocks.push({ ...readBlockKey(key, 0), records: Buffer.from(records) });
    }
    return blocks;
  }

  async prune(bounds: HistoryBounds): Promise<number> {
    let pruned = 0;
    for (;;) {
      let jobs = 0;
      await this.#step(() => {
        const surplus = this.#surplus(bounds);
        jobs = surplus.jobs;
        const head = { ...this.head, jobCount: Math.max(0, this.head.jobCount - jobs) };
        return surplus.writes.length === 0 ? undefined : { head, change: (sink) => this.#remove(sink, surplus) };
      });
      if (jobs === 0) return pruned;
      pruned += jobs;
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#lastStep;
    await this.environment.close();
  }

  /**
   * Selects what to delete so that the history fits its retention limits. Records are deleted in the batches ("writes")
   * in which they were stored, oldest first. It selects no more than one transaction should delete. The result also has
   * the key of the first batch to keep.
   */
  #surplus({ maxJobs, finishedBeforeMs, keptFromSlot }: HistoryBounds): Surplus {
    const held = keptFromSlot === undefined ? undefined : this.#writeAt(keptFromSlot);
    const writes: Surplus['writes'][number][] = [];
    let jobs = 0;
    let rows = 0;
    for (const { key, value } of this.environment.trees.writes.getRange({})) {
      const written = fromJson<Written>(value) ?? { blocks: 1, jobs: 0, finishedAtMs: 0, rows: [] };
      const isKept = this.head.jobCount - jobs - written.jobs < maxJobs && written.finishedAtMs >= finishedBeforeMs;
      const isHeld = held !== undefined && Buffer.compare(key, held) >= 0;
      if (isKept || isHeld || rows >= PRUNED_AT_ONCE) return { writes, jobs, end: Buffer.from(key) };
      const { terms = [] } = written;
      writes.push({ key: Buffer.from(key), rows: written.rows, terms });
      jobs += written.jobs;
      rows += written.blocks + written.rows.length + terms.reduce((sum, [, names]) => sum + names.length, 0);
    }
    return { writes, jobs, end: undefined };
  }

  /**
   * Finished jobs are stored in batches, one per write transaction. Returns the key of the first batch that may contain
   * a job that moved to the history in log slot `slot` or later.
   */
  #writeAt(slot: number): Buffer {
    const start = blockKey({ slot, part: 0 });
    for (const key of this.environment.trees.writes.getKeys({ start, reverse: true, limit: 1 }))
      return Buffer.from(key);
    return start;
  }

  #remove(sink: WriteSink, { writes, end }: Surplus): void {
    const { trees } = this.environment;
    for (const key of trees.blocks.getKeys(end === undefined ? {} : { end })) sink.remove(trees.blocks, key);
    for (const { key, rows, terms } of writes) {
      for (const row of rows) sink.remove(trees.jobs, rowKey(row, key));
      for (const [span, names] of terms) for (const term of names) sink.remove(trees.terms, termKey(term, span, key));
      sink.remove(trees.writes, key);
    }
  }

  /**
   * Reads the index that maps job ids to stored records. The index is divided into numbered rows, each covering the
   * jobs submitted in one range of log slots. Yields the rows from `highest` down to `lowest`. A row is yielded once
   * for each write transaction that added jobs to it, newest transaction first.
   */
  *#rows(highest: number, lowest: number): Generator<{ row: number; entries: Buffer }> {
    this.#assertOpen();
    const start = highest === Infinity ? {} : { start: uint64Key(highest + 1) };
    const range = { ...start, end: uint64Key(lowest), reverse: true };
    for (const { key, value } of this.environment.trees.jobs.getRange(range)) {
      const entries = unseal(value);
      if (entries !== undefined) yield { row: readUint64(key, 0) ?? 0, entries };
    }
  }

  /**
   * Queues a transaction behind all earlier ones. `plan` returns its changes, or undefined if there is nothing to do.
   */
  #step(plan: () => Step | undefined): Promise<void> {
    if (this.#isClosed) return Promise.reject(storeClosed());
    const done = this.#lastStep.then(async () => {
      const step = plan();
      if (step === undefined) return;
      const indexed = this.#isIndexed ? { indexedThroughSlot: wholeThroughSlot(step.head) } : {};
      const head = { ...step.head, ...indexed };
      await this.environment.commit((sink) => {
        step.change(sink);
        sink.put(this.environment.trees.head, HEAD_KEY, toJson(head));
      });
      this.head = head;
    });
    this.#lastStep = done.catch(() => undefined);
    return done;
  }

  #putTerms(sink: WriteSink, spans: readonly SpanTerms[], key: Buffer): void {
    for (const { span, places } of spans)
      for (const [term, row] of places) sink.put(this.environment.trees.terms, termKey(term, span, key), sealed(row));
  }

  #assertOpen(): void {
    if (this.#isClosed) throw storeClosed();
  }
}

interface Surplus {
  readonly writes: readonly ({ readonly key: Buffer } & Required<Pick<Written, 'rows' | 'terms'>>)[];
  readonly jobs: number;
  /** The key of the oldest stored batch of records that is kept. Undefined if all batches are deleted. */
  readonly end: Buffer | undefined;
}

/** Returns the last log slot up to which the history has no gaps. */
function wholeThroughSlot({ throughSlot, missing }: Head): number {
  return missing === undefined ? throughSlot : Math.max(0, missing.from.slot - 1);
}
