import type { AcceptedEntry, Ballot, MemberSet, SlotEntry, NodeId, Slot } from './types.js';

/** What every message between replicas carries; a receiver drops what isn't meant for it. */
export interface MessageHeader {
  readonly formatVersion: number;
  readonly clusterId: string;
  readonly groupId: number;
  readonly from: NodeId;
  readonly to: NodeId;
  /**
   * The id that was generated when the sender's data directory was formatted. A node id never changes its storage id
   * (I10).
   */
  readonly storageId: string;
}

/** The status that a member sends with each poll and poll reply. */
export interface MemberReport {
  /** The highest ballot that the sender has durably promised, to itself or to another node. */
  readonly ballot: Ballot;
  /** The ballot of the leader that the sender follows, or its own as leader or candidate; the zero ballot if none. */
  readonly leader: Ballot;
  readonly happy: boolean;
  readonly wallMs: number;
  readonly chosenThroughSlot: Slot;
  /** The highest feature level that the sender's software supports. */
  readonly featureLevel: number;
  /** Why the sender isn't fit to lead; empty if it is fit. */
  readonly unfitReason: string;
  /** The version of the member set that is in force and durable on the sender. */
  readonly membersVersion: number;
  /**
   * How often the sender's log has ever been flushed. Peers remember the count, to detect a disk that was rolled back.
   * Undefined if the sender's version doesn't report it.
   */
  readonly flushes?: number | undefined;
}

/** Ballot leader election: the request that a node sends to its peers once per round. */
export interface PollBody {
  readonly type: 'poll';
  readonly pollRound: number;
  /** Undefined if the sender's version doesn't send its status with polls. */
  readonly report?: MemberReport | undefined;
}

export interface PollReplyBody extends MemberReport {
  readonly type: 'pollReply';
  readonly pollRound: number;
  /**
   * The highest flush count that the polling member has ever reported to the sender. If the polling member's own count
   * is lower, its disk is an older copy.
   */
  readonly heardFlushes?: number | undefined;
}

/**
 * Paxos phase 1a: a candidate asks for a promise covering all slots from `fromSlot`, the first that it doesn't know to
 * be chosen.
 */
export interface PrepareBody {
  readonly type: 'prepare';
  readonly ballot: Ballot;
  readonly fromSlot: Slot;
}

/**
 * Paxos phase 1b: an acceptor's promise, split into `chunkCount` messages. The promise counts once all of them have
 * arrived.
 */
export interface PromisedBody {
  readonly type: 'promised';
  readonly ballot: Ballot;
  readonly chunkIndex: number;
  readonly chunkCount: number;
  /**
   * The acceptor knows that slots up to this one are chosen. The candidate fetches through the highest such slot before
   * it proposes.
   */
  readonly chosenThroughSlot: Slot;
  /** Slots up to this one are no longer in the acceptor's log. */
  readonly trimmedThroughSlot: Slot;
  readonly accepted: readonly AcceptedEntry[];
  /**
   * Slots whose log record is damaged. They must not be mistaken for empty, so this promise doesn't count for them
   * (P14).
   */
  readonly unknownSlots: readonly Slot[];
}

/** Refuses a prepare, accept or confirm message whose ballot is lower than the one that the acceptor has promised. */
export interface NackedBody {
  readonly type: 'nacked';
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** Phase 2a, several slots at a time, each with the ballot of the message. */
export interface AcceptBody {
  readonly type: 'accept';
  readonly ballot: Ballot;
  readonly entries: readonly SlotEntry[];
  readonly chosenThroughSlot: Slot;
}

/** Phase 2b: these slots are flushed at this acceptor with this ballot. */
export interface AcceptedBody {
  readonly type: 'accepted';
  readonly ballot: Ballot;
  readonly slots: readonly Slot[];
}

/**
 * Tells followers up to which slot the log is chosen. Sent only when no `accept` message is going out to carry that.
 */
export interface ChosenBody {
  readonly type: 'chosen';
  readonly ballot: Ballot;
  readonly chosenThroughSlot: Slot;
}

/** Catch-up: asks for chosen entries. */
export interface FetchBody {
  readonly type: 'fetch';
  readonly fromSlot: Slot;
  readonly throughSlot: Slot;
}

export interface FetchedBody {
  readonly type: 'fetched';
  /**
   * The ballot that the responder has promised, which is at least as high as any ballot at which these entries were
   * chosen. The receiver stores the entries with this ballot or a higher one. That way, a pair of slot and ballot never
   * has two different values (I3).
   */
  readonly ballot: Ballot;
  readonly entries: readonly SlotEntry[];
  readonly chosenThroughSlot: Slot;
  readonly trimmedThroughSlot: Slot;
}

/**
 * Before serving reads, the leader asks a peer to confirm that it has promised no higher ballot (the read-index
 * protocol). Each batch of reads gets a new `confirmRound`.
 */
export interface ConfirmBody {
  readonly type: 'confirm';
  readonly ballot: Ballot;
  readonly confirmRound: number;
}

export interface ConfirmedBody {
  readonly type: 'confirmed';
  readonly ballot: Ballot;
  readonly confirmRound: number;
}

/**
 * Tells a node that its node id is known with another storage id (I10). `storageId` is the refused id, so that a node
 * ignores a late rejection that was meant for another disk.
 */
export interface RejectedBody {
  readonly type: 'rejected';
  readonly storageId: string;
}

/**
 * Leadership transfer: the leader of `ballot` asks the receiver, which has all its entries, to become a candidate at
 * once.
 */
export interface HandOverBody {
  readonly type: 'handOver';
  readonly ballot: Ballot;
}

/** The current member set. Sent to members that have an older set, and to non-members. */
export interface MembersBody {
  readonly type: 'members';
  readonly set: MemberSet;
  /**
   * True if a quorum of these members has persisted the log up to the entry that introduced this member set. Removed
   * members are then no longer needed.
   */
  readonly isSettled: boolean;
}

export type MessageBody =
  | PollBody
  | PollReplyBody
  | PrepareBody
  | PromisedBody
  | NackedBody
  | AcceptBody
  | AcceptedBody
  | ChosenBody
  | FetchBody
  | FetchedBody
  | ConfirmBody
  | ConfirmedBody
  | RejectedBody
  | HandOverBody
  | MembersBody;

export interface Message {
  readonly header: MessageHeader;
  readonly body: MessageBody;
}
