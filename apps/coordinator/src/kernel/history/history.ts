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

/** An external store that copies finished jobs from the history. */
export interface HistoryReader {
  /**
   * Returns the log slot at which the external store continues copying. The jobs that moved to the history in this slot
   * or later still have to be copied. Never rejects.
   */
  neededFromSlot(): Promise<number>;
  /** Called when the history has deleted `jobs` finished jobs that the external store may not have copied yet. */
  missed(jobs: number): void;
}

/**
 * How many extra finished jobs, beyond `maxRecords`, are kept while an external store has not copied them yet. The
 * limit keeps the disk from filling up if that store stays unreachable.
 */
const MAX_HELD_JOBS = 1_000_000;
const READ_AT_ONCE_BYTES = 64 * 1024;
/** How many bytes of job records are decoded before yielding to the event loop. That is a few milliseconds of work. */
const DECODED_AT_ONCE_BYTES = 16 * 1024;
const PRUNE_INTERVAL_MS = 60_000;
/**
 * How long records of finished jobs are collected in memory before they are written in one transaction. They are
 * written sooner if they reach `MAX_GATHERED_BYTES`. Batching keeps these disk flushes rare, so they seldom delay the
 * flushes of the replicated log.
 */
const GATHER_MS = 2_000;
const MAX_GATHERED_BYTES = 2 ** 20;
/**
 * The most bytes of job records that may wait in memory to be written. If a slow disk causes more to pile up, newly
 * finished jobs are left out of the history.
 */
const MAX_WAITING_BYTES = 64 * 2 ** 20;

/**
 * Stores finished jobs on this coordinator's disk after the state machine has removed them from memory. Their records
 * are grouped into blocks by log slot. If a crash loses records before they are written, replaying the replicated log
 * restores them. A failure of this store does not stop the coordinator.
 */
export class History {
  /**
   * An external store that copies finished jobs from this history. Up to `MAX_HELD_JOBS` extra jobs are kept from
   * deletion while they wait to be copied.
   */
  reader: HistoryReader | undefined;
  private cancelPrune: CancelTimer | undefined;
  private cancelGathering: CancelTimer | undefined;
  /** Blocks of finished jobs' records that have not been written to disk yet, oldest first. */
  private readonly waiting: HistoryBlock[] = [];
  private waitingBytes = 0;
  private lastWrite: Promise<void> = Promise.resolve();
  private writesInProgress = 0;
  private throughSlot: number;
  private readonly decoded = new DecodedBlocks(decodeJobRecords);

  constructor(
    private readonly store: HistoryStore,
    private readonly modules: HistoryModules,
  ) {
    this.throughSlot = store.extent.throughSlot;
  }

  /** The range of job records that must still be fetched from other members, or undefined if none are missing. */
  get missing(): MissingBlocks | undefined {
    return this.store.extent.missing;
  }

  /**
   * Adds the finished jobs that the state machine dropped when it applied log slot `slot`. `find` returns these jobs at
   * once, even before they are on disk. A slot that is already stored is ignored, as happens during log replay.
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
    if (this.waitingBytes >= MAX_GATHERED_BYTES && this.writesInProgress === 0) void this.written();
    else this.gather();
  }

  /** Writes all job records that are waiting in memory. Resolves when the write has ended, even if it failed. */
  written(): Promise<void> {
    this.writesInProgress += 1;
    this.lastWrite = this.lastWrite.then(() => this.write());
    return this.lastWrite;
  }

  /** Returns a finished job's record. A job that was retried can have several, and the latest is returned. */
  find(jobId: JobId): JobRecord | undefined {
    const place = parseJobId(jobId);
    if (place === undefined) return undefined;
    for (const block of this.blocksOf(place)) {
      const record = this.recordsOf(block).get(jobId);
      if (record !== undefined) return record;
    }
    return undefined;
  }

  /**
   * Returns a page of matching jobs with ids below `beforeJobId`, newest first. Only a limited number of jobs is
   * examined for each page. So a page may have fewer than `limit` jobs even though more pages follow.
   */
  async list(filter: JobFilter, beforeJobId: JobId | undefined, limit: number): Promise<HistoryPage> {
    await this.written();
    return searchHistory(this.searched(), filter, beforeJobId, limit);
  }

  /** Yields all jobs that match the filter, newest first, in small batches. */
  async *scan(filter: JobFilter): AsyncGenerator<readonly JobRecord[]> {
    await this.written();
    yield* scanHistory(this.searched(), filter);
  }

  /**
   * Yields, in small batches, all finished jobs that were added to the history up to log slot `slot`. A job that was
   * retried and finished again appears twice.
   */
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

  /**
   * Returns the stored blocks of finished jobs from the key `from` up to log slot `throughSlot`, in key order. Stops at
   * about `maxBytes`, but returns at least one block if the range has any.
   */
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
   * Marks the history as missing the jobs that left the replicated state after the last stored log slot, up to `slot`.
   * Call this before installing a snapshot of `slot`. This coordinator will never apply the log entries that the
   * snapshot covers, so it won't get those jobs from the log. Resolves when the mark is on disk.
   */
  async skipTo(slot: number, preferredId: string): Promise<void> {
    await this.written();
    await this.store.write([], ({ throughSlot, missing }) => {
      // If the history is empty, the missing range starts at slot 0 rather than 1. Slot 0 holds the jobs that were
      // migrated from version 0.1.
      const from = missing?.from ?? { slot: throughSlot === 0 ? 0 : throughSlot + 1, part: 0 };
      return { throughSlot: slot, missing: { from, throughSlot: slot, preferredId } };
    });
    this.throughSlot = slot;
  }

  /** Stores job records fetched from another member. `next` is the first block of records that is still missing. */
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

  /**
   * Starts deleting old jobs periodically. Also starts a background task that adds the jobs stored by older Synod
   * versions to the search index.
   */
  start(): void {
    this.index().catch((error: unknown) => {
      this.modules.logger.warn(
        { error },
        'finished jobs could not be indexed: filters scan all of them until the next start',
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

  /**
   * Yields the blocks of records that contain the job, newest first. Blocks that are still in memory have no index, so
   * they are searched one by one. That is fast enough, because callers mostly ask for a job that has just finished.
   */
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
      this.modules.logger.warn({ error, blocks: blocks.length }, 'finished jobs could not be written: retrying');
      this.gather();
    } finally {
      this.writesInProgress -= 1;
    }
  }

  private async prune(): Promise<void> {
    const { store, reader } = this;
    const { limits, clock } = this.modules;
    const finishedBeforeMs = clock.wallMs() - limits.keptForMs;
    // First delete the jobs that are past the age limit, even if the external store (`reader`) has not copied them yet.
    // That store would delete such old jobs too.
    await store.prune({ maxJobs: reader ? Infinity : limits.maxRecords, finishedBeforeMs });
    if (reader === undefined) return;
    await store.prune({ maxJobs: limits.maxRecords, finishedBeforeMs, keptFromSlot: await reader.neededFromSlot() });
    const dropped = await store.prune({ maxJobs: limits.maxRecords + MAX_HELD_JOBS, finishedBeforeMs });
    if (dropped > 0) reader.missed(dropped);
  }
}

/** Whether `jobs`, a flat list of slot and index pairs, contains the given job. */
function holds(jobs: readonly number[], { slot, index }: JobPlace): boolean {
  for (let at = 0; at < jobs.length; at += 2) if (jobs[at] === slot && jobs[at + 1] === index) return true;
  return false;
}
