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
  /** The checkpoint was dropped by `discard`. */
  | 'discarded'
  /** The stored checkpoint was written for another cluster, consensus group or data directory. */
  | 'foreign';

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
  readonly lastFlushDurationMs: number;
  readonly oldestOutstandingFlushMs: number;
  readonly queuedBatches: number;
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
   * Writes a batch of changes to the checkpoint, and resolves once it is on disk. Each batch must have a higher slot
   * than the previous batch, and batches reach the disk in that order. A failed flush ends the process. The caller may
   * reuse its buffers once the call returns. If there is no checkpoint yet, the batch becomes the complete content of a
   * new one.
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
  /** Drops the checkpoint, after its content turned out to be damaged. */
  discard(): Promise<void>;
  stats(): CheckpointStoreStats;
  /** Flushes queued batches and closes the store. Safe to call more than once. */
  close(): Promise<void>;
}

export const DEFAULT_READING_MS = 180_000;
