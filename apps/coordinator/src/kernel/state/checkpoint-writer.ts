import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { Slot } from '@synod/consensus';
import type { StateChange } from '@synod/jobs';
import type { CheckpointChange, CheckpointStore } from '@synod/storage';
import { reasonOf } from '../components/component.js';
import type { Component } from '../components/component.js';
import type { Pacer } from '../pacing.js';

export interface CheckpointWriterOptions {
  /**
   * A checkpoint write starts as soon as this many rows (such as jobs) need writing. Rows are stored in pages, so one
   * change makes all rows of its page need writing. A higher value reduces disk traffic, because a job that starts and
   * finishes between two writes usually never has to be written.
   */
  readonly maxChanges: number;
  /** A write also starts when the jobs to write take this many bytes, because a write holds several copies of them. */
  readonly maxBytes: number;
  /**
   * The longest delay between a change of the state and the start of the checkpoint write that saves it. This limits
   * how much of the log must be replayed after a restart.
   */
  readonly maxDelayMs: number;
  /** Replaces `maxDelayMs` while the checkpoint has records in an older form, of which each write converts a few. */
  readonly rewriteDelayMs: number;
  /**
   * How many checkpoint records to encode before pausing for other work. Most records hold up to 32 rows, such as jobs.
   */
  readonly encodeSlice: number;
  /** How many changed rows (such as jobs) to hash before pausing for other work. Each takes about 4 µs. */
  readonly hashSlice: number;
}

export const DEFAULT_CHECKPOINT_WRITER_OPTIONS: CheckpointWriterOptions = {
  maxChanges: 10_000,
  maxBytes: 8 * 2 ** 20,
  maxDelayMs: 10_000,
  rewriteDelayMs: 250,
  encodeSlice: 10,
  hashSlice: 250,
};

/** The part of the state machine that the checkpoint writer reads. */
export interface CheckpointSource {
  readonly appliedSlot: Slot;
  /** An upper bound on the number of changes that `takeChanges` would return now. */
  readonly changedCount: number;
  /** About how many bytes of packed jobs those changes hold. */
  readonly changedBytes: number;
  /**
   * Hashes about `rowCount` changed rows (such as jobs) ahead of time, so that `stateHash` and `takeChanges` later
   * return quickly. Returns true when all changed rows are done.
   */
  prepareChanges(rowCount: number): boolean;
  takeChanges(): readonly StateChange[];
  readonly hasOutdatedRecords: boolean;
  /** Adds a few of the records that are stored in an older form to the next changes. */
  rewriteOutdatedRecords(): void;
  stateHash(): string;
}

export interface CheckpointWriterModules {
  readonly source: () => CheckpointSource;
  readonly store: Pick<CheckpointStore, 'write'>;
  readonly encode: (change: StateChange) => CheckpointChange;
  /**
   * Resolves when it is safe to write a checkpoint at `slot`. Two things must be on disk first:
   * - The history records of finished jobs that the checkpoint no longer contains.
   * - The log's record that all slots up to `slot` are chosen. Without it, a restart would mistake the checkpoint for
   *   an installed snapshot, and trim the log.
   *
   * If it rejects, the checkpoint is postponed.
   */
  readonly prepared: (slot: Slot) => Promise<void>;
  /**
   * False while the disk is full. Checkpoints are then postponed, because a failed write would stop the process
   * (pitfall P15). Also false once an entry has thrown, because the state may be half changed.
   */
  readonly mayWrite: () => boolean;
  /** Called when the checkpoint at `slot` is durable. */
  readonly flushed: (slot: Slot) => void;
  /**
   * Creates a throttle for one checkpoint write. The throttle inserts pauses into the write, to leave CPU time for
   * other work on this host.
   */
  readonly newPacer: () => Pacer;
  /** Called when a write has failed, which leaves the checkpoint on disk in an unknown state. */
  readonly failed: (error: unknown) => void;
  /** Receives the errors that happen before the disk is touched. The old checkpoint then stays, and so does the log. */
  readonly component: Component;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Why no checkpoint can be written at the moment. */
export interface CheckpointSetback {
  readonly cause: string;
  /** About how many bytes of jobs the postponed checkpoints hold. The state's `changedBytes` no longer counts them. */
  readonly postponedBytes: number;
}

const POSTPONED = 'the checkpoint is postponed, so the log is not trimmed';
const SLICE_GROWTH = 0.02;
/** Encoding also pauses after this many bytes, because the record of one large workflow can take megabytes. */
export const ENCODE_SLICE_BYTES = 256 * 1024;

/** The changes that bring the checkpoint up to one slot. */
interface Cut {
  readonly slot: Slot;
  readonly stateHash: string;
  readonly taken: readonly StateChange[];
  readonly changedBytes: number;
  /** How long collecting the changes blocked the event loop. */
  readonly cutMs: number;
}

type Phase = 'idle' | 'writing' | 'paused' | 'stopped';

/**
 * Keeps the checkpoint (the copy of the state on disk) up to date, in the background. Each write stores everything
 * that changed since the previous write. The checkpoint is therefore always an exact copy of the state as of one
 * log entry.
 *
 * Only one write runs at a time. A record that changes many times during a write is stored only once by the next
 * write, so a slow disk doesn't build up a queue.
 */
export class CheckpointWriter {
  private phase: Phase = 'idle';
  private due = false;
  private scheduled = false;
  private cancelDelay: CancelTimer | undefined;
  private currentWrite: Promise<void> = Promise.resolve();
  /** The changes of checkpoints that were postponed, by key. The next checkpoint includes them. */
  private readonly postponed = new Map<string, StateChange>();
  /** True if collecting the changes has failed halfway. Some may be lost, so no later checkpoint would be exact. */
  private hasLostChanges = false;
  private failure: CheckpointSetback | undefined;

