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
  /** The slot from which the group counts; its first entry is in the next slot. Default 0. */
  readonly base?: Slot | undefined;
  /** The clusters that this one replaced through a recovery or restore, newest first. Their old members must stop. */
  readonly formerClusterIds?: readonly string[] | undefined;
  /** The member set that this node received when it joined an existing group. Replaces `initialMembers`. */
  readonly joined?: MemberSet | undefined;
  /**
   * Whether callers needed tokens when this node entered the group. Used only until the replicated state has the
   * setting.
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
   * At least `imageSlot`, even if records below it are damaged. It extends as far as the log knows slots to be chosen
   * and can read them, and the host replays (imageSlot, chosenThroughSlot]. It is below `trimmedThroughSlot` only if
   * the checkpoint is missing or too old, and then it equals `imageSlot`.
   */
  readonly chosenThroughSlot: Slot;
  /** Highest slot that was ever accepted or trimmed here; 0 when none. Slots up to it are trimmed, held, holes, or unknown. */
  readonly lastSlot: Slot;
  /**
   * Unreadable slots above `chosenThroughSlot`, in order. The acceptor isn't counted for them in phase 1. Appending to
   * such a slot repairs it.
   */
  readonly unknownSlots: readonly Slot[];
  /** Unreadable slots in (trimmedThroughSlot, chosenThroughSlot], in order. The checkpoint covers them. */
  readonly damagedSlots: readonly Slot[];
  /**
   * The trim point. It is raised to the highest hole that the checkpoint covers, which is left by a crash between a
   * snapshot install and its trim.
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
  /** Counts the openings of this directory, from 1. Raised and flushed before `open` resolves. */
  readonly incarnation: number;
  /**
   * The log's lifetime flush count; the count on disk is at least this. It decreases only if an older copy of the disk
   * is opened.
   */
  readonly flushesEver: number;
  /**
   * Returns the state that was durable at opening, reconciled with the host's checkpoint at `imageSlot` (0 if there is
   * none). Call it once, before the first append.
   */
  recover(imageSlot?: Slot): RecoveredLog;
  /**
   * Resolves after the flush. Calls made during a flush share the next one. A rejection means that the process is about
   * to be killed, and must send nothing that depends on these writes. A call with only `chosenThrough` hints (without
   * `isAwaited`) resolves at once, and the hints are written with the next flush.
   *
   * After a `trimmed` write, the trimmed slots are never read or accepted again. They are deleted in the background in
   * bounded steps, which resume after a restart. A trim below an earlier one has no effect.
   */
  append(writes: readonly LogWrite[]): Promise<void>;
  /**
   * Returns the durable, untrimmed entries in [fromSlot, throughSlot], in order and without holes. Stops at `maxBytes`
   * of commands, but returns at least one entry. Stops before a damaged slot, and throws `slotUnknown` if no entry
   * precedes that slot, so a caller that keeps reading finds the damage.
   */
  read(fromSlot: Slot, throughSlot: Slot, maxBytes: number): readonly AcceptedEntry[];
  stats(): LogStoreStats;
  /** Flushes queued appends, then releases the directory. Safe to call more than once. */
  close(): Promise<void>;
}

/** The promise of a log that has never promised. */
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
