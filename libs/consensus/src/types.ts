/**
 * The name of a coordinator in the Paxos group. A node with an empty disk may reuse a name only after the old member of
 * that name was removed, and it must then join as a new member (invariant I10).
 */
export type NodeId = string;

/** Position in the replicated log, from 1; 0 means none. A safe integer. */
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
   * Identifies the data directory that the member joined with, so that a node with a wiped disk can't pass for it
   * (invariant I10). Empty for the group's initial members.
   */
  readonly storageId: string;
  /** False for a learner, which receives and applies the log but counts in no quorum. */
  readonly votes: boolean;
  /**
   * The member to remove when this non-voting member becomes a voter. This library only stores it for the application.
   */
  readonly replaces?: NodeId;
}

/** The members of the group, in force from one slot until the next change. */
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

/** An entry and its slot, for contexts in which the ballot is implied. */
export interface SlotEntry {
  readonly slot: Slot;
  readonly entry: Entry;
}
