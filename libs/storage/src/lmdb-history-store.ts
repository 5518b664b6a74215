import { mkdirSync } from 'node:fs';
import { readUint64, uint64Key, unseal } from './bytes.js';
import { GroupIndex } from './history-group-index.js';
import type { Update } from './history-group-index.js';
import { blockKey, indexRows, jobsOfRow, readBlockKey, rowKey, rowOf, SearchableRow } from './history-index.js';
import type { JobPlace } from './history-index.js';
import { planRewrite } from './history-rewrite.js';
import { countJobs } from './history-shares.js';
import { blocksOfSummary, describeWrites, fromJson, namesOf, sealed, summarize, toJson } from './history-writes.js';
import type { DescribedWrite, Written } from './history-writes.js';
import { jobsOfSpan, newerThan, olderThan, spanOf, termKey, termsOfBlocks } from './history-terms.js';
import type { SpanTerms } from './history-terms.js';
import type {
  BatchChange,
  BatchShare,
  BlockKey,
  BlockRecords,
  BlockSummary,
  FoundJobs,
  GroupTotal,
  HistoryBlock,
  HistoryExtent,
  HistoryLosses,
  HistoryStore,
  JobTerms,
  ListedJob,
  MissingBlocks,
  StoredBlock,
} from './history-store.js';
import { openEnvironment } from './lmdb-environment.js';
import type { Environment, WriteSink } from './lmdb-environment.js';
import { checkLmdbFile } from './lmdb-file-check.js';
import { storeClosed, unsupportedFormat } from './storage-error.js';

const FORMAT_VERSION = 1;
const HEAD_KEY = Buffer.from('head');

/**
 * The names of the store's LMDB databases. `blocks` holds the records of finished jobs. `jobs` is the index by job id.
 * `terms` is the search index. `writes` holds a summary of each batch of records that was stored. `groups` and `totals`
 * are the index by group. `notes` belongs to the caller. `head` holds one record with the store's totals.
 */
const TREE_NAMES = ['blocks', 'jobs', 'terms', 'writes', 'head', 'groups', 'totals', 'notes'] as const;
type TreeName = (typeof TREE_NAMES)[number];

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
  /**
   * The {@link stampOf} this head when the groups last covered all jobs. An older Synod version adds and deletes jobs
   * without updating the groups or this field, so the stamp no longer matches afterwards.
   */
  readonly groupedAt?: string | undefined;
}

/** One transaction: its changes, and the store's totals (`head`) after those changes. */
interface Step extends Update {
  readonly head: Head;
}

/** A batch's summary: as stored, as parsed, and as a list of blocks. */
interface Summary {
  readonly row: Buffer;
  readonly written: Written;
  readonly blocks: readonly BlockSummary[];
}

/** The index row that one batch has added for a range of slots. */
interface BatchRow {
  readonly batch: BlockKey;
  readonly entries: SearchableRow;
}

/** Enough for the tasks of a step, that step and its workflow. */
const MAX_CACHED_RANGES = 4;

/** Opens the history in `path`, or creates an empty one. The caller must ensure that only one process uses it. */
export function openHistoryStore(path: string): HistoryStore {
  mkdirSync(path, { recursive: true });
  checkLmdbFile(path);
  const environment = openEnvironment<TreeName>({
    path,
    treeNames: TREE_NAMES,
    mapSizeBytes: 2 ** 30,
  });
  const head = fromJson<Head>(environment.trees.head.getBinary(HEAD_KEY));
  if (head !== undefined && head.formatVersion > FORMAT_VERSION) {
    throw unsupportedFormat(path, `history of format version ${String(head.formatVersion)}`);
  }
  const empty = { formatVersion: FORMAT_VERSION, jobCount: 0, throughSlot: 0, indexedThroughSlot: 0 };
  return new LmdbHistoryStore(environment, head ?? { ...empty, groupedAt: stampOf(empty) });
}

