import type { AcceptedEntry, Ballot, DurableState, LogWrite, MemberSet, NodeId, Slot } from '@synod/consensus';

/** Written once, when a directory is formatted; never changed. */
export interface LogIdentity {
  /** Version of the on-disk format; see FORMAT.md. */
  readonly formatVersion: number;
  readonly clusterId: string;
  readonly groupId: number;
  readonly nodeId: string;
  /** Generated when the directory is formatted. A node id has only ever one storage id (I10). */
  readonly storageId: string;
  readonly initialMembers: readonly {
    readonly id: string;
    readonly address: string;
    /** Absent in a group that was founded before founding members exchanged their storage ids. */
    readonly storageId?: string | undefined;
  }[];
  /** The slot number just before the group's first log entry. Default 0. */
  readonly base?: Slot | undefined;
  /** The clusters that this one replaced through a recovery or restore, newest first. Their old members must stop. */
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
 * The contents of a log at opening, reconciled with a checkpoint at `imageSlot`. A slot with a damaged record is
 * reported as unknown or damaged, never as empty (P14).
 */
export interface RecoveredLog extends DurableState {
  /** The checkpoint slot passed to `recover`; 0 if there is no checkpoint. */
  readonly imageSlot: Slot;
  /**
   * The last slot that is known to be chosen and can be replayed. The caller replays (imageSlot, chosenThroughSlot] on
   * top of the checkpoint. It is at least `imageSlot`, even if records below that are damaged. It is below
   * `trimmedThroughSlot` only if the checkpoint is missing or too old, and then it equals `imageSlot`.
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
   * The last trimmed slot. A crash after installing a snapshot but before trimming the log leaves empty slots that the
   * checkpoint covers. This value is then raised to the highest of those slots.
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
  /** The age of the oldest append that isn't durable yet; 0 if there is none. Reveals a hung disk (P17). */
  readonly oldestOutstandingFlushMs: number;
  readonly queuedAppends: number;
  readonly bytesOnDisk: number;
}

/**
 * The durable log of one acceptor. One instance at a time holds a directory.
 *
 * Ordering: calls of `append` become durable in the order in which they were made; a later call is never durable without the
 * earlier ones. Each call is atomic. Reads see what is durable, not what is queued.
 */
export interface LogStore {
  readonly identity: LogIdentity;
  /**
   * A restart number that increases each time the directory is opened, from 1. It is flushed before `open` resolves.
   */
  readonly incarnation: number;
  /**
   * How many times the log has been flushed since it was created. The count stored on disk is at least this value, so
   * the value decreases only if an older copy of the disk is opened.
   */
  readonly flushesEver: number;
  /**
   * Returns the state that was durable when the log was opened, reconciled with the caller's checkpoint. `imageSlot` is
   * the checkpoint's slot, or 0 if there is no checkpoint. Call it once, before the first append.
   */
  recover(imageSlot?: Slot): RecoveredLog;
  /**
   * Appends the writes, and resolves after they are flushed. Calls made during a flush share the next flush. If the
   * call rejects, the process is about to be killed, and must send nothing that depends on these writes. One exception
   * to waiting: a call that contains only `chosenThrough` writes without `isAwaited` resolves at once. Those writes are
   * just hints, and are stored with the next flush.
   *
   * After a `trimmed` write, the trimmed slots are never read or accepted again. They are deleted in the background in
   * bounded steps, which resume after a restart. A trim below an earlier one has no effect.
   */
  append(writes: readonly LogWrite[]): Promise<void>;
  /**
   * Returns the durable, untrimmed entries in [fromSlot, throughSlot], in order, skipping empty slots. Stops at
   * `maxBytes` of commands, but returns at least one entry. Also stops before a damaged slot. If there is no entry to
   * return before that slot, throws `slotUnknown`, so a caller that keeps reading finds the damage.
   */
  read(fromSlot: Slot, throughSlot: Slot, maxBytes: number): readonly AcceptedEntry[];
  stats(): LogStoreStats;
  /** Flushes queued appends, then releases the directory. Safe to call more than once. */
  close(): Promise<void>;
}

/** The lowest ballot. A log reports it as its promised ballot until it makes its first Paxos promise. */
export const ZERO_BALLOT: Ballot = { round: 0, priority: 0, nodeId: '' };

/** Whether `a` comes before `b` in the total order of ballots. Node ids compare by code unit, as in the core. */
export function isLowerBallot(a: Ballot, b: Ballot): boolean {
  if (a.round !== b.round) return a.round < b.round;
  if (a.priority !== b.priority) return a.priority < b.priority;
  return a.nodeId < b.nodeId;
}

/** The maximum number of peers whose storage ids a log keeps, and the maximum size of a node id or storage id. */
export const MAX_PEERS = 256;
export const MAX_ID_BYTES = 255;
