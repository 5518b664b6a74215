import type { Slot } from '@synod/consensus';
import type { CheckpointRecord, SnapshotOffer } from '@synod/storage';

// The interfaces below are the parts of `SnapshotDirectory` that are needed to send and receive snapshots. Tests and
// the simulator implement them in memory.

/** A piece of a snapshot. It holds encoded records, and never splits a record. */
export interface SnapshotChunk {
  /** The chunk's position in the snapshot, starting at 0. */
  readonly index: number;
  readonly data: Uint8Array;
  readonly checksum: number;
}

/** A snapshot to send to another member. It is the replicated state as of one log slot, split into chunks. */
export interface OutgoingSnapshot {
  readonly info: SnapshotOffer;
  /** Reads one chunk. Rejects if the chunk is unreadable. */
  chunk(index: number): Promise<SnapshotChunk>;
  /** Releases the snapshot. No chunk may be read afterwards. */
  close(): Promise<void>;
}

/** Provides snapshots for other members. */
export interface SnapshotSource {
  /**
   * Returns a snapshot to send to another member. If the snapshot with the id `resumeId` still exists, returns that
   * one. Otherwise returns a snapshot of a log slot later than `aboveSlot`, or undefined if this node's checkpoint
   * isn't that recent.
   */
  latest(wanted: {
    readonly aboveSlot: Slot;
    readonly resumeId?: string | undefined;
  }): Promise<OutgoingSnapshot | undefined>;
  /** Discards a snapshot that has an unreadable chunk, so that the next request creates a new one. */
  forgetOutgoing(snapshotId: string): Promise<void>;
}

/** A snapshot that is being received from another member. Chunks are written to disk as they arrive. */
export interface IncomingSnapshot {
  /** The index of the first chunk that is still missing. */
  readonly nextChunk: number;
  readonly hasAll: boolean;
  /** Stores the next chunk. Returns false if it is already stored, and rejects if it is damaged. */
  add(index: number, data: Uint8Array, checksum: number): Promise<boolean>;
  /**
   * Verifies the snapshot once all chunks have arrived. If it is damaged, deletes it and rejects with
   * `snapshotDamaged`.
   */
  complete(): Promise<CompleteSnapshot>;
}

/** A snapshot that has been fully received and verified. */
export interface CompleteSnapshot {
  /** Yields all records in key order. May be called more than once. */
  records(): AsyncIterable<readonly CheckpointRecord[]>;
  close(): Promise<void>;
}

/** Stores one incoming snapshot at a time. */
export interface SnapshotInbox {
  /** Starts or resumes receiving the offered snapshot. Deletes any partial download of a different snapshot. */
  receive(offer: SnapshotOffer): Promise<IncomingSnapshot>;
  /** Deletes the incoming snapshot, complete or not. */
  discardIncoming(): Promise<void>;
}
