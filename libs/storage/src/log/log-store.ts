import type { AcceptedEntry, Ballot, DurableState, LogWrite, MemberSet, NodeId, Slot } from '@synod/consensus';
import type { FileLoss } from '../file-presence.js';

/**
 * Says which cluster and which node a log directory belongs to. It is written once, when the directory is initialized,
 * and never changes.
 */
export interface LogIdentity {
  /** Version of the on-disk format; see FORMAT.md. */
  readonly formatVersion: number;
  readonly clusterId: string;
  readonly groupId: number;
  readonly nodeId: string;
  /**
   * A unique id of this data directory, generated when the directory is initialized. A node must keep the same storage
   * id for life, because a node with a new directory has forgotten its Paxos promises (invariant I10).
   */
  readonly storageId: string;
  readonly initialMembers: readonly {
    readonly id: string;
    readonly address: string;
    /** The id of the member's data directory. Absent if the group was founded by a version that didn't record it. */
    readonly storageId?: string | undefined;
  }[];
  /** The slot number just before the group's first log entry. Default 0. */
  readonly base?: Slot | undefined;
  /**
   * The ids of the clusters that this cluster replaced through a recovery or restore, newest first. Any coordinator
   * that still runs under one of these ids must stop.
   */
  readonly formerClusterIds?: readonly string[] | undefined;
  /**
   * The cluster's members at the time when this node joined an existing cluster. If present, it is used instead of
   * `initialMembers`.
   */
  readonly joined?: MemberSet | undefined;
  /**
   * True if the cluster required access tokens when this node joined. The node relies on this copy of the setting only
   * until it has received the replicated state.
   */
  readonly needsTokens?: boolean | undefined;
}

/**
 * What a log contains when it is opened, given the checkpoint at `imageSlot`. A slot whose record is damaged is listed
 * in `unknownSlots` or `damagedSlots`. It must never be mistaken for an empty slot (pitfall P14).
 */
export interface RecoveredLog extends DurableState {
  /** The last log slot whose effects the checkpoint includes, as passed to `recover`. 0 if there is no checkpoint. */
  readonly imageSlot: Slot;
  /**
   * The last log slot up to which the caller can rebuild its state: it loads the checkpoint at `imageSlot`, and then
   * replays the chosen entries through this slot. The replay ends before the first damaged or empty slot. Never below
   * `imageSlot`, even if earlier records are damaged. Below `trimmedThroughSlot` only if the checkpoint is missing or
   * older than the start of the log, and then equal to `imageSlot`.
   */
  readonly chosenThroughSlot: Slot;
  /** The highest slot that this node ever accepted or trimmed, or 0. Lower slots may still be empty or damaged. */
  readonly lastSlot: Slot;
  /**
   * The slots above `chosenThroughSlot` whose log records are damaged, in order. This node can't say what it accepted
   * there, so for these slots it doesn't count towards a Paxos phase 1 quorum. Writing an entry to such a slot repairs
   * it.
   */
  readonly unknownSlots: readonly Slot[];
  /**
   * The slots up to `chosenThroughSlot` that are still in the log but whose records are damaged, in order. The
   * checkpoint already includes their effects, so they aren't needed to rebuild the state.
   */
  readonly damagedSlots: readonly Slot[];
  /**
   * The last slot that was removed from the start of the log. A crash just after installing a snapshot can leave empty
   * slots that the checkpoint already includes. In that case, this is the last of those empty slots.
   */
  readonly trimmedThroughSlot: Slot;
  readonly peers: ReadonlyMap<NodeId, string>;
  readonly flushes: number;
  readonly heardFlushes: ReadonlyMap<string, number>;
}

export interface LogStoreStats {
  /** The number of disk commits since the log was opened. */
  readonly flushes: number;
  readonly lastFlushDurationMs: number;
  /**
   * The age of the oldest append that isn't durable yet; 0 if there is none. A high value reveals a hung disk (pitfall
   * P17).
   */
  readonly oldestOutstandingFlushMs: number;
  readonly queuedAppends: number;
  readonly bytesOnDisk: number;
}

/** A file of the log that receives no more entries. */
export interface LogSegment {
  /** The file is deleted when the log is trimmed through this slot. */
  readonly throughSlot: Slot;
  readonly sizeBytes: number;
}

/**
 * The durable log of one Paxos acceptor. Only one instance at a time may have a directory open.
 *
 * Calls of `append` become durable in the order in which they were made, and each call is atomic. Reads see only
 * durable data, not queued writes.
 */
export interface LogStore {
  readonly identity: LogIdentity;
  /**
   * A number that increases each time the directory is opened. It is at least 1, and may skip values. It is on disk
   * before `open` resolves.
   */
  readonly incarnation: number;
  /**
   * How many times the log has been flushed since it was created. This value is never ahead of the count stored on
   * disk, so it survives restarts. If it ever decreases, the node was started from an older copy of its disk.
   */
  readonly flushesEver: number;
  /**
   * Returns the log's contents as of the time it was opened, and how far they can be replayed on top of the caller's
   * checkpoint. `imageSlot` is the last slot that the checkpoint includes, or 0 without a checkpoint. Call this before the
   * first append. It may be called again with a higher slot.
   */
  recover(imageSlot?: Slot): RecoveredLog;
  /**
   * Appends the writes, and resolves after they are flushed. Calls made during a flush share the next flush. If the
   * call rejects, the process is about to be killed, and must send nothing that depends on these writes.
   *
   * A call resolves without waiting if all its writes are `chosenThrough` writes without `isAwaited`. Such writes are
   * only hints, and are stored with the next flush.
   *
   * After a `trimmed` write, the trimmed slots are never read or accepted again. They are deleted gradually in the
   * background, and the deletion resumes after a restart. Trimming slots that are already trimmed has no effect.
   */
  append(writes: readonly LogWrite[]): Promise<void>;
  /**
   * Returns the durable, untrimmed entries from `fromSlot` through `throughSlot`, in order, skipping empty slots. It
   * stops before the commands would exceed `maxBytes`, but returns at least one entry. It also stops just before a
   * damaged slot. If it meets a damaged slot before any entry, it throws `slotUnknown`. So a caller that keeps reading
   * always finds the damage.
   */
  read(fromSlot: Slot, throughSlot: Slot, maxBytes: number): readonly AcceptedEntry[];
  stats(): LogStoreStats;
  /** The files that trimming can delete, oldest first. Only a log in segments has any. */
  filledSegments?(): readonly LogSegment[];
  /** For a log in segments, returns a segment that has been removed, moved, replaced, truncated or overwritten. */
  findLostSegment?(): Promise<FileLoss | undefined>;
  /** Flushes queued appends, then releases the directory. Safe to call more than once. */
  close(): Promise<void>;
}

/** The lowest ballot. A log reports it as its promised ballot until it makes its first Paxos promise. */
export const ZERO_BALLOT: Ballot = { round: 0, priority: 0, nodeId: '' };

/** Whether ballot `a` is lower than `b`. Node ids are compared by UTF-16 code unit, as in the consensus library. */
export function isLowerBallot(a: Ballot, b: Ballot): boolean {
  if (a.round !== b.round) return a.round < b.round;
  if (a.priority !== b.priority) return a.priority < b.priority;
  return a.nodeId < b.nodeId;
}

/**
 * The log records the storage id (the unique id of the data directory) of each peer. This is the most peers that it
 * records.
 */
export const MAX_PEERS = 256;
/** The maximum size of a node id or a storage id. */
export const MAX_ID_BYTES = 255;
