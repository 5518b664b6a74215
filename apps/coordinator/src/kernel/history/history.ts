import { setImmediate as nextTurn } from 'node:timers/promises';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { decodeJobRecords } from '@synod/contracts';
import { mintJobId, parseJobId } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord, JobsView } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { textOfKey } from '@synod/storage';
import type {
  BlockKey,
  BlockRecords,
  HistoryBlock,
  HistoryExtent,
  HistoryLosses,
  HistoryStore,
  JobPlace,
  MissingBlocks,
  SlotRange,
} from '@synod/storage';
import { Component } from '../components/component.js';
import type { CountLoaded } from '../memory/read-memory.js';
import { TimeSlices } from '../time-slices.js';
import { DecodedBlocks } from './decoded-blocks.js';
import { readableRecords, repairAndSelect } from './fetched-blocks.js';
import { describeStoredBlock } from './history-blocks.js';
import { HistoryEditor } from './history-editor.js';
import { MAX_GROUPS } from './history-groups.js';
import { encodeRemovals, hasAssumedHorizon, horizonOf, outdatedJobs } from './history-horizons.js';
import type { HistoryHorizon, HorizonScope } from './history-horizons.js';
import type { HistoryLimits } from './history-limits.js';
import { addLoss, droppedBlocks } from './history-losses.js';
import { HistoryPruner } from './history-pruner.js';
import type { HistoryReader } from './history-pruner.js';
import { scanHistory, searchHistory } from './history-search.js';
import type { HistoryPage, SearchedHistory } from './history-search.js';
import { HistoryWriter, MAX_HOLD_BACK_MS } from './history-writer.js';
import type { Unwritten } from './history-writer.js';
import { holdsAllJobs } from './holds-all-jobs.js';
import { admitGroup } from './retention-rules.js';
import type { RetentionView } from './retention-rules.js';

export { DEFAULT_HISTORY_LIMITS } from './history-limits.js';
export type { HistoryLimits, HistoryReader };

export interface HistoryModules {
  readonly groupId: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly limits: HistoryLimits;
  /** Rejects if the disk can't spare this many bytes for jobs that other members already have. */
  readonly requireRoom?: (bytes: number) => Promise<void>;
}

const FETCHING = 'could not store the finished jobs of other members';
const READ_AT_ONCE_BYTES = 64 * 1024;
const DISCARDED_AT_ONCE_BYTES = 4 * 2 ** 20;
/** How often the queues' retention is applied, and how often all limits are. */
const RETENTION_INTERVAL_MS = 5_000;
const PRUNE_INTERVAL_MS = 60_000;

/**
 * Stores finished jobs on this coordinator's disk after the state machine has removed them from memory. Their records
 * are grouped into blocks by log slot. If a crash loses records before they are written, replaying the replicated log
 * restores them. A failure of this store does not stop the coordinator: jobs that can't be written or read are
 * fetched from other members, and counted as lost if no member has them (ADR 0039).
 */