class LmdbHistoryStore implements HistoryStore {
  /**
   * Resolves when the last queued transaction is done. Transactions must run one at a time, because each one reads and
   * updates the store's totals.
   */
  #lastStep: Promise<unknown> = Promise.resolve();
  #isClosed = false;
  #isIndexed: boolean;
  #isGrouped: boolean;
  readonly #groups: GroupIndex;
  /** The summary that was read last. A large batch is usually rewritten right after it has been read. */
  #lastSummary: Summary | undefined;
  /**
   * The index rows of the ranges that were searched last, until the next transaction. Jobs that are looked up together
   * were usually submitted together, and reading their rows again for each of them would take quadratic time.
   */
  readonly #lastRanges = new Map<number, readonly BatchRow[]>();
  readonly notes = new Map<string, object>();

  constructor(
    private readonly environment: Environment<TreeName>,
    private head: Head,
  ) {
    this.#isIndexed = head.indexedThroughSlot === wholeThroughSlot(head);
    this.#groups = new GroupIndex(environment.trees);
    this.#isGrouped = head.groupedAt === stampOf(head) && !this.#groups.wasDamaged;
    for (const { key, value } of environment.trees.notes.getRange({})) {
      const note = fromJson<object>(value);
      if (note !== undefined) this.notes.set(Buffer.from(key).toString(), note);
    }
  }

  get extent(): HistoryExtent {
    const { throughSlot, missing, losses } = this.head;
    return { throughSlot, missing, ...(losses && { losses }) };
  }

  get jobCount(): number {
    return this.head.jobCount;
  }

  write(given: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void> {
    const { trees } = this.environment;
    return this.#step(() => {
      const head = { ...this.head, ...change(this.extent) };
      // A batch keeps its name when its first block is removed. That block can't come back as the first of another.
      const start = given.findIndex((block) => !trees.writes.doesExist(blockKey(block)) || this.#hasBlock(block));
      const first = given[start];
      if (first === undefined) return { head, change: () => undefined };
      const blocks = given.slice(start);
      const key = blockKey(first);
      const rows = indexRows(blocks);
      const terms = termsOfBlocks(blocks);
      const written = summarize(blocks, [...rows.keys()], namesOf(terms));
      const groups = this.#groups.update([{ key, before: [], after: blocks }]);
      return {
        head: { ...head, jobCount: head.jobCount + written.jobs },
        change: (sink) => {
          for (const block of blocks) sink.put(trees.blocks, blockKey(block), sealed(block.records));
          for (const [row, entries] of rows) sink.put(trees.jobs, rowKey(row, key), sealed(entries));
          this.#putTerms(sink, terms, key);
          sink.put(trees.writes, key, toJson(written));
          groups.change(sink);
        },
        done: groups.done,
      };
    });
  }

