import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { Slot } from '@synod/consensus';
import type { StateChange } from '@synod/jobs';
import type { CheckpointChange, CheckpointStore } from '@synod/storage';
import type { Pacer } from '../pacing.js';

export interface CheckpointWriterOptions {
  /**
   * A batch is written as soon as this many rows (entries of the state, such as jobs) need writing. Rows are stored in
   * groups, so a changed row also counts the unchanged rows in its group. A higher value writes less in total, because
   * most jobs that start and finish between two batches are never written.
   */
  readonly maxChanges: number;
  /** A smaller batch is written this long after its first change. This bounds how much a restart replays. */
  readonly maxDelayMs: number;
  /** How many checkpoint records are encoded between two pauses. Most records hold up to 32 entries of the state. */
  readonly encodeSlice: number;
  /** How many changed entries of the state are hashed between two pauses. Each takes about 4 µs. */
  readonly hashSlice: number;
}

export const DEFAULT_CHECKPOINT_WRITER_OPTIONS: CheckpointWriterOptions = {
  maxChanges: 10_000,
  maxDelayMs: 10_000,
  encodeSlice: 10,
  hashSlice: 250,
};

/** The part of the state machine that the checkpoint writer reads. */
export interface CheckpointSource {
  readonly appliedSlot: Slot;
  /** An upper bound on the number of changes that `takeChanges` would return now. */
  readonly changedCount: number;
  /**
   * Hashes and prepares about `rowCount` changed entries of the state in advance, so that `stateHash` and `takeChanges`
   * later return quickly. Returns true when no changed entries are left.
   */
  prepareChanges(rowCount: number): boolean;
  takeChanges(): readonly StateChange[];
  stateHash(): string;
}

export interface CheckpointWriterModules {
  readonly source: () => CheckpointSource;
  readonly store: Pick<CheckpointStore, 'write'>;
  readonly encode: (change: StateChange) => CheckpointChange;
  /**
   * Resolves when the prerequisites of a checkpoint at `slot` are on disk: the history of the jobs that left the state,
   * and the log's mark that the slots through `slot` are chosen. Without that mark, a restart would mistake the
   * checkpoint for an installed snapshot and trim the log.
   */
  readonly prepared: (slot: Slot) => Promise<void>;
  /** False while the disk is full, because a failed write is fatal (P15). The checkpoint then lags behind. */
  readonly mayWrite: () => boolean;
  /** Called when the checkpoint at `slot` is durable. */
  readonly flushed: (slot: Slot) => void;
  /**
   * Creates the pacer for one batch. Its pauses leave CPU time to other work, including other processes on this host.
   */
  readonly newPacer: () => Pacer;
  /** Called when a write has failed, which leaves the checkpoint on disk in an unknown state. */
  readonly failed: (error: unknown) => void;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Counters of the checkpoint writer, for metrics. */
export interface CheckpointWriterStats {
  readonly batches: number;
  readonly records: number;
  readonly lastBatchRecords: number;
  /** The longest time that the event loop was blocked while the hash and changes for a batch were taken. */
  readonly longestCutMs: number;
}

const SLICE_GROWTH = 0.02;

type Phase = 'idle' | 'writing' | 'paused' | 'stopped';

/**
 * Writes changes of the state to the checkpoint in the background. Each batch brings the checkpoint to one applied
 * slot, and only one batch is written at a time. Meanwhile changes accumulate, and anything that changes twice is
 * written once, so a slow disk causes lag but no growing queue.
 */
export class CheckpointWriter {
  private phase: Phase = 'idle';
  private due = false;
  private scheduled = false;
  private cancelDelay: CancelTimer | undefined;
  private currentWrite: Promise<void> = Promise.resolve();
  private batches = 0;
  private records = 0;
  private lastBatchRecords = 0;
  private longestCutMs = 0;

  constructor(
    private readonly options: CheckpointWriterOptions,
    private readonly modules: CheckpointWriterModules,
  ) {}

  get stats(): CheckpointWriterStats {
    const { batches, records, lastBatchRecords, longestCutMs } = this;
    return { batches, records, lastBatchRecords, longestCutMs };
  }

  /**
   * Called after each applied entry. A batch starts only after this turn of the event loop, so that replies go out
   * first.
   */
  applied(): void {
    if (this.phase === 'paused' || this.phase === 'stopped' || this.scheduled) return;
    if (this.modules.source().changedCount >= this.options.maxChanges) this.due = true;
    if (!this.due) return this.arm();
    this.scheduled = true;
    setImmediate(() => {
      this.scheduled = false;
      this.startBatch();
    });
  }

