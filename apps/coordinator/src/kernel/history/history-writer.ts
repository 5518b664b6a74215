import type { CancelTimer, Clock, Timers } from '@synod/base';
import { estimateBytes } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import type { HistoryBlock, HistoryLosses, HistoryStore, MissingBlocks } from '@synod/storage';
import type { Component } from '../components/component.js';
import { encodeRetired } from './encode-retired.js';
import { addLoss, droppedBlocks, joinMissing } from './history-losses.js';
import type { Loss } from './history-losses.js';
import type { UnwrittenFile } from './unwritten-file.js';

export interface HistoryWriterModules {
  readonly store: Pick<HistoryStore, 'extent' | 'write'>;
  readonly component: Component;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** Where the writer notes the jobs that its store could not take, and what an earlier process has noted there. */
export interface Unwritten {
  readonly file: Pick<UnwrittenFile, 'write' | 'remove'>;
  readonly missing?: MissingBlocks | undefined;
  /** The last slot that the file names. Undefined if there is no file. */
  readonly throughSlot?: number;
}

/**
 * How long records of finished jobs are collected in memory before they are written in one transaction. They are
 * written sooner if they reach `MAX_GATHERED_BYTES`. Batching keeps these disk flushes rare, so they seldom delay the
 * flushes of the replicated log.
 */
const GATHER_MS = 2_000;
const MAX_GATHERED_BYTES = 2 ** 20;
/**
 * The most bytes of job records that may wait in memory to be written. If a slow or failing disk causes more to pile
 * up, newly finished jobs are marked as missing, and later fetched from other members.
 */
const MAX_WAITING_BYTES = 64 * 2 ** 20;
/**
 * How long failing writes hold back the checkpoint. Until then, a restart finds the unwritten jobs in the log. The
 * limit keeps the log from filling the disk.
 */
export const MAX_HOLD_BACK_MS = 5 * 60_000;
/**
 * A few small jobs wait before they are encoded. Their callers then get their results sooner, and encoding many jobs in
 * a row takes less time than encoding each by itself.
 */
export const MAX_UNENCODED_JOBS = 64;
const MAX_SMALL_JOB_BYTES = 16 * 1024;
const WRITING = 'could not write finished jobs';

/**
 * Brings finished jobs to the history's store. Each job ends up in one of three places: in a block, in the range of
 * missing blocks that is fetched from other members, or in the count of losses.
 */
export class HistoryWriter {
  /** The latest finished jobs, by slot and oldest first. They come after all of `blocks`. */
  private readonly unencoded: { readonly slot: number; readonly records: readonly JobRecord[] }[] = [];
  private unencodedJobs = 0;
  private readonly blocks: HistoryBlock[] = [];
  private waitingBytes = 0;
  /** The missing blocks and the losses that the store doesn't know of yet. */
  private newlyMissing: MissingBlocks | undefined;
  private newLosses: Loss[] = [];
  private lastSlot: number;
  private cancelGathering: CancelTimer | undefined;
  private lastStep: Promise<unknown> = Promise.resolve();
  private writesInProgress = 0;
  private failingSinceMs: number | undefined;
  /** The last slot that the file of unwritten jobs names. Undefined if there is no such file. */
  private fileThroughSlot: number | undefined;

  constructor(
    private readonly modules: HistoryWriterModules,
    private readonly unwritten?: Unwritten,
  ) {
    this.newlyMissing = unwritten?.missing;
    this.fileThroughSlot = unwritten?.throughSlot;
    this.lastSlot = modules.store.extent.throughSlot;
  }

  /** The last slot whose finished jobs have been passed to this writer, or skipped. */
  get throughSlot(): number {
    return this.lastSlot;
  }

  /** Blocks of finished jobs' records that have not been written to disk yet, oldest first. */
  get waiting(): readonly HistoryBlock[] {
    this.encodeAll();
    return this.blocks;
  }

