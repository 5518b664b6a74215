import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { decodeJobRecords } from '@synod/contracts';
import { mintJobId, parseJobId } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord } from '@synod/jobs';
import { unavailable } from '@synod/rpc';
import type {
  BlockKey,
  BlockRecords,
  HistoryBlock,
  HistoryLosses,
  HistoryStore,
  JobPlace,
  MissingBlocks,
  SlotRange,
} from '@synod/storage';
import { Component } from '../components/component.js';
import type { CountLoaded } from '../memory/read-memory.js';
import { DecodedBlocks } from './decoded-blocks.js';
import { repairAndSelect } from './fetched-blocks.js';
import { describeBlock } from './history-blocks.js';
import { addLoss, droppedBlocks } from './history-losses.js';
import { scanHistory, searchHistory } from './history-search.js';
import type { HistoryPage, SearchedHistory } from './history-search.js';
import { HistoryWriter, MAX_HOLD_BACK_MS } from './history-writer.js';
import type { Unwritten } from './history-writer.js';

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
const PRUNE_INTERVAL_MS = 60_000;

/**
 * Stores finished jobs on this coordinator's disk after the state machine has removed them from memory. Their records
 * are grouped into blocks by log slot. If a crash loses records before they are written, replaying the replicated log
 * restores them. A failure of this store does not stop the coordinator: jobs that can't be written or read are
 * fetched from other members, and counted as lost if no member has them (ADR 0039).
 */
export class History {
  readonly component: Component;
  /**
   * An external store that copies finished jobs from this history. Up to `MAX_HELD_JOBS` extra jobs are kept from
   * deletion while they wait to be copied.
   */
  reader: HistoryReader | undefined;
  private cancelPrune: CancelTimer | undefined;
  private readonly writer: HistoryWriter;
  private decoded = new DecodedBlocks(decodeJobRecords);
  /** How often a read has met a damaged block. A read during which this rises has an incomplete result. */
  private damagedReads = 0;
  private readonly missingListeners: (() => void)[] = [];

  /** Without `unwritten`, failing writes hold back the checkpoint for as long as they fail. */
  constructor(
    private readonly store: HistoryStore,
    private readonly modules: HistoryModules,
    unwritten?: Unwritten,
  ) {
    const { clock, timers } = modules;
    this.component = new Component('history', modules);
    this.writer = new HistoryWriter({ store, component: this.component, clock, timers }, unwritten);
  }

  /** The range of job records that must still be fetched from other members, or undefined if none are missing. */
  get missing(): MissingBlocks | undefined {
    return this.writer.missing;
  }

  /** The finished jobs that this history lacks for good. They are forgotten when they would have been pruned. */
  get losses(): HistoryLosses | undefined {
    return this.writer.losses;
  }

  /** False while writes to the disk fail. */
  get isWritable(): boolean {
    return !this.writer.isFailing;
  }

  /** Adds a listener that is called when jobs go missing because they could not be written or read. */
  onMissing(listener: () => void): void {
    this.missingListeners.push(listener);
  }

  /**
   * Adds the finished jobs that the state machine dropped when it applied log slot `slot`. `find` returns these jobs at
   * once, even before they are on disk. A slot that is already stored is ignored, as happens during log replay.
   */
  retired(slot: number, records: readonly JobRecord[]): void {
    if (records.length === 0) return;
    this.writer.add(slot, records);
    if (this.missing?.throughSlot === slot) for (const listener of this.missingListeners) listener();
  }

  /** Writes all job records that are waiting in memory. Resolves when the write has ended, even if it failed. */
  async written(): Promise<void> {
    await this.writer.write();
  }

  /**
   * Resolves when a checkpoint may leave out the jobs that were added so far: they are on disk, or marked there as
   * missing. Rejects during the first minutes of failing writes, so that the log keeps those jobs.
   */
  secured(): Promise<void> {
    return this.writer.secure(MAX_HOLD_BACK_MS);
  }

  /** Returns a finished job's record. A job that was retried can have several, and the latest is returned. */
  find(jobId: JobId): JobRecord | undefined {
    const place = parseJobId(jobId);
    if (place === undefined) return undefined;
    const { damagedReads } = this;
    for (const block of this.blocksOf(place)) {
      const record = this.recordsOf(block).get(jobId);
      // After a damaged block, an older block would give an outdated record.
      if (record !== undefined || this.damagedReads > damagedReads) return record;
    }
    return undefined;
  }