  /** Resolves when the batch in progress, if any, has been written. */
  async written(): Promise<void> {
    await this.currentWrite;
  }

  /** Waits for the batch in progress, and then writes any remaining changes. Resolves when they are on disk. */
  async flush(): Promise<void> {
    await this.currentWrite;
    this.due = true;
    this.startBatch();
    await this.currentWrite;
  }

  /** Starts no more batches until `resume`. Resolves when the batch in progress has finished. */
  async pause(): Promise<void> {
    if (this.phase === 'stopped') return this.currentWrite;
    const { currentWrite } = this;
    this.phase = 'paused';
    this.disarm();
    await currentWrite;
  }

  resume(): void {
    if (this.phase !== 'paused') return;
    this.phase = 'idle';
    this.applied();
  }

  /** Writes a final batch with all applied changes. Skips it while paused, because the state is then being replaced. */
  async stop(): Promise<void> {
    if (this.phase === 'stopped') return this.currentWrite;
    const wasPaused = this.phase === 'paused';
    this.phase = 'stopped';
    this.disarm();
    await this.currentWrite;
    if (wasPaused || this.modules.source().changedCount === 0 || !this.modules.mayWrite()) return;
    this.currentWrite = this.write();
    await this.currentWrite;
  }

  private arm(): void {
    this.cancelDelay ??= this.modules.timers.after(this.options.maxDelayMs, () => {
      this.cancelDelay = undefined;
      this.due = true;
      this.startBatch();
    });
  }

  private disarm(): void {
    this.due = false;
    this.cancelDelay?.();
    this.cancelDelay = undefined;
  }

  private startBatch(): void {
    if (this.phase !== 'idle' || !this.due) return;
    this.disarm();
    if (this.modules.source().changedCount === 0) return;
    if (!this.modules.mayWrite()) return this.arm();
    this.phase = 'writing';
    this.currentWrite = this.write().then(() => {
      if (this.phase !== 'writing') return;
      this.phase = 'idle';
      // Schedule the changes that accumulated during the write.
      if (this.modules.source().changedCount > 0) this.applied();
    });
  }

  private async write(): Promise<void> {
    const { clock, source, store, flushed, failed, prepared } = this.modules;
    const pacer = this.modules.newPacer();
    await this.prepare(pacer);
    const startedMs = clock.monotonicMs();
    const state = source();
    const slot = state.appliedSlot;
    const stateHash = state.stateHash();
    const taken = state.takeChanges();
    // This batch includes any changes that set `due` while it was being prepared.
    this.due = false;
    const cutMs = clock.monotonicMs() - startedMs;
    this.longestCutMs = Math.max(this.longestCutMs, cutMs);
    try {
      const ready = prepared(slot);
      const changes = await this.encodeAll(taken, pacer);
      await ready;
      await store.write({ slot, stateHash, changes });
    } catch (error) {
      return failed(error);
    }
    this.batches += 1;
    this.records += taken.length;
    this.lastBatchRecords = taken.length;
    this.modules.logger.debug({ slot, records: taken.length, cutMs }, 'checkpoint written');
    flushed(slot);
  }

  /**
   * Hashes the changed entries of the state in batches, with a pause after each. It also covers entries that change
   * during the pauses, which are the majority during a burst. The batches grow, so the loop ends however fast the state
   * changes.
   */
  private async prepare(pacer: Pacer): Promise<void> {
    const { source } = this.modules;
    for (let done = 0; ;) {
      const slice = Math.max(this.options.hashSlice, Math.floor(done * SLICE_GROWTH));
      done += slice;
      // Don't skip `prepareChanges` when there are few changes: it also converts waiting jobs to their compact form.
      const isFew = source().changedCount <= slice;
      if (source().prepareChanges(slice) || isFew) return;
      await pacer.rest();
    }
  }

  private async encodeAll(taken: readonly StateChange[], pacer: Pacer): Promise<CheckpointChange[]> {
    const { encodeSlice } = this.options;
    const changes: CheckpointChange[] = [];
    for (let from = 0; from < taken.length; from += encodeSlice) {
      if (from > 0) await pacer.rest();
      for (const change of taken.slice(from, from + encodeSlice)) changes.push(this.modules.encode(change));
    }
    return changes;
  }
}
