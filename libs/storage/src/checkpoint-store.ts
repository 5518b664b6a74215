import type { Slot } from '@synod/consensus';

/**
 * One record of the applied state. A key has 1 to 511 bytes. Keys should be short and, where possible, sort in order of
 * creation, because appending to a tree is cheap.
 */
export interface CheckpointRecord {
  readonly key: string;
  readonly bytes: Uint8Array;
}

/** A record that changed since the last batch. Undefined `bytes` deletes the record. */
export interface CheckpointChange {
  readonly key: string;
  readonly bytes: Uint8Array | undefined;
}

/** Describes a checkpoint: the state right after `slot`, and the hash that a replica computes for that state. */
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
  /** The manifest or the whole file is damaged. */
  | 'damaged'
  /** The checkpoint was dropped by `discard`. */
  | 'discarded'
  /** The checkpoint belongs to another cluster, group or storage id. */
  | 'foreign';

/**
 * All changes from one applied slot to a later one. They are written in one transaction, so a checkpoint always matches
 * a slot.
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
   * at a record with a wrong checksum, or at the end if the records don't match the manifest.
   */
  records(): AsyncIterable<readonly CheckpointRecord[]>;
  /** Ends the reading. Safe to call more than once. */
  close(): void;
}

/**
 * The durable, write-behind checkpoint of the applied state. It has its own LMDB environment, so that a large batch
 * doesn't delay a log flush. It may lag behind the applied slot but is never ahead of it; the rest is replayed from the
 * log.
 */
export interface CheckpointStore {
  /** The durable checkpoint; undefined if there is none. */
  readonly state: CheckpointState | undefined;
  /** Why `state` is undefined. Undefined if there is a checkpoint. */
  readonly absence: CheckpointAbsence | undefined;
  /** Opens a consistent view of the checkpoint, which the caller must close. Undefined if there is no checkpoint. */
  openReading(options?: ReadingOptions): CheckpointReading | undefined;
  /**
   * Yields all records without a time limit, for use at start-up before any write. Yields nothing if there is no
   * checkpoint. Throws like {@link CheckpointReading.records}.
   */
  records(): AsyncIterable<readonly CheckpointRecord[]>;
  /**
   * Writes a batch and resolves after the flush. Slots must increase, and batches become durable in that order. A
   * failed flush is fatal, as in the log. The caller may reuse its buffers once the call returns. If there is no
   * checkpoint, the batch is taken as the complete content of a new one.
   */
  write(batch: CheckpointBatch): Promise<void>;
  /**
   * Replaces the whole checkpoint. The old one stays until the new one is durable, because a member with a trimmed log
   * and no checkpoint has lost its state. Both take disk space in the meantime. No `write` may run concurrently.
   * Rejects with the error that `records` throws, or with `imageDamaged` if their count differs from `state.records`;
   * the old checkpoint is then kept.
   */
  replace(state: CheckpointState, records: AsyncIterable<readonly CheckpointRecord[]>): Promise<void>;
  /** Drops the checkpoint, after its content turned out to be damaged. */
  discard(): Promise<void>;
  stats(): CheckpointStoreStats;
  /** Flushes queued batches and closes the store. Safe to call more than once. */
  close(): Promise<void>;
}

export const DEFAULT_READING_MS = 180_000;