  get missing(): MissingBlocks | undefined {
    const { missing } = this.modules.store.extent;
    return this.newlyMissing === undefined ? missing : joinMissing(missing, this.newlyMissing);
  }

  get losses(): HistoryLosses | undefined {
    this.encodeAll();
    return this.withLosses(this.modules.store.extent.losses, this.newLosses);
  }

  /** True if the last write has failed. */
  get isFailing(): boolean {
    return this.failingSinceMs !== undefined;
  }

  /** Queues the jobs that the entry at `slot` has retired. A slot that is already stored is ignored. */
  add(slot: number, records: readonly JobRecord[]): void {
    if (records.length === 0 || slot <= this.lastSlot) return;
    const { component } = this.modules;
    this.lastSlot = slot;
    if (this.waitingBytes > MAX_WAITING_BYTES) {
      component.fail(
        new Error('finished jobs pile up faster than they are written: they will be fetched from other members'),
      );
      this.markMissing(droppedBlocks({ fromSlot: slot, throughSlot: slot }, records.length));
      return;
    }
    if (this.unencodedJobs + records.length > MAX_UNENCODED_JOBS) this.encodeAll();
    this.unencoded.push({ slot, records });
    this.unencodedJobs += records.length;
    if (records.length > MAX_UNENCODED_JOBS || !records.every(isSmall)) this.encodeAll();
    const isDue = this.waitingBytes >= MAX_GATHERED_BYTES && this.writesInProgress === 0 && !this.isFailing;
    if (isDue) void this.write();
    else this.gather();
  }

  /** Returns the latest record of a job, if that record has not been encoded yet. */
  findUnencoded(jobId: JobId): JobRecord | undefined {
    for (let at = this.unencoded.length - 1; at >= 0; at -= 1) {
      for (const record of this.unencoded[at]?.records ?? []) if (record.jobId === jobId) return record;
    }
    return undefined;
  }

  /** Marks blocks as missing. `missing` includes them at once, and the store after the next write. */
  markMissing(blocks: MissingBlocks): void {
    this.newlyMissing = joinMissing(this.newlyMissing, blocks);
    this.lastSlot = Math.max(this.lastSlot, blocks.throughSlot);
    this.gather();
  }

  /** Writes all that is waiting. Resolves with false if that has failed; the write is then retried in the background. */
  write(): Promise<boolean> {
    this.writesInProgress += 1;
    return this.enqueue(() => this.writeAll());
  }

  /**
   * Resolves when a restart would either find each job that was added so far, or know that it is missing. While writes
   * fail, this rejects for the first `holdBackMs`.
   */
  async secure(holdBackMs: number): Promise<void> {
    if (await this.write()) return;
    await this.enqueue(async () => {
      const { unwritten, failingSinceMs } = this;
      const blocks = this.allUnwritten();
      if (blocks === undefined || failingSinceMs === undefined) return;
      if (unwritten === undefined || this.modules.clock.monotonicMs() - failingSinceMs < holdBackMs)
        throw new Error('the history has not written all finished jobs');
      this.fileThroughSlot = blocks.throughSlot;
      await unwritten.file.write(blocks);
    });
  }

  /** Ends the retries in the background. */
  stop(): void {
    this.cancelGathering?.();
    this.cancelGathering = undefined;
  }

  private encodeAll(): void {
    if (this.unencoded.length === 0) return;
    this.unencodedJobs = 0;
    for (const { slot, records } of this.unencoded.splice(0)) this.encode(slot, records);
  }

  private encode(slot: number, records: readonly JobRecord[]): void {
    const { blocks, failures } = encodeRetired(slot, records);
    for (const { jobId, error } of failures) this.modules.component.fail(error, `could not record the job ${jobId}`);
    if (failures.length > 0) {
      const jobIds = failures.map(({ jobId }) => jobId);
      this.newLosses.push({ fromSlot: slot, throughSlot: slot, jobs: jobIds.length, jobIds });
    }
    for (const block of blocks) {
      this.blocks.push(block);
      this.waitingBytes += block.records.length;
    }
  }

