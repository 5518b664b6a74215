/**
 * The name of a coordinator in the Paxos group. A new disk may use it again only by joining after the old member was
 * removed (I10).
 */
export type NodeId = string;

/** Position in the replicated log, from 1; 0 means none. A safe integer. */
export type Slot = number;

/**
 * A ballot (Lamport, "Paxos Made Simple", section 2.2: proposal number). Total order: round, then priority, then nodeId.
 * A ballot belongs to the node in `nodeId`, and is never used twice, not even across restarts.
 */
export interface Ballot {
  readonly round: number;
  readonly priority: number;
  readonly nodeId: NodeId;
}

/** One node of the group, as the log names it. */
export interface Member {
  readonly nodeId: NodeId;
  /** The address at which peers reach the member. The core doesn't use it. */
  readonly address: string;
  /** The id of the data directory that the member joined with (I10); empty for a founding member. */
  readonly storageId: string;
  /** False for a learner, which receives and applies the log but counts in no quorum. */
  readonly votes: boolean;
  /** The member that this learner replaces when it is promoted. The core doesn't act on it. */
  readonly replaces?: NodeId;
}

/** The members of the group, in force from one slot until the next change. */
export interface MemberSet {
  /** 0 for the founding members; each change adds 1. */
  readonly version: number;
  readonly members: readonly Member[];
  /** The key that signs invitations to join. Only the host uses it. */
  readonly inviteKey?: string;
}

/**
 * The value of a slot. A no-op fills a hole found in phase 1. Commands are opaque bytes to consensus. A member set
 * governs the slots above its own.
 */
export type Entry =
  | { readonly kind: 'noop' }
  | { readonly kind: 'commands'; readonly commands: readonly Uint8Array[] }
  | { readonly kind: 'members'; readonly set: MemberSet };

/** An entry as an acceptor holds it. */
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
