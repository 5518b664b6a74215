import { crc32 } from 'node:zlib';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { JobRecord, RunRef } from '@synod/jobs';
import type { Component } from '../../../kernel/components/component.js';
import type { FindJob } from '../../../kernel/state/job-lookup.js';
import { ArchiveIndex } from './archive-index.js';
import type { ArchiveSettings } from './archive-options.js';
import { readChunks } from './chunks.js';
import type { Chunks } from './chunks.js';
import { copyLog } from './copy-log.js';
import type { LogSource } from './copy-log.js';
import { LogWriter } from './log-writer.js';
import { emptyManifest, keyOf } from './manifest.js';
import type { LogId, LogPositions, Manifest } from './manifest.js';
import type { ArchiveStores } from './open-log-archive.js';

export interface LogArchiveModules {
  readonly findJob: FindJob;
  /** Whether a run is one of those that its schedule keeps. */
  readonly isKept: (run: RunRef | undefined) => boolean;
  readonly component: Component;
  /** The clock that dates the logs. */
  readonly clock: Pick<Clock, 'wallMs'>;
  /** The clock that decides which logs are too old. */
  readonly agingClock: Pick<Clock, 'wallMs'>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * How a copy has ended. `partial`: the source has no more for now, or the copy was aborted. `busy`: the log is already
 * being copied. `refused`: the archive has no room, or the log was removed meanwhile.
 */
export type CopyOutcome = 'complete' | 'partial' | 'busy' | 'refused' | 'unknownJob';

/** One log may take this share of the archive, and at most `MAX_LOG_BYTES`. */
const MAX_LOG_SHARE = 1 / 4;
const MAX_LOG_BYTES = 2 ** 30;
/** How often the output of a copy in progress is stored. */
export const FLUSH_INTERVAL_MS = 5_000;
const DISK_CHECK_INTERVAL_MS = 1_000;
/** A disk that was short has room again once this much is spare. */
const RECOVERED_BYTES = 64 * 2 ** 20;

/**
 * Keeps the output of attempts, so that it stays available after their workers are gone (ADR 0047). It stays within its
 * limits, and shrinks when the disk gets short.
 *
 * The store is changed by one operation at a time. Node has four threads for files, and the replicated log needs one.
 */
export class LogArchive {
  readonly settings: ArchiveSettings;
  readonly isShared: boolean;
  readonly index: ArchiveIndex;
  /** True from when the archive had to give way until its disk has room again. */
  isDiskShort = false;
  /** How many logs were removed because they were damaged. */
  damagedLogs = 0;
  /** How many logs were removed to make room. */
  evictedLogs = 0;
  private readonly copies = new Map<string, LogId & { readonly refusal: AbortController }>();
  private readonly listeners = new Set<(log: Manifest) => void>();
  private lastTurn: Promise<unknown> = Promise.resolve();
  private isLoaded = false;
  private isStopped = false;
  private cancelDiskCheck: CancelTimer | undefined;

  constructor(
    private readonly stores: ArchiveStores,
    private readonly modules: LogArchiveModules,
  ) {
    this.settings = stores.settings;
    this.isShared = stores.store.isShared;
    this.index = new ArchiveIndex(modules.isKept);
  }

  start(): void {
    if (!this.isShared) void this.checkDisk();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.cancelDiskCheck?.();
    for (const { refusal } of this.copies.values()) refusal.abort();
    await this.lastTurn;
    await Promise.all([this.stores.store.close(), this.stores.old?.close()]);
  }

  /** Resolves when the index lists all stored logs. */
  loaded(): Promise<void> {
    return this.inTurn(() => Promise.resolve());
  }