export class History {
  readonly component: Component;
  /** All loops that read job records share these slices. A loop calls `findOwnJob`, and never `find` itself. */
  readonly timeSlices: TimeSlices;
  /** An external store that copies finished jobs from this history. Pruning waits for it, within a limit. */
  reader: HistoryReader | undefined;
  /** The replicated state, which has the queues' retention and the schedules' kept runs. */
  view: (RetentionView & Partial<Pick<JobsView, 'retiredCounts'>>) | undefined;
  /** The clock that decides which jobs are too old. It reads 0 while the time can't be trusted. */
  agingClock: Pick<Clock, 'wallMs'>;
  /** Picks the deleted jobs, which `find`, `list` and `scan` leave out until they have been removed. */
  isDeleted: (job: JobRecord) => boolean = () => false;
  private cancelPrune: CancelTimer | undefined;
  private isPruning = false;
  /** When all limits were last applied, and how many jobs that left. */
  private lastPrune = { atMs: 0, jobs: 0 };
  private indexing: Promise<void> | undefined;
  private readonly writer: HistoryWriter;
  private readonly editor: HistoryEditor;
  private readonly pruner: HistoryPruner;
  /** The damaged blocks that reads have met, until a fetch has covered them. */
  private readonly damaged = new Map<string, BlockKey>();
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
    const { clock, timers, limits } = modules;
    this.agingClock = clock;
    this.component = new Component('history', modules);
    this.timeSlices = new TimeSlices(clock);
    const writtenStore = {
      get extent() {
        return store.extent;
      },
      write: this.write.bind(this),
    };
    this.writer = new HistoryWriter({ store: writtenStore, component: this.component, clock, timers }, unwritten);
    this.editor = new HistoryEditor({
      store,
      timeSlices: this.timeSlices,
      read: (block) => this.recordsToEdit(block),
      changed: () => (this.decoded = new DecodedBlocks(decodeJobRecords)),
    });
    this.pruner = new HistoryPruner({
      store,
      editor: this.editor,
      limits,
      clock: { monotonicMs: () => clock.monotonicMs(), wallMs: () => this.agingClock.wallMs() },
      view: () => this.view,
      findInHistory: (jobId) => this.find(jobId),
      hasGap: () => this.missing !== undefined,
    });
  }

  /** The range of job records that must still be fetched from other members, or undefined if none are missing. */
  get missing(): MissingBlocks | undefined {
    return this.writer.missing;
  }

  /** The finished jobs that this history lacks for good. They are forgotten when they would have been pruned. */
  get losses(): HistoryLosses | undefined {
    return this.writer.losses;
  }

  /**
   * Says from which time on the history has every job of a queue, of a schedule, or without a scope of the whole
   * cluster. Returns undefined if it has never dropped such a job.
   */
  horizon(scope: HorizonScope = {}): HistoryHorizon | undefined {
    return horizonOf(this.store.notes, scope);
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
    const record = this.findStored(jobId);
    return record === undefined || this.isDeleted(record) ? undefined : record;
  }

  private findStored(jobId: JobId): JobRecord | undefined {
    const latest = this.writer.findUnencoded(jobId);
    if (latest !== undefined) return latest;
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
    return { ...page, records: page.records.filter((record) => this.isListed(record, filter)) };
  }

  /** Yields all jobs that match the filter and have ids below `beforeJobId`, newest first, in small batches. */
  async *scan(filter: JobFilter, beforeJobId?: JobId): AsyncGenerator<readonly JobRecord[]> {
    for await (const jobs of this.scanWithDeleted(filter, beforeJobId))
      yield jobs.filter((job) => this.isListed(job, filter));
  }

  /** A workflow still shows a step that its queue no longer keeps. */
  private isListed(job: JobRecord, { parent, includesRemoved = false }: JobFilter): boolean {
    if (this.isDeleted(job)) return false;
    return includesRemoved || parent !== undefined || !this.view?.keptJobs?.isRemoved(job);
  }

  /** Like `scan`, but includes the deleted jobs that have not been removed yet. */
  async *scanWithDeleted(filter: JobFilter, beforeJobId?: JobId): AsyncGenerator<readonly JobRecord[]> {
    await this.writeWaiting();
    const checkDamage = this.damageCheck();
    yield* scanHistory(this.searched(), filter, beforeJobId);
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
      await nextTurn();
    }
  }

  private searched(): SearchedHistory {
    const { store, timeSlices, modules } = this;
    const idOf = ({ slot, index }: JobPlace): JobId => mintJobId(modules.groupId, slot, index);
    const recordOf = (jobId: JobId, block: BlockKey | undefined): JobRecord | undefined =>
      block === undefined ? this.findStored(jobId) : this.recordsOf(block).get(jobId);
    return { store, timeSlices, idOf, recordOf, timeResetSlot: this.view?.timeResetSlot ?? 0 };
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

  /** Like `skipTo`, but also discards all stored jobs, so that they are fetched too. No fetch may be under way. */
  async startOver(slot: number, preferredId: string): Promise<void> {
    await this.writeWaiting();
    await this.indexed();
    const start = { slot: 0, part: 0 };
    this.writer.markMissing({ from: start, throughSlot: slot, preferredId });
    await this.writeWaiting();
    for (let from = start; ;) {
      const blocks = this.store.blocksFrom(from, slot, DISCARDED_AT_ONCE_BYTES);
      const last = blocks.at(-1);
      if (last === undefined) return;
      await this.editor.removeBlocks(blocks);
      from = { slot: last.slot, part: last.part + 1 };
    }
  }

  /** Stores job records fetched from another member. `next` is the first block of records that is still missing. */
  async fetched(blocks: readonly BlockRecords[], next: BlockKey): Promise<void> {
    if (blocks.length > 0) await this.requireRoomFor(blocks);
    await this.writeWaiting();
    const { runs, unreadable } = await this.editor.exclusive(() => repairAndSelect(this.store, blocks));
    // The cache may hold blocks from before their repair.
    this.decoded = new DecodedBlocks(decodeJobRecords);
    for (const run of runs.slice(0, -1)) await this.write(run, (extent) => extent);
    for (const { slot, error } of unreadable) this.component.fail(error, `lost the finished jobs of slot ${slot}`);
    await this.write(runs.at(-1) ?? [], ({ throughSlot, missing, losses }) => {
      const isFilled = missing === undefined || next.slot > missing.throughSlot;
      for (const { slot } of unreadable) {
        const loss = { fromSlot: slot, throughSlot: slot, jobs: 1, isAbandoned: true };
        losses = addLoss(losses, loss, this.modules.clock.wallMs());
      }
      return { throughSlot, missing: isFilled ? undefined : { ...missing, from: next }, losses };
    });
  }

  private async requireRoomFor(blocks: readonly BlockRecords[]): Promise<void> {
    try {
      await this.modules.requireRoom?.(blocks.reduce((sum, { records }) => sum + records.length, 0));
      this.component.succeed(FETCHING);
    } catch (error) {
      this.component.fail(error, FETCHING);
      throw error;
    }
  }

  /** The damaged blocks that wait for their repair. */
  get damagedBlocks(): readonly BlockKey[] {
    return [...this.damaged.values()];
  }

  /**
   * Call this with damaged blocks after another member has sent all that it has of their slots. Removes those that are
   * still damaged, because that member has already dropped their jobs, or counts them as lost.
   */
  async discardUnrepaired(blocks: readonly BlockKey[]): Promise<void> {
    const unrepaired = blocks.filter((key) => readableRecords(this.store, key).length === 0);
    if (unrepaired.length > 0) {
      await this.indexed();
      await this.editor.removeBlocks(unrepaired);
    }
    for (const key of blocks) this.damaged.delete(textOfKey(key));
  }

  /** Encodes what this history knows about the jobs that it has dropped, for a copy that ends at `throughSlot`. */
  removals(throughSlot: number): Uint8Array {
    return encodeRemovals(this.store.notes, throughSlot);
  }

  /**
   * Takes over the `removals` of the member or the backup that has just supplied blocks. Pass undefined for a backup of
   * version 0.2, which doesn't say what it has dropped.
   */
  async inheritRemovals(removals: Uint8Array | undefined): Promise<void> {
    if (removals === undefined) await this.assumeEarlierPruning();
    else await this.editor.note((notes) => notes.inherit(removals));
    // The last record of a retried job may have come and gone while this member was away.
    const outdated = outdatedJobs(this.store.notes);
    if (outdated.size === 0) return;
    await this.indexed();
    await this.editor.remove(outdated);
  }

  /**
   * Durably removes all records of these jobs that entered the history up to `throughSlot`, from blocks and indexes.
   * Child jobs must be listed too, and unknown ids are ignored. Rejects if the history can't be written, or if a block
   * must be repaired first. While blocks are missing, another member may still send a record of these jobs.
   */
  async remove(jobIds: readonly JobId[], throughSlot = Infinity): Promise<void> {
    await this.writeWaiting();
    await this.indexed();
    const isRemoved = await this.editor.remove(new Map(jobIds.map((jobId) => [jobId, throughSlot])));
    if (!isRemoved) throw incomplete('has found damaged records of finished jobs');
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
      const { from, throughSlot, droppedJobs = 0 } = extent.missing ?? {};
      if (from === undefined || throughSlot === undefined || droppedJobs === 0)
        return { ...extent, missing: undefined };
      const isWholeHistory = from.slot === 0 && throughSlot > 0;
      const jobs = isWholeHistory ? Math.max(droppedJobs, this.estimateAbsentJobs()) : droppedJobs;
      this.component.fail(new Error(`about ${jobs} finished jobs are lost: no other member has their records`));
      const loss = { fromSlot: from.slot, throughSlot, jobs, isAbandoned: true };
      return { ...extent, missing: undefined, losses: addLoss(extent.losses, loss, this.modules.clock.wallMs()) };
    });
  }

  /** Estimates how many jobs a removed history had, from the state's counts of the jobs that have moved there. */
  private estimateAbsentJobs(): number {
    const { succeeded = 0, cancelled = 0 } = this.view?.retiredCounts ?? {};
    return Math.min(succeeded + cancelled - this.store.jobCount, this.modules.limits.maxRecords);
  }

  /**
   * Starts pruning periodically. Also starts a background task that adds the jobs stored by older Synod versions to the
   * indexes.
   */
  start(): void {
    if (this.cancelPrune !== undefined) return;
    this.lastPrune = { atMs: this.modules.clock.monotonicMs(), jobs: 0 };
    this.cancelPrune = this.modules.timers.every(RETENTION_INTERVAL_MS, () => this.pruneIfDue());
    this.indexed()
      .then(() => this.checkAssumption())
      .catch((error: unknown) => this.failUnlessStopped(error, 'could not index the finished jobs'));
  }

  /** Applies all limits once. After `start`, that happens every minute. */
  async prune(): Promise<void> {
    const { store } = this;
    const { limits, clock } = this.modules;
    if (!this.knowsSettings()) return;
    this.lastPrune = { atMs: clock.monotonicMs(), jobs: store.jobCount };
    await this.indexed();
    await this.checkAssumption();
    await this.pruner.applyAllLimits(this.reader);
    this.lastPrune.jobs = store.jobCount;
    if ((store.extent.losses?.lastAtMs ?? Infinity) < this.agingClock.wallMs() - limits.keptForMs)
      await store.write([], (extent) => ({ ...extent, losses: undefined }));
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

  private write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void> {
    return this.store.write(
      blocks.map((block) => this.withAdmittedGroups(block)),
      change,
    );
  }

  private withAdmittedGroups(block: HistoryBlock): HistoryBlock {
    const { store } = this;
    if (store.groups.size < MAX_GROUPS) return block;
    const sources = { store, view: () => this.view };
    return { ...block, shares: block.shares.map((share) => ({ ...share, group: admitGroup(share.group, sources) })) };
  }

  /** Resolves when the store's indexes cover all jobs. No job can be removed before that. */
  private indexed(): Promise<void> {
    if (this.indexing === undefined && !(this.store.isIndexed && this.store.isGrouped))
      this.indexing = this.index().finally(() => (this.indexing = undefined));
    return this.indexing ?? Promise.resolve();
  }

  private async index(): Promise<void> {
    const { store } = this;
    const { logger } = this.modules;
    logger.info({ jobs: store.jobCount }, 'finished jobs of an earlier version are being indexed');
    await this.assumeEarlierPruning();
    await store.index((block) => this.withAdmittedGroups(describeStoredBlock(block)));
    if (!store.isGrouped) throw incomplete('is stopping');
    logger.info({}, 'all finished jobs are indexed');
  }

  /** An older version doesn't note what it drops. So this assumes that it has dropped all that these limits allow. */
  private assumeEarlierPruning(): Promise<void> {
    const { store } = this;
    const { limits, clock } = this.modules;
    return this.editor.note((notes) => {
      notes.assumeDropped({ completeFromMs: Math.max(0, clock.wallMs() - limits.keptForMs), setting: 'historyFor' });
      if (store.jobCount < limits.maxRecords) return;
      const [oldest] = store.blocksFrom({ slot: 0, part: 0 }, Number.MAX_SAFE_INTEGER - 1, 0);
      const times = oldest === undefined ? [] : describeStoredBlock(oldest).shares.map(({ newestMs }) => newestMs);
      notes.droppedFromAll({ completeFromMs: Math.max(0, ...times), setting: 'historyJobs' });
    });
  }

  /** Withdraws the assumption that an older version has dropped jobs, if the state's counts show that it hasn't. */
  private async checkAssumption(): Promise<void> {
    const { store, view, writer } = this;
    if (view === undefined || !hasAssumedHorizon(store.notes)) return;
    if (!store.isGrouped || !this.knowsSettings() || this.missing !== undefined) return;
    const waiting = writer.waiting.flatMap(({ shares }) => shares.map((share) => [share.group, share] as const));
    if (holdsAllJobs([...store.groups, ...waiting], view.retiredCounts))
      await this.editor.note((notes) => notes.withdrawAssumption());
  }

  private async applyRetention(): Promise<void> {
    await this.indexed();
    await this.checkAssumption();
    if ((this.view?.retentions.size ?? 0) > 0) await this.pruner.applyRetention();
  }

  /** Returns undefined if the block is damaged and may yet be repaired. */
  private recordsToEdit(block: BlockKey): readonly JobRecord[] | undefined {
    const { damagedReads } = this;
    const records = [...this.recordsOf(block).values()];
    return this.damagedReads > damagedReads ? undefined : records;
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
  private foundDamage({ slot, part }: BlockKey, error: unknown): void {
    const isCounted = this.losses?.abandoned.some((range) => range.fromSlot <= slot && slot <= range.throughSlot);
    if (isCounted === true) return;
    this.damagedReads += 1;
    this.damaged.set(textOfKey({ slot, part }), { slot, part });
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

  /** False while the state is behind the history, as after the loss of a checkpoint. It may lack settings then. */
  private knowsSettings(): boolean {
    return this.view === undefined || this.view.appliedSlot >= this.store.extent.throughSlot;
  }

  private pruneIfDue(): void {
    if (this.isPruning || !this.knowsSettings()) return;
    const isDue = this.isPruneDue();
    if (!isDue && (this.view?.retentions.size ?? 0) === 0 && !hasAssumedHorizon(this.store.notes)) return;
    this.isPruning = true;
    (isDue ? this.prune() : this.applyRetention())
      .catch((error: unknown) => this.failUnlessStopped(error, 'could not prune old jobs'))
      .finally(() => (this.isPruning = false));
  }

  private isPruneDue(): boolean {
    const { clock, limits } = this.modules;
    const { jobCount } = this.store;
    // A small history can grow to many times its limit within a minute. A reader relies on the full minute, though.
    const hasOutgrown = jobCount > limits.maxRecords && jobCount - this.lastPrune.jobs > limits.maxRecords / 2;
    return (hasOutgrown && this.reader === undefined) || clock.monotonicMs() - this.lastPrune.atMs >= PRUNE_INTERVAL_MS;
  }

  /** Work that is under way fails when the store closes. */
  private failUnlessStopped(error: unknown, what: string): void {
    if (this.cancelPrune !== undefined) this.component.fail(error, what);
  }
}

function wrongChecksum(): Error {
  return new Error('wrong checksum');
}

function incomplete(why: string): Error {
  return apiError('HISTORY_INCOMPLETE', `this coordinator ${why}: ask another coordinator, or try again`);
}

/** Whether `jobs`, a flat list of slot and index pairs, contains the given job. */
function holds(jobs: readonly number[], { slot, index }: JobPlace): boolean {
  for (let at = 0; at < jobs.length; at += 2) if (jobs[at] === slot && jobs[at + 1] === index) return true;
  return false;
}