  /**
   * Returns a page of matching jobs with ids below `beforeJobId`, newest first. Only a limited number of jobs is
   * examined for each page. So a page may have fewer than `limit` jobs even though more pages follow.
   */
  async list(
    filter: JobFilter,
    beforeJobId: JobId | undefined,
    limit: number,
    countLoaded?: CountLoaded,
  ): Promise<HistoryPage> {
    await this.writeWaiting();
    const checkDamage = this.damageCheck();
    const page = await searchHistory(this.searched(), filter, beforeJobId, limit, countLoaded);
    checkDamage();
    return page;
  }

  /** Yields all jobs that match the filter, newest first, in small batches. */
  async *scan(filter: JobFilter): AsyncGenerator<readonly JobRecord[]> {
    await this.writeWaiting();
    const checkDamage = this.damageCheck();
    yield* scanHistory(this.searched(), filter);
    checkDamage();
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
      const checkDamage = this.damageCheck();
      const jobs = blocks.flatMap((block) => [...this.recordsOf(block).values()]);
      checkDamage();
      yield jobs;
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
   * about `maxBytes`, but returns at least one block if the range has any. Throws if it meets a damaged block.
   */
  blocksFrom(from: BlockKey, throughSlot: number, maxBytes: number): readonly BlockRecords[] {
    const checkDamage = this.damageCheck();
    const written = this.store.blocksFrom(from, throughSlot, maxBytes, (key) => this.foundDamage(key, wrongChecksum()));
    checkDamage();
    if (written.length > 0) return written;
    const isWanted = ({ slot, part }: BlockKey): boolean =>
      slot <= throughSlot && (slot > from.slot || (slot === from.slot && part >= from.part));
    let bytes = 0;
    return this.writer.waiting
      .filter(isWanted)
      .filter(({ records }, index) => (bytes += records.length) <= maxBytes || index === 0);
  }

  /**
   * Marks the history as missing the jobs that left the replicated state after the last stored log slot, up to `slot`.
   * Call this before installing a snapshot of `slot`. This coordinator will never apply the log entries that the
   * snapshot covers, so it won't get those jobs from the log. Resolves when the mark is on disk.
   */
  async skipTo(slot: number, preferredId: string): Promise<void> {
    // If the history is empty, the missing range starts at slot 0 rather than 1. Slot 0 holds the jobs that were
    // migrated from version 0.1.
    const { throughSlot } = this.writer;
    const from = { slot: throughSlot === 0 ? 0 : throughSlot + 1, part: 0 };
    this.writer.markMissing({ from, throughSlot: slot, preferredId });
    await this.writer.secure(0);
  }

  /** Stores job records fetched from another member. `next` is the first block of records that is still missing. */
  async fetched(blocks: readonly BlockRecords[], next: BlockKey): Promise<void> {
    await this.writeWaiting();
    const { runs, unreadable } = await repairAndSelect(this.store, blocks);
    // The cache may hold blocks from before their repair.
    this.decoded = new DecodedBlocks(decodeJobRecords);
    for (const run of runs.slice(0, -1)) await this.store.write(run, (extent) => extent);
    for (const { slot, error } of unreadable) this.component.fail(error, `lost the finished jobs of slot ${slot}`);
    await this.store.write(runs.at(-1) ?? [], ({ throughSlot, missing, losses }) => {
      const isFilled = missing === undefined || next.slot > missing.throughSlot;
      for (const { slot } of unreadable) {
        const loss = { fromSlot: slot, throughSlot: slot, jobs: 1, isAbandoned: true };
        losses = addLoss(losses, loss, this.modules.clock.wallMs());
      }
      return { throughSlot, missing: isFilled ? undefined : { ...missing, from: next }, losses };
    });
  }

  /** Notes that the member or the backup that supplies the blocks of `range` has itself lost `jobs` jobs. */
  async inheritLosses(range: SlotRange, jobs: number): Promise<void> {
    await this.store.write([], (extent) => {
      // Members usually lose the same jobs, so the counts are not added up.
      const more = jobs - (extent.losses?.jobs ?? 0);
      if (more <= 0) return extent;
      return { ...extent, losses: addLoss(extent.losses, { ...range, jobs: more }, this.modules.clock.wallMs()) };
    });
  }

  /** Counts the missing jobs as lost, because no member has them. The history then answers queries again. */
  async abandonMissing(): Promise<void> {
    await this.writeWaiting();
    await this.store.write([], (extent) => {
      const { from, throughSlot, droppedJobs: jobs = 0 } = extent.missing ?? {};
      if (from === undefined || throughSlot === undefined || jobs === 0) return { ...extent, missing: undefined };
      this.component.fail(new Error(`about ${jobs} finished jobs are lost: no other member has their records`));
      const loss = { fromSlot: from.slot, throughSlot, jobs, isAbandoned: true };
      return { ...extent, missing: undefined, losses: addLoss(extent.losses, loss, this.modules.clock.wallMs()) };
    });
  }

  /**
   * Starts deleting old jobs periodically. Also starts a background task that adds the jobs stored by older Synod
   * versions to the search index.
   */
  start(): void {
    const { component } = this;
    this.index().catch((error: unknown) => {
      component.failUntilRestart(error, 'could not index the finished jobs, so filters scan all of them');
    });
    this.cancelPrune ??= this.modules.timers.every(PRUNE_INTERVAL_MS, () => {
      this.prune().catch((error: unknown) => component.fail(error, 'could not prune old jobs'));
    });
  }

  async stop(): Promise<void> {
    this.cancelPrune?.();
    this.cancelPrune = undefined;
    await this.writer.secure(0).catch((error: unknown) => this.component.fail(error));
    this.writer.stop();
    await this.store.close();
  }

  /**
   * Yields the blocks of records that contain the job, newest first. Blocks that are still in memory have no index, so
   * they are searched one by one. That is fast enough, because callers mostly ask for a job that has just finished.
   */
  private *blocksOf(place: JobPlace): Generator<BlockKey & Partial<HistoryBlock>> {
    const { waiting } = this.writer;
    for (let at = waiting.length - 1; at >= 0; at -= 1) {
      const block = waiting[at] as HistoryBlock;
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
      return this.decoded.get(block, () => block.records ?? this.read(block));
    } catch (error) {
      this.foundDamage(block, error);
      return new Map();
    }
  }

  /** Returns undefined if the block has been pruned, and throws if it is damaged. */
  private read(key: BlockKey): Uint8Array | undefined {
    const records = this.store.records(key);
    if (records === undefined && this.store.has(key)) throw wrongChecksum();
    return records;
  }

  /** Marks a damaged block as missing, so that it is fetched from another member. */
  private foundDamage({ slot }: BlockKey, error: unknown): void {
    const isCounted = this.losses?.abandoned.some((range) => range.fromSlot <= slot && slot <= range.throughSlot);
    if (isCounted === true) return;
    this.damagedReads += 1;
    const { missing } = this;
    if (missing?.droppedJobs !== undefined && missing.from.slot <= slot && slot <= missing.throughSlot) return;
    this.component.fail(error, `the finished jobs of slot ${slot} are damaged`);
    this.writer.markMissing(droppedBlocks({ fromSlot: slot, throughSlot: slot }, 1));
    for (const listener of this.missingListeners) listener();
  }

  /** Returns a function that throws if a read has met a damaged block since this call. */
  private damageCheck(): () => void {
    const before = this.damagedReads;
    return () => {
      if (this.damagedReads > before) throw incomplete('has found damaged records of finished jobs');
    };
  }

  /** Like `written`, but rejects if the write has failed. */
  private async writeWaiting(): Promise<void> {
    if (!(await this.writer.write())) throw incomplete("can't write its records of finished jobs");
  }

  private async prune(): Promise<void> {
    const { store, reader } = this;
    const { limits, clock } = this.modules;
    const finishedBeforeMs = clock.wallMs() - limits.keptForMs;
    // First delete the jobs that are past the age limit, even if the external store (`reader`) has not copied them yet.
    // That store would delete such old jobs too.
    await store.prune({ maxJobs: reader ? Infinity : limits.maxRecords, finishedBeforeMs });
    if ((store.extent.losses?.lastAtMs ?? Infinity) < finishedBeforeMs)
      await store.write([], (extent) => ({ ...extent, losses: undefined }));
    if (reader === undefined) return;
    await store.prune({ maxJobs: limits.maxRecords, finishedBeforeMs, keptFromSlot: await reader.neededFromSlot() });
    const dropped = await store.prune({ maxJobs: limits.maxRecords + MAX_HELD_JOBS, finishedBeforeMs });
    if (dropped > 0) reader.missed(dropped);
  }
}

function wrongChecksum(): Error {
  return new Error('wrong checksum');
}

function incomplete(why: string): Error {
  return unavailable('HISTORY_INCOMPLETE', `this coordinator ${why}: ask another coordinator, or try again`);
}

/** Whether `jobs`, a flat list of slot and index pairs, contains the given job. */
function holds(jobs: readonly number[], { slot, index }: JobPlace): boolean {
  for (let at = 0; at < jobs.length; at += 2) if (jobs[at] === slot && jobs[at + 1] === index) return true;
  return false;
}
