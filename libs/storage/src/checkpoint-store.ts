import type { Slot } from '@synod/consensus';

/**
 * One record of a checkpoint. A key has 1 to 511 bytes. Keys should be short. Where possible, newer keys should sort
 * after older ones, because LMDB appends faster than it inserts.
 */
export interface CheckpointRecord {
  readonly key: string;
  readonly bytes: Uint8Array;
}

/** A change to one record of the checkpoint. If `bytes` is undefined, the record is deleted. */
export interface CheckpointChange {
  readonly key: string;
  readonly bytes: Uint8Array | undefined;
}

/**
 * Identifies a checkpoint's content: it is the replicated state after log slot `slot` was applied, and `stateHash` is
 * the hash of that state.
 */
export interface CheckpointState {
  readonly slot: Slot;
  readonly stateHash: string;
  /** The number of records in the checkpoint. */
  readonly records: number;
}

/** Why there is no checkpoint. */
export type CheckpointAbsence =
  /** No checkpoint was ever written. */
  | 'new'
  /** The checkpoint's file, or the manifest record that describes its content, is damaged. */
  | 'damaged'
  /** The checkpoint was set aside by `discard`. */
  | 'discarded'
  /** The stored checkpoint was written for another cluster, consensus group or data directory. */
  | 'foreign';

/** Why a checkpoint is discarded: it can't be loaded, or its state differs from that of the other members. */
export type DiscardReason = 'damaged' | 'differing';

/** A checkpoint that an earlier process refused. */
export interface SetAsideCheckpoint {
  readonly path: string;
  readonly state: CheckpointState;
  /** Yields all records. Throws the same errors as {@link CheckpointReading.records}. May be called more than once. */
  records(): AsyncIterable<readonly CheckpointRecord[]>;
}

/**
 * The record changes that bring the checkpoint up to date with the state after log slot `slot`. A batch is written in
 * one transaction, so the checkpoint never holds only part of a slot's changes.
 */
export interface CheckpointBatch {
  readonly slot: Slot;
  readonly stateHash: string;
  readonly changes: readonly CheckpointChange[];
}

export interface CheckpointStoreStats {
  readonly flushes: number;
  readonly bytesOnDisk: number;
}

export interface ReadingOptions {
  /**
   * How long the checkpoint may stay open for reading before `readingTooLong` is thrown. Default 180 s. While a reader
   * is open, LMDB can't reuse old pages, so the file grows with every write.
   */
  readonly maxDurationMs?: number;
}

/** A consistent view of the checkpoint at one moment, unaffected by later writes. */
export interface CheckpointReading {
  readonly state: CheckpointState;
  /**
   * Yields all records in byte order of their keys, in chunks of bounded size. Iterate only once. Throws `imageDamaged`
   * on reaching a record with a wrong checksum. Also throws it at the end if the records don't match the checkpoint's
   * stored summary (its manifest).
   */
  records(): AsyncIterable<readonly CheckpointRecord[]>;
  /** Releases this view of the checkpoint. Safe to call more than once. */
  close(): void;
}

/**
 * Stores the checkpoint: a copy of the replicated state on disk, which is updated in the background. The checkpoint may
 * lag behind the state in memory, but is never ahead of it. After a restart, the missing changes are replayed from the
 * log. The checkpoint has its own LMDB environment, so that a large write to it doesn't delay a log flush.
 */
export interface CheckpointStore {
  /** The durable checkpoint; undefined if there is none. */
  readonly state: CheckpointState | undefined;
  /** The reason why there is no checkpoint. Undefined if there is one. */
  readonly absence: CheckpointAbsence | undefined;
  /** Opens a consistent view of the checkpoint, which the caller must close. Undefined if there is no checkpoint. */
  openReading(options?: ReadingOptions): CheckpointReading | undefined;
  /**
   * Yields all records of the checkpoint, or nothing if there is no checkpoint. Unlike `openReading`, this has no time
   * limit, so use it only at startup, before any write. Throws the same errors as {@link CheckpointReading.records}.
   */
  records(): AsyncIterable<readonly CheckpointRecord[]>;
  /**
   * Writes a batch of changes to the checkpoint, and resolves once it is on disk. No batch may have a lower slot
   * than the previous batch, and batches reach the disk in order. A batch of the same slot stores the same state in
   * another form. A failed flush ends the process. The caller may reuse its buffers once the call returns. If there is
   * no checkpoint yet, the batch becomes the complete content of a new one.
   */
  write(batch: CheckpointBatch): Promise<void>;
  /**
   * Replaces the whole checkpoint with `records`. No `write` may run at the same time.
   *
   * The old checkpoint is kept until the new one is on disk, so both take disk space for a while. Deleting it first
   * would be unsafe: the log may be trimmed, so a crash would then lose this member's state.
   *
   * Rejects with any error that `records` throws, or with `imageDamaged` if the number of records differs from
   * `state.records`. The old checkpoint then stays in place.
   */
  replace(state: CheckpointState, records: AsyncIterable<readonly CheckpointRecord[]>): Promise<void>;
  /**
   * Sets the checkpoint aside, which leaves the store without one. Nothing is erased, because the fault may lie in the
   * program that refused the checkpoint. No `write` or `replace` may run at the same time.
   */
  discard(reason?: DiscardReason): Promise<void>;
  /** The paths of all checkpoints that are set aside, by `discard` or because the store could not open them. */
  setAsidePaths(): readonly string[];
  /**
   * Yields the checkpoints that were set aside before this store was opened, and that may hold a correct state of its
   * owner. Each can be read only until the iteration continues.
   */
  readSetAside(): AsyncIterable<SetAsideCheckpoint>;
  /**
   * Has the owner's set-aside checkpoints deleted as soon as the store holds a checkpoint of `slot` or a later one. If
   * it does already, they are gone when this resolves. A later `discard` cancels the request.
   */
  keepSetAsideUntil(slot: Slot): Promise<void>;
  stats(): CheckpointStoreStats;
  /** Flushes queued batches and closes the store. Safe to call more than once. */
  close(): Promise<void>;
}

export const DEFAULT_READING_MS = 180_000;
