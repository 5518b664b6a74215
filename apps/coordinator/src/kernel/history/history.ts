import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { decodeJobRecords } from '@synod/contracts';
import { mintJobId, parseJobId } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord } from '@synod/jobs';
import type { BlockKey, BlockRecords, HistoryBlock, HistoryStore, JobPlace, MissingBlocks } from '@synod/storage';
import { DecodedBlocks } from './decoded-blocks.js';
import { describeBlock, toBlocks } from './history-blocks.js';
import { scanHistory, searchHistory } from './history-search.js';
import type { HistoryPage, SearchedHistory } from './history-search.js';

export interface HistoryLimits {
  readonly maxRecords: number;
  readonly keptForMs: number;
}

export const DEFAULT_HISTORY_LIMITS: HistoryLimits = { maxRecords: 1_000_000, keptForMs: 30 * 24 * 3_600_000 };

export interface HistoryModules {
  readonly groupId: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly limits: HistoryLimits;
}

/** A store outside that gets the finished jobs from here. */
export interface HistoryReader {
  /** It lacks nothing before this slot. Never rejects. */
  neededFromSlot(): Promise<number>;
  /** Jobs were dropped that it may lack. */
  missed(jobs: number): void;
}

/** Beyond the limit, for a reader that is away: the disk must not fill up with them. */
const MAX_HELD_JOBS = 1_000_000;
const READ_AT_ONCE_BYTES = 64 * 1024;
/** Some milliseconds of work. */
const DECODED_AT_ONCE_BYTES = 16 * 1024;
const PRUNE_INTERVAL_MS = 60_000;
/** Blocks that come within this time, or up to this size, share a transaction and its flush: the log's wait behind fewer of them. */
const GATHER_MS = 2_000;
const MAX_GATHERED_BYTES = 2 ** 20;
/** What a disk that is too slow may leave in memory; what comes then isn't kept. */
const MAX_WAITING_BYTES = 64 * 2 ** 20;

/**
 * Records of jobs that left the active state, on this coordinator's own disk, in blocks. The log is the truth: what is missing here
 * after a crash comes again when the log is replayed, and a failing store stops nothing.
 */
export class History {
  /** What it lacks is kept for it. */
  reader: HistoryReader | undefined;
  private cancelPrune: CancelTimer | undefined;
  private cancelGathering: CancelTimer | undefined;
  /** Blocks that are not on the disk yet, oldest first. */
  private readonly waiting: HistoryBlock[] = [];
  private waitingBytes = 0;
  private lastWrite: Promise<void> = Promise.resolve();
  private writesUnderWay = 0;
  private throughSlot: number;
  private readonly decoded = new DecodedBlocks(decodeJobRecords);

  constructor(
    private readonly store: HistoryStore,
    private readonly modules: HistoryModules,
  ) {
    this.throughSlot = store.extent.throughSlot;
  }

  /** What other members have and this one lacks. */
  get missing(): MissingBlocks | undefined {
    return this.store.extent.missing;
  }

  /**
   * Keeps the jobs that left the state with the log entry of this slot; they can be found at once. What is here already, as when the
   * log is replayed, is passed over.
   */
  retired(slot: number, records: readonly JobRecord[]): void {
    if (records.length === 0 || slot <= this.throughSlot) return;
    this.throughSlot = slot;
    if (this.waitingBytes > MAX_WAITING_BYTES) {
      this.modules.logger.warn({ slot, records: records.length }, 'the disk is too slow: finished jobs are not kept');
      return;
    }
    for (const block of toBlocks(slot, records)) {
      this.waiting.push(block);
      this.waitingBytes += block.records.length;
    }
    if (this.waitingBytes >= MAX_GATHERED_BYTES && this.writesUnderWay === 0) void this.written();
    else this.gather();
  }

