import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { Slot } from '@synod/consensus';
import type { StateChange } from '@synod/jobs';
import type { CheckpointChange, CheckpointStore } from '@synod/storage';
import type { Pacer } from '../pacing.js';

export interface CheckpointWriterOptions {
  /**
   * A checkpoint write starts as soon as this many rows (such as jobs) need writing. Rows are stored in pages, and
   * every row of a changed page counts. A higher value reduces disk traffic, because most jobs that both start and
   * finish between two writes never reach the checkpoint.
   */
  readonly maxChanges: number;
  /**
   * The longest that a change waits for a checkpoint write to start, if `maxChanges` isn't reached first. This bounds
   * how much of the log a restart must replay.
   */
  readonly maxDelayMs: number;
  /**
   * How many checkpoint records to encode before pausing for other work. Most records hold up to 32 rows, such as jobs.
   */
  readonly encodeSlice: number;
  /** How many changed rows (such as jobs) to hash before pausing for other work. Each takes about 4 µs. */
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
   * Hashes about `rowCount` changed rows (such as jobs) ahead of time, so that `stateHash` and `takeChanges` later
   * return quickly. Returns true when all changed rows are done.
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
   * Resolves when it is safe to write a checkpoint at `slot`. Two things must be on disk first:
   * - The history records of finished jobs that the checkpoint no longer contains.
   * - The log's record that all slots up to `slot` are chosen. Without it, a restart would discard those log entries.
   */
  readonly prepared: (slot: Slot) => Promise<void>;
  /**
   * False while the disk is full. Checkpoints are then postponed, because a failed write would stop the process
   * (pitfall P15).
   */
  readonly mayWrite: () => boolean;
  /** Called when the checkpoint at `slot` is durable. */
  readonly flushed: (slot: Slot) => void;
  /**
   * Creates the throttle for one checkpoint write. It inserts pauses, which leave CPU time for other work on this host.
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
  /** The longest time for which collecting the state's hash and changes for a checkpoint has blocked the event loop. */
  readonly longestCutMs: number;
}

const SLICE_GROWTH = 0.02;

type Phase = 'idle' | 'writing' | 'paused' | 'stopped';

/**
 * Keeps the checkpoint on disk up to date, in the background. Each write (a batch) stores everything that changed since
 * the previous write, so the checkpoint always equals the state after some log entry. Only one write runs at a time. A
 * record that changes repeatedly in the meantime is written only once, so a slow disk doesn't build up a queue.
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
   * Schedules a checkpoint write. Called after each applied log entry. The write never starts in the current turn of
   * the event loop, so that replies to clients go out first.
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

  /** Starts no more checkpoint writes until `resume`. Resolves when the write in progress has finished. */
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

  /**
   * Writes the remaining changes and stops. A paused writer skips that write, because the checkpoint is being replaced.
   */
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
    // This write includes all changes so far, so clear any request for another write that came in during `prepare`.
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
   * Hashes the state's changed rows a slice at a time, pausing in between so that the event loop isn't blocked. More
   * rows may change during the pauses. The slices therefore keep growing, which guarantees that the loop catches up and
   * ends.
   */
  private async prepare(pacer: Pacer): Promise<void> {
    const { source } = this.modules;
    for (let done = 0; ;) {
      const slice = Math.max(this.options.hashSlice, Math.floor(done * SLICE_GROWTH));
      done += slice;
      // Call `prepareChanges` even if there are few changes, because it also compacts waiting jobs to save memory.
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
