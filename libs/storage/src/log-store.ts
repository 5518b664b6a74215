import type { AcceptedEntry, Ballot, DurableState, LogWrite, MemberSet, NodeId, Slot } from '@synod/consensus';

/** Written once, when a directory is formatted; never changed. */
export interface LogIdentity {
  /** Version of the on-disk format; see FORMAT.md. */
  readonly formatVersion: number;
  readonly clusterId: string;
  readonly groupId: number;
  readonly nodeId: string;
  /**
   * A unique id of this data directory, generated when it is formatted. A node id must never be used with a second
   * storage id (invariant I10).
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
  /** The member set that this node received when it joined an existing group. Replaces `initialMembers`. */
  readonly joined?: MemberSet | undefined;
  /**
   * Whether the cluster required access tokens when this node joined. Used only until the node has received that
   * setting through replication.
   */
  readonly needsTokens?: boolean | undefined;
}

/**
 * What a log contains when it is opened, given the checkpoint at `imageSlot`. A slot whose record is damaged is listed
 * in `unknownSlots` or `damagedSlots`. It must never be mistaken for an empty slot (pitfall P14).
 */
export interface RecoveredLog extends DurableState {
  /** The checkpoint slot passed to `recover`; 0 if there is no checkpoint. */
  readonly imageSlot: Slot;
  /**
   * The last slot that is known to be chosen and that the caller can restore. The caller loads the checkpoint at
   * `imageSlot`, and then replays the log through this slot. The value is never below `imageSlot`. If the checkpoint is
   * missing or older than the start of the log, nothing can be replayed, and the value equals `imageSlot`.
   */
  readonly chosenThroughSlot: Slot;
  /** The highest slot that this node ever accepted or trimmed, or 0. Lower slots may still be empty or damaged. */
  readonly lastSlot: Slot;
  /**
   * Unreadable slots above `chosenThroughSlot`, in order. For these slots, this node doesn't count towards a Paxos
   * phase 1 quorum. Writing an entry to such a slot repairs it.
   */
  readonly unknownSlots: readonly Slot[];
  /** Unreadable slots in (trimmedThroughSlot, chosenThroughSlot], in order. The checkpoint covers them. */
  readonly damagedSlots: readonly Slot[];
  /**
   * The last slot that was removed from the start of the log. If the process crashed after installing a snapshot but
   * before trimming, the log has empty slots that the checkpoint already covers. Recovery treats everything up to the
   * last such slot as trimmed.
   */
  readonly trimmedThroughSlot: Slot;
  readonly peers: ReadonlyMap<NodeId, string>;
  readonly flushes: number;
  readonly heardFlushes: ReadonlyMap<string, number>;
}

export interface LogStoreStats {
  /** Commits made durable since opening. */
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

/**
 * The durable log of one Paxos acceptor. Only one instance at a time may have a directory open.
 *
 * Calls of `append` become durable in the order in which they were made, and each call is atomic. Reads see only
 * durable data, not queued writes.
 */
export interface LogStore {
  readonly identity: LogIdentity;
  /** Counts how many times the directory has been opened, starting at 1. It is on disk before `open` resolves. */
  readonly incarnation: number;
  /**
   * How many times the log has been flushed since it was created. The count survives restarts. If it ever decreases,
   * the node was started from an older copy of its disk.
   */
  readonly flushesEver: number;
  /**
   * Returns the state that was durable when the log was opened, reconciled with the caller's checkpoint. `imageSlot` is
   * the checkpoint's slot, or 0 if there is no checkpoint. Call it once, before the first append.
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
   * stops once the commands total `maxBytes`, but returns at least one entry. It also stops just before a damaged slot.
   * If it meets a damaged slot before any entry, it throws `slotUnknown`.
   */
  read(fromSlot: Slot, throughSlot: Slot, maxBytes: number): readonly AcceptedEntry[];
  stats(): LogStoreStats;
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

/** The maximum number of peers whose storage ids a log keeps. */
export const MAX_PEERS = 256;
/** The maximum size of a node id or a storage id. */
export const MAX_ID_BYTES = 255;