  private enqueue<Result>(step: () => Promise<Result>): Promise<Result> {
    const result = this.lastStep.then(step);
    this.lastStep = result.catch(() => undefined);
    return result;
  }

  private gather(): void {
    this.cancelGathering ??= this.modules.timers.after(GATHER_MS, () => void this.write());
  }

  private async writeAll(): Promise<boolean> {
    this.stop();
    const { component, clock } = this.modules;
    const { newlyMissing, lastSlot } = this;
    try {
      // The blocks of one transaction must not surround missing blocks, because those are written later.
      if (newlyMissing !== undefined) await this.writeThrough(newlyMissing.from.slot - 1, newlyMissing);
      await this.writeThrough(lastSlot, undefined);
      await this.removeFile();
      this.failingSinceMs = undefined;
      component.succeed(WRITING);
      return true;
    } catch (error) {
      this.failingSinceMs ??= clock.monotonicMs();
      component.fail(error, WRITING);
      this.gather();
      return false;
    } finally {
      this.writesInProgress -= 1;
    }
  }

  /** Writes the blocks and losses up to `slot` in one transaction, which also marks `missing`. */
  private async writeThrough(slot: number, missing: MissingBlocks | undefined): Promise<void> {
    const blocks = this.waiting.filter((block) => block.slot <= slot);
    const losses = this.newLosses.filter((loss) => loss.throughSlot <= slot);
    if (blocks.length === 0 && losses.length === 0 && missing === undefined) return;
    const through = Math.max(blocks.at(-1)?.slot ?? 0, losses.at(-1)?.throughSlot ?? 0, missing?.throughSlot ?? 0);
    await this.modules.store.write(blocks, (extent) => ({
      throughSlot: Math.max(extent.throughSlot, through),
      missing: missing === undefined ? extent.missing : joinMissing(extent.missing, missing),
      losses: this.withLosses(extent.losses, losses),
    }));
    this.blocks.splice(0, blocks.length);
    for (const { records } of blocks) this.waitingBytes -= records.length;
    this.newLosses = this.newLosses.slice(losses.length);
    if (missing !== undefined) this.newlyMissing = remainder(this.newlyMissing, missing);
  }

  /** Removes the file of unwritten jobs, once the store covers all that it names. */
  private async removeFile(): Promise<void> {
    if (this.fileThroughSlot === undefined || this.modules.store.extent.throughSlot < this.fileThroughSlot) return;
    await this.unwritten?.file.remove();
    this.fileThroughSlot = undefined;
  }

  private withLosses(known: HistoryLosses | undefined, losses: readonly Loss[]): HistoryLosses | undefined {
    return losses.reduce<HistoryLosses | undefined>(
      (all, loss) => addLoss(all, loss, this.modules.clock.wallMs()),
      known,
    );
  }

  /** Returns the range of all jobs that exist only in memory, or not even there. */
  private allUnwritten(): MissingBlocks | undefined {
    return [
      ...this.waiting.map(({ slot, jobs }) => droppedBlocks({ fromSlot: slot, throughSlot: slot }, jobs.length / 2)),
      ...this.newLosses.map((loss) => droppedBlocks(loss, loss.jobs)),
    ].reduce<MissingBlocks | undefined>(joinMissing, this.newlyMissing);
  }
}

/** A workflow or an array doesn't count as small, because it can take much more space once it is encoded. */
function isSmall(record: JobRecord): boolean {
  return record.parts === undefined && estimateBytes(record) <= MAX_SMALL_JOB_BYTES;
}

/** Returns what is left to write of `current`, which may have grown while `written` was being written. */
function remainder(current: MissingBlocks | undefined, written: MissingBlocks): MissingBlocks | undefined {
  if (current === undefined || current === written) return undefined;
  if (current.droppedJobs === undefined) return current;
  return { ...current, droppedJobs: current.droppedJobs - (written.droppedJobs ?? 0) };
}
