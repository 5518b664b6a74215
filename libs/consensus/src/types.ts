/**
 * The name of a coordinator in the Paxos group. A node with an empty disk may reuse a name only after the old member of
 * that name was removed, and it must then join as a new member (invariant I10).
 */
export type NodeId = string;

/** A position in the replicated log, counted from 1. The value 0 means "no slot". Always a safe integer. */
export type Slot = number;

/**
 * A Paxos ballot, called a proposal number in "Paxos Made Simple", section 2.2. Ballots are ordered by round, then
 * priority, then nodeId. Only the node `nodeId` may use the ballot, and never twice, not even after a restart.
 */
export interface Ballot {
  readonly round: number;
  readonly priority: number;
  readonly nodeId: NodeId;
}

/** One node of the Paxos group, as recorded in the log's membership entries. */
export interface Member {
  readonly nodeId: NodeId;
  /** The address at which peers reach the member. This library only stores it for the application. */
  readonly address: string;
  /**
   * The id of the data directory that the member joined with. A node whose disk was wiped has a different id, and so
   * can't act as this member (invariant I10). It may be empty for the group's initial members.
   */
  readonly storageId: string;
  /**
   * True if the member votes. A member without a vote (a learner) receives and applies the log, but doesn't count
   * towards a quorum.
   */
  readonly votes: boolean;
  /**
   * The member that this new member replaces. The old member is removed when the new member gets its vote. This library
   * only stores the value for the application.
   */
  readonly replaces?: NodeId;
}

/** One version of the group's membership. It applies to all log slots until the next membership change. */
export interface MemberSet {
  /** The version of the membership: 0 for the group's initial members, plus 1 for each change. */
  readonly version: number;
  readonly members: readonly Member[];
  /** The key that signs invitations to join the group. This library only stores it for the application. */
  readonly inviteKey?: string;
}

/**
 * The value of one log slot. A no-op fills a slot for which a new leader found no accepted value. Commands are bytes
 * that this library doesn't interpret. A membership change takes effect from the next slot.
 */
export type Entry =
  | { readonly kind: 'noop' }
  | { readonly kind: 'commands'; readonly commands: readonly Uint8Array[] }
  | { readonly kind: 'members'; readonly set: MemberSet };

/** A log entry, with the ballot at which an acceptor accepted it. */
export interface AcceptedEntry {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly entry: Entry;
}

/** A log entry and its slot, without a ballot. Used where the ballot is known from the context. */
export interface SlotEntry {
  readonly slot: Slot;
  readonly entry: Entry;
}