  /** Calls `listener` whenever a log has grown or was completed. Returns a function that unsubscribes. */
  onWritten(listener: (log: Manifest) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Whether the archive has all of an attempt's output. */
  hasWhole(id: LogId): boolean {
    const log = this.index.get(id);
    return log !== undefined && log.complete && !log.hasGaps;
  }

  /** Yields a log from the given positions. Returns false if the copy is partial or missing. */
  async *read(id: LogId, from: LogPositions, endsOnly = false): Chunks {
    const { store, old } = this.stores;
    const log = await store.manifest(id);
    if (log === undefined) {
      const oldLog = await old?.find(id.jobId, id.attempt);
      return oldLog === undefined ? false : yield* readChunks(oldLog, from, endsOnly);
    }
    const { complete, pieces: ends, lastBytes } = log;
    const piece = (index: number) => this.checkedPiece(log, index);
    return yield* readChunks({ complete, ends, lastBytes, piece }, from, endsOnly);
  }

  /** Starts or continues the copy of a log. If the source fails or `signal` aborts, what has arrived is kept. */
  async copy(id: LogId, source: LogSource, signal: AbortSignal): Promise<CopyOutcome> {
    const key = keyOf(id);
    if (this.copies.has(key)) return 'busy';
    // The copy is registered before its job is looked up, so that a deletion either hides the job or stops the copy.
    const refusal = new AbortController();
    this.copies.set(key, { jobId: id.jobId, attempt: id.attempt, refusal });
    try {
      if (!(await this.inTurn(() => this.makeRoom(0)))) return 'refused';
      const log = (await this.stores.store.manifest(id)) ?? (await this.newLog(id));
      if (log === undefined) return 'unknownJob';
      if (log.complete || (await this.continueLog(log, source, signal, refusal))) return 'complete';
      return refusal.signal.aborted ? 'refused' : 'partial';
    } finally {
      this.copies.delete(key);
    }
  }

  /** Durably removes all logs of these jobs, and stops their copies. */
  async removeJobs(jobIds: readonly string[]): Promise<void> {
    const removed = new Set(jobIds);
    for (const { jobId, refusal } of this.copies.values()) if (removed.has(jobId)) refusal.abort();
    await this.inTurn(async () => {
      await this.removeNow(jobIds.flatMap((jobId) => this.index.ofJob(jobId)));
      await this.stores.old?.remove(jobIds);
    });
  }

  /** Durably removes the logs of a job's cleared attempts, and stops their copies. */
  async removeCleared({ jobId, attempts }: JobRecord): Promise<void> {
    const lastCleared = attempts.findLast(({ outputCleared }) => outputCleared)?.attempt;
    if (lastCleared === undefined) return;
    const isCleared = (id: LogId): boolean => id.jobId === jobId && id.attempt <= lastCleared;
    for (const copy of this.copies.values()) if (isCleared(copy)) copy.refusal.abort();
    await this.inTurn(async () => {
      await this.removeNow(this.index.ofJob(jobId).filter(isCleared));
      await this.stores.old?.remove([jobId]);
    });
  }

  remove(ids: readonly LogId[]): Promise<void> {
    return this.inTurn(() => this.removeNow(ids));
  }

  /** Applies the size limit to what other coordinators and earlier versions have stored, and the age limit to the latter. */
  prune(): Promise<void> {
    return this.inTurn(async () => {
      if (this.isShared) await this.load();
      await this.makeRoom(0);
      await this.stores.old?.prune({
        finishedBeforeMs: Math.max(0, this.modules.agingClock.wallMs() - this.settings.keptForMs),
        maxBlobBytes: Math.max(0, this.settings.maxBytes - this.index.bytes),
      });
    });
  }

  private async newLog(id: LogId): Promise<Manifest | undefined> {
    const job = await this.modules.findJob(id.jobId);
    const isCleared = job?.attempts.some(({ attempt, outputCleared }) => outputCleared && attempt >= id.attempt);
    return job === undefined || isCleared ? undefined : emptyManifest(id, job);
  }

  private async continueLog(
    log: Manifest,
    source: LogSource,
    signal: AbortSignal,
    refusal: AbortController,
  ): Promise<boolean> {
    const { clock, timers } = this.modules;
    const writer = new LogWriter(log, {
      append: (manifest, bytes) => this.inTurn(() => this.append(manifest, bytes, refusal)),
      writtenAtMs: () => source.writtenAtMs ?? clock.wallMs(),
    });
    // A flush that fails stops the copy, whose last flush then rejects with the same error.
    const cancelFlush = timers.every(FLUSH_INTERVAL_MS, () => void writer.flush().catch(() => refusal.abort()));
    try {
      const maxBytes = Math.min(MAX_LOG_BYTES, this.settings.maxBytes * MAX_LOG_SHARE);
      const isComplete = await copyLog(writer, source, maxBytes, AbortSignal.any([signal, refusal.signal]));
      return isComplete && !refusal.signal.aborted;
    } finally {
      cancelFlush();
    }
  }

  private async append(log: Manifest, bytes: Buffer, refusal: AbortController): Promise<void> {
    if (!refusal.signal.aborted && !(await this.makeRoom(bytes.length))) refusal.abort();
    if (refusal.signal.aborted) return;
    try {
      await this.stores.store.append(log, bytes);
    } catch (error) {
      // A file that the index doesn't list would escape the limits and deletions.
      if (this.index.get(log) === undefined) await this.stores.store.remove([log]);
      if ((error as NodeJS.ErrnoException).code === 'ENOSPC') return refusal.abort();
      throw error;
    }
    this.index.set(log);
    for (const listener of this.listeners) listener(log);
  }

  /** Evicts logs until `bytes` more fit into the archive and onto its disk. Returns false if they can't. */
  private async makeRoom(bytes: number): Promise<boolean> {
    const { index, settings } = this;
    const spareBytes = await this.stores.store.spareBytes();
    this.noteDisk(spareBytes - bytes);
    const maxBytes = Math.min(settings.maxBytes, index.bytes + spareBytes);
    const next = () => index.nextToEvict(settings.maxLogs, maxBytes, bytes);
    const evicted: Manifest[] = [];
    for (let log = next(); log !== undefined; log = next()) {
      index.delete(log);
      evicted.push(log);
    }
    this.evictedLogs += evicted.length;
    await this.removeNow(evicted);
    return index.bytes + bytes <= maxBytes;
  }

  private noteDisk(spareBytes: number): void {
    if (spareBytes >= RECOVERED_BYTES) this.isDiskShort = false;
    if (spareBytes >= 0 || this.isDiskShort) return;
    this.isDiskShort = true;
    this.modules.logger.warn({}, 'the disk is getting short: the log archive gives up copies of job output');
  }

  private async checkDisk(): Promise<void> {
    const { component, timers } = this.modules;
    try {
      await this.inTurn(async () => {
        if (!(await this.makeRoom(0))) await this.stores.old?.giveWay();
      });
    } catch (error) {
      component.fail(error, 'could not keep the log archive within its limits');
    }
    if (!this.isStopped) this.cancelDiskCheck = timers.after(DISK_CHECK_INTERVAL_MS, () => void this.checkDisk());
  }

  private async removeNow(ids: readonly LogId[]): Promise<void> {
    if (ids.length === 0) return;
    for (const id of ids) {
      this.copies.get(keyOf(id))?.refusal.abort();
      this.index.delete(id);
    }
    try {
      await this.stores.store.remove(ids);
    } catch (error) {
      // The next operation finds out which of the logs are left.
      this.isLoaded = false;
      throw error;
    }
  }

  private async checkedPiece(log: Manifest, index: number): Promise<Buffer | undefined> {
    const piece = await this.stores.store.piece(log, index);
    if (piece === undefined || crc32(piece) === log.pieces[index]?.crc) return piece;
    this.modules.logger.warn({ jobId: log.jobId, attempt: log.attempt }, 'a damaged copy of job output is removed');
    await this.remove([log]);
    this.damagedLogs += 1;
    return undefined;
  }

  /** Brings the index up to date with the store. */
  private async load(): Promise<void> {
    const stored = await this.stores.store.list();
    const keys = new Set(stored.map(keyOf));
    for (const log of this.index.all()) if (!keys.has(keyOf(log))) this.index.delete(log);
    for (const log of stored.sort((left, right) => left.writtenAtMs - right.writtenAtMs)) {
      if (this.index.get(log)?.writtenAtMs !== log.writtenAtMs) this.index.set(log);
    }
    this.isLoaded = true;
  }

  /** Runs `work` after all earlier work on the store, and with the index loaded. */
  private inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const turn = this.lastTurn.then(async () => {
      if (!this.isLoaded) await this.load();
      return work();
    });
    this.lastTurn = turn.catch(() => undefined);
    return turn;
  }
}
