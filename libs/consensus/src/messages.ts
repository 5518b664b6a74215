import type { AcceptedEntry, Ballot, MemberSet, SlotEntry, NodeId, Slot } from './types.js';

/**
 * The fields that every message between replicas carries. The receiver uses them to drop messages that are not meant
 * for it.
 */
export interface MessageHeader {
  readonly formatVersion: number;
  readonly clusterId: string;
  readonly groupId: number;
  readonly from: NodeId;
  readonly to: NodeId;
  /**
   * The random id of the sender's data directory, generated when the directory was formatted. A node id must always
   * appear with the same storage id (invariant I10), so a different storage id reveals a lost disk.
   */
  readonly storageId: string;
}

/** The status that a member includes in each leader election message (a poll, or the reply to one). */
export interface MemberReport {
  /** The highest ballot that the sender has durably promised, to itself or to another node. */
  readonly ballot: Ballot;
  /**
   * The ballot of the leader that the sender follows. If the sender is itself leader or candidate, this is its own
   * ballot. If it knows no leader, this is the zero ballot.
   */
  readonly leader: Ballot;
  readonly happy: boolean;
  readonly wallMs: number;
  readonly chosenThroughSlot: Slot;
  /** The highest feature level (version of the log's command set) that the sender's software supports. */
  readonly featureLevel: number;
  /** Why the sender is too unhealthy to be leader, for example a slow disk. Empty if the sender is healthy. */
  readonly unfitReason: string;
  /**
   * The version of the membership list that the sender uses to count votes. A newer version is reported only once it is
   * on the sender's disk.
   */
  readonly membersVersion: number;
  /**
   * The total number of times that the sender has flushed its log. Peers remember this count: if it ever falls, the
   * sender's disk was replaced by an older copy. Undefined if the sender's version doesn't report it.
   */
  readonly flushes?: number | undefined;
  /** The sender's `HostHealth.lagMs`. Undefined or 0 if the sender's version doesn't report it. */
  readonly lagMs?: number | undefined;
}

/**
 * The request that a node sends to its peers once per round of the leader election (the Ballot Leader Election
 * algorithm).
 */
export interface PollBody {
  readonly type: 'poll';
  readonly pollRound: number;
  /**
   * The sender's status. Undefined if the sender runs an older Synod version, which doesn't include a status in this
   * request.
   */
  readonly report?: MemberReport | undefined;
}

export interface PollReplyBody extends MemberReport {
  readonly type: 'pollReply';
  readonly pollRound: number;
  /**
   * The highest count of log flushes that the recipient of this reply has ever reported to the sender. If the
   * recipient's log had a lower count at startup, its disk has been replaced by an older copy.
   */
  readonly heardFlushes?: number | undefined;
}

/**
 * Paxos phase 1a: a candidate asks for a promise that covers `fromSlot` and all later slots. `fromSlot` is the first
 * slot that the candidate doesn't know to be chosen.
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
   * The acceptor knows that all slots up to this one are chosen. The candidate takes the highest such slot among all
   * promises. It fetches the chosen entries up to that slot before it proposes anything.
   */
  readonly chosenThroughSlot: Slot;
  /** Slots up to this one are no longer in the acceptor's log. */
  readonly trimmedThroughSlot: Slot;
  readonly accepted: readonly AcceptedEntry[];
  /**
   * The slots whose record in the acceptor's log is damaged. The acceptor may have accepted a value there, so the
   * candidate must not treat them as empty (pitfall P14). For these slots, this promise doesn't count towards the
   * quorum.
   */
  readonly unknownSlots: readonly Slot[];
}

/** Refuses a prepare, accept or confirm message whose ballot is lower than the one that the acceptor has promised. */
export interface NackedBody {
  readonly type: 'nacked';
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** Paxos phase 2a: the leader asks an acceptor to accept entries for several slots, all at the message's ballot. */
export interface AcceptBody {
  readonly type: 'accept';
  readonly ballot: Ballot;
  readonly entries: readonly SlotEntry[];
  readonly chosenThroughSlot: Slot;
}

/**
 * Paxos phase 2b: an acceptor reports that it has accepted these slots at this ballot, and has flushed them to disk.
 */
export interface AcceptedBody {
  readonly type: 'accepted';
  readonly ballot: Ballot;
  readonly slots: readonly Slot[];
}

/**
 * Tells followers up to which slot the log is chosen. `accept` messages carry the same information, so this message is
 * sent only when there is no `accept` to send.
 */
export interface ChosenBody {
  readonly type: 'chosen';
  readonly ballot: Ballot;
  readonly chosenThroughSlot: Slot;
}

/** A lagging node's request for the chosen entries that it lacks. */
export interface FetchBody {
  readonly type: 'fetch';
  readonly fromSlot: Slot;
  readonly throughSlot: Slot;
}

export interface FetchedBody {
  readonly type: 'fetched';
  /**
   * The ballot that the sender has promised, which is at least as high as the ballots at which these entries were
   * chosen. The receiver must store the entries under this ballot or a higher one. A lower ballot may have proposed
   * other values for these slots. Storing the entries under that ballot would give it two values for one slot, which
   * invariant I3 forbids.
   */
  readonly ballot: Ballot;
  readonly entries: readonly SlotEntry[];
  readonly chosenThroughSlot: Slot;
  readonly trimmedThroughSlot: Slot;
}

/**
 * Sent by the leader before it serves reads, to check that it is still the leader (the read-index protocol). The peer
 * confirms that it has promised no higher ballot. Each batch of reads gets a new `confirmRound`.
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
 * Tells a node that the sender refuses to work with it. The reason is that the sender already knows the node's id with
 * a different data directory (invariant I10). `storageId` identifies the refused directory. The receiver ignores the
 * message if its own directory has a different id.
 */
export interface RejectedBody {
  readonly type: 'rejected';
  readonly storageId: string;
}

/**
 * Transfers leadership: the leader asks the receiver to start an election at once. The receiver already has all of the
 * leader's entries. `ballot` is the leader's ballot.
 */
export interface HandOverBody {
  readonly type: 'handOver';
  readonly ballot: Ballot;
}

/**
 * Announces the group's current members. This message is sent to members that have an outdated member list, and to
 * nodes that aren't members.
 */
export interface MembersBody {
  readonly type: 'members';
  readonly set: MemberSet;
  /**
   * True if a quorum of the new members has recorded on disk that the log is chosen, up to and including the entry that
   * introduced this member set. From then on, the group no longer needs the members that were removed.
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