  constructor(
    private readonly options: CheckpointWriterOptions,
    private readonly modules: CheckpointWriterModules,
  ) {}

  /** Undefined unless the last write has failed, or the disk is too full for the next. */
  get setback(): CheckpointSetback | undefined {
    return this.failure ?? (this.modules.mayWrite() ? undefined : { cause: 'its disk is full', postponedBytes: 0 });
  }

  /**
   * Schedules a checkpoint write. Called after each applied log entry. The write never starts in the current turn of
   * the event loop, so that replies to clients go out first.
   */
  applied(): void {
    if (this.phase === 'paused' || this.phase === 'stopped' || this.scheduled) return;
    const { changedCount, changedBytes } = this.modules.source();
    const hasMuch = changedCount >= this.options.maxChanges || changedBytes >= this.options.maxBytes;
    // After a postponed checkpoint, wait for the full delay, because the next try will probably fail too.
    if (this.postponed.size === 0 && hasMuch) this.due = true;
    if (!this.due) return this.arm();
    this.scheduled = true;
    setImmediate(() => {
      this.scheduled = false;
      this.startBatch();
    });
  }

  /** Resolves when the checkpoint write in progress, if any, has finished. */
  async written(): Promise<void> {
    await this.currentWrite;
  }

  /**
   * Waits for the checkpoint write in progress, and then writes any remaining changes. Resolves when all changes are on
   * disk.
   */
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

  /** Continues after the checkpoint and the state were both replaced. */
  resume(): void {
    if (this.phase !== 'paused') return;
    this.postponed.clear();
    this.hasLostChanges = false;
    this.failure = undefined;
    this.phase = 'idle';
    this.applied();
  }

  /**
   * Writes the remaining changes and stops. If the writer is paused, nothing is written, because a pause means that the
   * checkpoint is about to be replaced.
   */
  async stop(): Promise<void> {
    if (this.phase === 'stopped') return this.currentWrite;
    const wasPaused = this.phase === 'paused';
    this.phase = 'stopped';
    this.disarm();
    await this.currentWrite;
    if (wasPaused || !this.hasChanges() || !this.modules.mayWrite()) return;
    this.currentWrite = this.write();
    await this.currentWrite;
  }

  private arm(): void {
    if (this.cancelDelay !== undefined) return;
    const { maxDelayMs, rewriteDelayMs } = this.options;
    this.cancelDelay = this.modules.timers.after(this.mayRewrite() ? rewriteDelayMs : maxDelayMs, () => {
      this.cancelDelay = undefined;
      this.due = true;
      if (this.phase === 'idle' && this.mayRewrite()) this.modules.source().rewriteOutdatedRecords();
      this.startBatch();
    });
  }

  /** Outdated records wait while checkpoints can't be written, because their new form would pile up in memory. */
  private mayRewrite(): boolean {
    return this.modules.source().hasOutdatedRecords && this.setback === undefined;
  }

  private disarm(): void {
    this.due = false;
    this.cancelDelay?.();
    this.cancelDelay = undefined;
  }