  *blocksOf(job: JobPlace): Generator<StoredBlock> {
    for (const { batch, entries } of this.#searchableRows(rowOf(job.slot)))
      for (const { slot, part } of entries.blocksOf(job)) yield { slot, part, batch };
  }

  jobsBelow(below: JobPlace | undefined, limit: number): readonly ListedJob[] {
    const listed: ListedJob[] = [];
    const isBelow = ({ slot, index }: JobPlace): boolean =>
      below === undefined || slot < below.slot || (slot === below.slot && index < below.index);
    for (const job of this.#jobsFrom(below === undefined ? Infinity : rowOf(below.slot))) {
      if (isBelow(job)) listed.push(job);
      if (listed.length >= limit) break;
    }
    return listed.slice(0, limit);
  }

  get isIndexed(): boolean {
    return this.#isIndexed;
  }

  jobsWith(terms: JobTerms, below: JobPlace | undefined, from = spanOf(below)): FoundJobs {
    this.#assertOpen();
    const found = jobsOfSpan(this.environment.trees.terms, unseal, terms, from);
    if (found === undefined) return { jobs: [], next: undefined };
    return { jobs: olderThan(below, found.jobs), next: found.span === 0 ? undefined : found.span - 1 };
  }

  jobsAbove(terms: JobTerms, above: JobPlace, from: number | undefined): FoundJobs {
    this.#assertOpen();
    if (terms.length === 0) return this.#jobsOfNextRow(above, from ?? rowOf(above.slot));
    const found = jobsOfSpan(this.environment.trees.terms, unseal, terms, from ?? spanOf(above), 'oldestFirst');
    if (found === undefined) return { jobs: [], next: undefined };
    return { jobs: newerThan(above, found.jobs), next: found.span + 1 };
  }

  /** Returns the jobs of the first range of slots that has any, from the range `lowest` on. */
  #jobsOfNextRow(above: JobPlace, lowest: number): FoundJobs {
    const [key] = this.environment.trees.jobs.getKeys({ start: uint64Key(lowest), limit: 1 });
    const row = key && readUint64(key, 0);
    if (row === undefined) return { jobs: [], next: undefined };
    const rows = Array.from(this.#rows(row, row), ({ entries }) => entries);
    return { jobs: newerThan(above, jobsOfRow(row, rows, 'oldestFirst')), next: row + 1 };
  }

  async index(describe: (block: BlockRecords) => HistoryBlock): Promise<void> {
    if (this.#isIndexed && this.#isGrouped) return;
    this.#isGrouped = false;
    await this.#step(() => ({ head: this.head, ...this.#groups.clear() }));
    // A call that follows an interrupted one starts over, but reads no records of the batches that were completed.
    for (let from: Buffer | undefined = blockKey({ slot: 0, part: 0 }); from !== undefined;) {
      if (this.#isClosed) return;
      const some = await describeWrites(this.environment.trees, from, describe, () => this.#isClosed);
      if (some === undefined) return;
      await this.#step(() => this.#indexStep(some.writes));
      from = some.next;
    }
    await this.#step(() => {
      this.#isIndexed = true;
      this.#isGrouped = true;
      const jobCount = [...this.groups.values()].reduce((sum, { jobs }) => sum + jobs, 0);
      return { head: { ...this.head, jobCount }, change: () => undefined };
    });
  }

  has(key: BlockKey): boolean {
    this.#assertOpen();
    return this.#hasBlock(key);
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

  get isGrouped(): boolean {
    return this.#isGrouped;
  }

  get groups(): ReadonlyMap<string, GroupTotal> {
    return this.#groups.totals;
  }

  sharesOf(group: string, after: BatchShare | undefined, limit: number): readonly BatchShare[] {
    this.#assertOpen();
    return this.#groups.sharesOf(group, after, limit);
  }

  batch(key: BlockKey): readonly BlockSummary[] {
    this.#assertOpen();
    return this.#summary(key)?.blocks ?? [];
  }

  batchOf(block: BlockKey): BlockKey | undefined {
    if (!this.has(block)) return undefined;
    // The nearest batch may be one that was fetched later, and lies between the blocks of the wanted batch.
    for (const key of this.environment.trees.writes.getKeys({ start: blockKey(block), reverse: true })) {
      const batch = readBlockKey(key, 0);
      if (this.batch(batch).some(({ slot, part }) => slot === block.slot && part === block.part)) return batch;
    }
    return undefined;
  }

  rewrite(changes: readonly BatchChange[], notes: ReadonlyMap<string, object | undefined> = new Map()): Promise<void> {
    const { trees } = this.environment;
    return this.#step(() => {
      if (changes.length > 0 && !this.#isGrouped) throw new Error('the finished jobs are being indexed');
      const batches = changes.flatMap((change) => {
        const summary = this.#summary(change.batch);
        return summary === undefined ? [] : [planRewrite(trees, summary.written, summary.blocks, change)];
      });
      const groups = this.#groups.update(batches);
      const removedJobs = batches.reduce((sum, { before, after }) => sum + countJobs(before) - countJobs(after), 0);
      return {
        head: { ...this.head, jobCount: Math.max(0, this.head.jobCount - removedJobs) },
        change: (sink) => {
          for (const batch of batches) batch.change(sink);
          groups.change(sink);
          for (const [name, note] of notes) {
            if (note === undefined) sink.remove(trees.notes, Buffer.from(name));
            else sink.put(trees.notes, Buffer.from(name), toJson(note));
          }
        },
        done: () => {
          groups.done();
          for (const [name, note] of notes) {
            if (note === undefined) this.notes.delete(name);
            else this.notes.set(name, note);
          }
        },
      };
    });
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#lastStep;
    await this.environment.close();
  }

  #hasBlock(key: BlockKey): boolean {
    return this.environment.trees.blocks.doesExist(blockKey(key));
  }

  /** Returns undefined if there is no such batch. A damaged summary throws, and the next `index` builds it again. */
  #summary(batch: BlockKey): Summary | undefined {
    const row = this.environment.trees.writes.getBinary(blockKey(batch));
    if (row === undefined) return undefined;
    if (this.#lastSummary?.row.equals(row) === true) return this.#lastSummary;
    const written = fromJson<Written>(row);
    const blocks = written && blocksOfSummary(written);
    if (written !== undefined && blocks !== undefined) return (this.#lastSummary = { row, written, blocks });
    this.#isGrouped = false;
    throw new Error(`the summary of the finished jobs from slot ${String(batch.slot)} on is damaged`);
  }

  /** Stores the summaries and search terms that were completed, and counts all these batches in their groups. */
  #indexStep(writes: readonly DescribedWrite[]): Step {
    const groups = this.#groups.update(writes.map(({ key, blocks }) => ({ key, before: blocks, after: blocks })));
    const change = (sink: WriteSink): void => {
      for (const { key, completed } of writes) {
        if (completed === undefined) continue;
        this.#putTerms(sink, completed.terms, key);
        sink.put(this.environment.trees.writes, key, toJson(completed.written));
      }
      groups.change(sink);
    };
    return { head: this.head, change, done: groups.done };
  }

  /**
   * Reads the index that maps job ids to stored records. The index is divided into numbered rows, each covering the
   * jobs submitted in one range of log slots. Yields the rows from `highest` down to `lowest`. A row is yielded once
   * for each write transaction that added jobs to it, newest transaction first.
   */
  *#rows(highest: number, lowest: number): Generator<{ row: number; key: Buffer; entries: Buffer }> {
    this.#assertOpen();
    const start = highest === Infinity ? {} : { start: uint64Key(highest + 1) };
    const range = { ...start, end: uint64Key(lowest), reverse: true };
    for (const { key, value } of this.environment.trees.jobs.getRange(range)) {
      const entries = unseal(value);
      if (entries !== undefined) yield { row: readUint64(key, 0) ?? 0, key, entries };
    }
  }