  /** Resolves when what was given until now is on the disk, or failed. */
  written(): Promise<void> {
    this.writesUnderWay += 1;
    this.lastWrite = this.lastWrite.then(() => this.write());
    return this.lastWrite;
  }

  /** The record of the job as it ended last. */
  find(jobId: JobId): JobRecord | undefined {
    const place = parseJobId(jobId);
    if (place === undefined) return undefined;
    for (const block of this.blocksOf(place)) {
      const record = this.recordsOf(block).get(jobId);
      if (record !== undefined) return record;
    }
    return undefined;
  }

  /** Those of the filter, newest first, from below `beforeJobId`. It may be short and not the last: others want their turn. */
  async list(filter: JobFilter, beforeJobId: JobId | undefined, limit: number): Promise<HistoryPage> {
    await this.written();
    return searchHistory(this.searched(), filter, beforeJobId, limit);
  }

  /** All of the filter, newest first, a few at a time. */
  async *scan(filter: JobFilter): AsyncGenerator<readonly JobRecord[]> {
    await this.written();
    yield* scanHistory(this.searched(), filter);
  }

  /** All that left the state up to this slot, a few at a time. A job that ended twice comes twice. */
  async *endedThrough(slot: number): AsyncGenerator<readonly JobRecord[]> {
    for (let from = { slot: 0, part: 0 }; ;) {
      const blocks = this.blocksFrom(from, slot, READ_AT_ONCE_BYTES);
      const last = blocks.at(-1);
      if (last === undefined) return;
      yield blocks.flatMap(({ records }) => decodeJobRecords(records));
      from = { slot: last.slot, part: last.part + 1 };
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  private searched(): SearchedHistory {
    const { store, modules } = this;
    const idOf = ({ slot, index }: JobPlace): JobId => mintJobId(modules.groupId, slot, index);
    const recordOf = (jobId: JobId, block: BlockKey | undefined): JobRecord | undefined =>
      block === undefined ? this.find(jobId) : this.recordsOf(block).get(jobId);
    return { store, idOf, recordOf };
  }

  /** Blocks as bytes in their order, until they have `maxBytes`; one at least when there is any. */
  blocksFrom(from: BlockKey, throughSlot: number, maxBytes: number): readonly BlockRecords[] {
    const written = this.store.blocksFrom(from, throughSlot, maxBytes);
    if (written.length > 0) return written;
    const isWanted = ({ slot, part }: BlockKey): boolean =>
      slot <= throughSlot && (slot > from.slot || (slot === from.slot && part >= from.part));
    let bytes = 0;
    return this.waiting
      .filter(isWanted)
      .filter(({ records }, index) => (bytes += records.length) <= maxBytes || index === 0);
  }

  /**
   * The state is about to be replaced by that of a later slot: blocks of the slots between are missing. Resolves when that is on the
   * disk.
   */
  async skipTo(slot: number, preferredId: string): Promise<void> {
    await this.written();
    await this.store.write([], ({ throughSlot, missing }) => {
      // Who has nothing lacks also what was taken over from an earlier version, which lies at slot 0.
      const from = missing?.from ?? { slot: throughSlot === 0 ? 0 : throughSlot + 1, part: 0 };
      return { throughSlot: slot, missing: { from, throughSlot: slot, preferredId } };
    });
    this.throughSlot = slot;
  }

  /** Keeps blocks that were missing; none is missing any more from below `next`. */
  async fetched(blocks: readonly BlockRecords[], next: BlockKey): Promise<void> {
    const described: HistoryBlock[] = [];
    let bytes = 0;
    for (const block of blocks) {
      described.push(describeBlock(block, decodeJobRecords(block.records)));
      bytes += block.records.length;
      if (bytes < DECODED_AT_ONCE_BYTES) continue;
      bytes = 0;
      await new Promise((resolve) => setImmediate(resolve));
    }
    await this.store.write(described, ({ throughSlot, missing }) => {
      const isFilled = missing === undefined || next.slot > missing.throughSlot;
      return { throughSlot, missing: isFilled ? undefined : { ...missing, from: next } };
    });
  }

  /** Also brings the index up to date, where an earlier version wrote. */
  start(): void {
    this.index().catch((error: unknown) => {
      this.modules.logger.warn(
        { error },
        'finished jobs could not be indexed: filters look at all of them until the next start',
      );
    });
    this.cancelPrune ??= this.modules.timers.every(PRUNE_INTERVAL_MS, () => {
      this.prune().catch((error: unknown) => {
        this.modules.logger.warn({ error }, 'old job records could not be pruned');
      });
    });
  }

  async stop(): Promise<void> {
    this.cancelPrune?.();
    this.cancelPrune = undefined;
    await this.written();
    this.cancelGathering?.();
    await this.store.close();
  }

  /** Newest first; those in memory are searched without an index, as whoever waited for a job asks for one of the last. */
  private *blocksOf(place: JobPlace): Generator<BlockKey & Partial<HistoryBlock>> {
    for (let at = this.waiting.length - 1; at >= 0; at -= 1) {
      const block = this.waiting[at] as HistoryBlock;
      if (holds(block.jobs, place)) yield block;
    }
    yield* this.store.blocksOf(place);
  }

  private async index(): Promise<void> {
    if (this.store.isIndexed) return;
    const { logger } = this.modules;
    logger.info({ jobs: this.store.jobCount }, 'finished jobs of an earlier version are being indexed');
    await this.store.index((block) => describeBlock(block, decodeJobRecords(block.records)));
    if (this.store.isIndexed) logger.info({}, 'all finished jobs are indexed');
  }

  private recordsOf(block: BlockKey & Partial<BlockRecords>): ReadonlyMap<JobId, JobRecord> {
    try {
      return this.decoded.get(block, () => block.records ?? this.store.records(block));
    } catch (error) {
      this.modules.logger.warn({ error, slot: block.slot }, 'records of finished jobs are damaged');
      return new Map();
    }
  }

  private gather(): void {
    this.cancelGathering ??= this.modules.timers.after(GATHER_MS, () => {
      this.cancelGathering = undefined;
      void this.written();
    });
  }

  private async write(): Promise<void> {
    this.cancelGathering?.();
    this.cancelGathering = undefined;
    const blocks = [...this.waiting];
    const through = blocks.at(-1)?.slot ?? 0;
    try {
      if (blocks.length === 0) return;
      await this.store.write(blocks, ({ throughSlot, missing }) => {
        return { throughSlot: Math.max(throughSlot, through), missing };
      });
      this.waiting.splice(0, blocks.length);
      for (const { records } of blocks) this.waitingBytes -= records.length;
    } catch (error) {
      this.modules.logger.warn({ error, blocks: blocks.length }, 'finished jobs could not be kept: tried again');
      this.gather();
    } finally {
      this.writesUnderWay -= 1;
    }
  }

  private async prune(): Promise<void> {
    const { store, reader } = this;
    const { limits, clock } = this.modules;
    const finishedBeforeMs = clock.wallMs() - limits.keptForMs;
    // The reader would drop what is too old, too.
    await store.prune({ maxJobs: reader ? Infinity : limits.maxRecords, finishedBeforeMs });
    if (reader === undefined) return;
    await store.prune({ maxJobs: limits.maxRecords, finishedBeforeMs, keptFromSlot: await reader.neededFromSlot() });
    const dropped = await store.prune({ maxJobs: limits.maxRecords + MAX_HELD_JOBS, finishedBeforeMs });
    if (dropped > 0) reader.missed(dropped);
  }
}

/** Whether the job is among these, of which each is two numbers. */
function holds(jobs: readonly number[], { slot, index }: JobPlace): boolean {
  for (let at = 0; at < jobs.length; at += 2) if (jobs[at] === slot && jobs[at + 1] === index) return true;
  return false;
}