  private startBatch(): void {
    if (this.phase !== 'idle' || !this.due) return;
    this.disarm();
    if (!this.hasChanges()) return;
    if (!this.modules.mayWrite()) return this.arm();
    this.phase = 'writing';
    this.currentWrite = this.write().then(() => {
      if (this.phase !== 'writing') return;
      this.phase = 'idle';
      // The state may have changed during the write. If so, schedule another checkpoint write.
      if (this.hasChanges() || this.mayRewrite()) this.applied();
    });
  }

  private hasChanges(): boolean {
    return !this.hasLostChanges && (this.postponed.size > 0 || this.modules.source().changedCount > 0);
  }

  private async write(): Promise<void> {
    const { store, flushed, failed, prepared, component } = this.modules;
    const pacer = this.modules.newPacer();
    let cut: Cut;
    try {
      await this.prepare(pacer);
      // Entries were applied during the pauses of `prepare`, so ask again.
      if (!this.modules.mayWrite()) return;
      cut = this.cut();
    } catch (error) {
      this.hasLostChanges = true;
      this.recordFailure(error, 0);
      return component.failUntilRestart(error, 'no checkpoint is written, so the log is not trimmed');
    }
    const { slot, stateHash, taken, changedBytes, cutMs } = cut;
    let changes: CheckpointChange[];
    try {
      [, changes] = await Promise.all([prepared(slot), this.encodeAll(taken, pacer)]);
    } catch (error) {
      for (const change of taken) this.postponed.set(change.key, change);
      this.recordFailure(error, changedBytes);
      return component.fail(error, POSTPONED);
    }
    try {
      await store.write({ slot, stateHash, changes });
    } catch (error) {
      return failed(error);
    }
    this.failure = undefined;
    component.succeed(POSTPONED);
    this.modules.logger.debug({ slot, records: taken.length, cutMs }, 'checkpoint written');
    flushed(slot);
  }

  private recordFailure(error: unknown, changedBytes: number): void {
    const postponedBytes = (this.failure?.postponedBytes ?? 0) + changedBytes;
    this.failure = { cause: reasonOf(error), postponedBytes };
  }

  /** Collects all changes since the last checkpoint that was written. */
  private cut(): Cut {
    const { clock, source } = this.modules;
    const startedMs = clock.monotonicMs();
    const state = source();
    const { appliedSlot: slot, changedBytes } = state;
    const stateHash = state.stateHash();
    const taken = this.withPostponed(state.takeChanges());
    // Another write may have been requested while `prepare` ran. Drop that request, because this write already includes
    // all changes so far.
    this.due = false;
    const cutMs = clock.monotonicMs() - startedMs;
    return { slot, stateHash, taken, changedBytes, cutMs };
  }

  /** Adds the changes of postponed checkpoints, unless `taken` has a newer change of the same record. */
  private withPostponed(taken: readonly StateChange[]): readonly StateChange[] {
    if (this.postponed.size === 0) return taken;
    for (const change of taken) this.postponed.set(change.key, change);
    const all = [...this.postponed.values()];
    this.postponed.clear();
    return all;
  }

  /**
   * Hashes the state's changed rows (such as jobs) in batches, with pauses in between so that the event loop isn't
   * blocked. More rows may change during the pauses. The batches therefore grow over time, so that hashing eventually
   * outpaces the changes and finishes.
   */
  private async prepare(pacer: Pacer): Promise<void> {
    const { source } = this.modules;
    for (let done = 0; ;) {
      const slice = Math.max(this.options.hashSlice, Math.floor(done * SLICE_GROWTH));
      done += slice;
      // Even when only a few rows have changed, call `prepareChanges` before returning. Besides hashing rows, it packs
      // waiting jobs into a form that uses less memory.
      const isFew = source().changedCount <= slice;
      if (source().prepareChanges(slice) || isFew) return;
      await pacer.rest();
    }
  }

  private async encodeAll(taken: readonly StateChange[], pacer: Pacer): Promise<CheckpointChange[]> {
    const { encodeSlice } = this.options;
    const changes: CheckpointChange[] = [];
    let slice = { records: 0, bytes: 0 };
    for (const change of taken) {
      if (slice.records >= encodeSlice || slice.bytes >= ENCODE_SLICE_BYTES) {
        await pacer.rest();
        slice = { records: 0, bytes: 0 };
      }
      const encoded = this.modules.encode(change);
      changes.push(encoded);
      slice.records += 1;
      slice.bytes += encoded.bytes?.length ?? 0;
    }
    return changes;
  }
}