  /** Yields the jobs of one range of slots and of all earlier ranges, newest first. */
  *#jobsFrom(highest: number): Generator<ListedJob> {
    let range = { row: highest, rows: [] as Buffer[] };
    for (const { row, entries } of this.#rows(highest, 0)) {
      if (row !== range.row) {
        yield* jobsOfRow(range.row, range.rows, 'newestFirst');
        range = { row, rows: [] };
      }
      range.rows.push(entries);
    }
    yield* jobsOfRow(range.row, range.rows, 'newestFirst');
  }

  /** Returns the index rows for one range of slots, newest first. */
  #searchableRows(row: number): readonly BatchRow[] {
    this.#assertOpen();
    const rows =
      this.#lastRanges.get(row) ??
      Array.from(this.#rows(row, row), ({ key, entries }) => ({
        batch: readBlockKey(key, 8),
        entries: new SearchableRow(entries),
      }));
    this.#lastRanges.delete(row);
    this.#lastRanges.set(row, rows);
    const [leastRecent = row] = this.#lastRanges.keys();
    if (this.#lastRanges.size > MAX_CACHED_RANGES) this.#lastRanges.delete(leastRecent);
    return rows;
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
      const head = { ...step.head, ...indexed, groupedAt: this.#isGrouped ? stampOf(step.head) : undefined };
      await this.environment.commit((sink) => {
        step.change(sink);
        sink.put(this.environment.trees.head, HEAD_KEY, toJson(head));
      });
      this.head = head;
      this.#lastRanges.clear();
      step.done?.();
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

/** Returns a text that changes when jobs are added or deleted. */
function stampOf(head: Head): string {
  return [head.jobCount, head.throughSlot, wholeThroughSlot(head)].join('/');
}

/** Returns the last log slot up to which the history has no gaps. */
function wholeThroughSlot({ throughSlot, missing }: Head): number {
  return missing === undefined ? throughSlot : Math.max(0, missing.from.slot - 1);
}
