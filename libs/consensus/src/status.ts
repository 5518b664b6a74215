import type { ReplicaCounters } from './counters.js';
import type { Role } from './io.js';
import type { Ballot, MemberSet, NodeId, Slot } from './types.js';

/** How a peer was last heard. */
export interface PeerStatus {
  readonly nodeId: NodeId;
  /** `nowMs` of the last poll reply; undefined before the first. */
  readonly heardAtMs: number | undefined;
  /** The peer's wall clock minus this node's, at that reply; includes the way of the reply. */
  readonly wallOffsetMs: number | undefined;
  readonly chosenThroughSlot: Slot;
  readonly happy: boolean;
  /** As of the last poll reply; empty when it is fit to lead, or wasn't heard. */
  readonly unfitReason: string;
  /** The highest feature level that it supports; 0 before it was heard. */
  readonly featureLevel: number;
  readonly learner: boolean;
  /** While leading: accepts sent and not answered, and whether the stream to the peer has stopped. */
  readonly inFlightSlots: number;
  readonly stalled: boolean;
}

/**
 * Whether a learner may get its vote, as its leader sees it: it lacks few slots, and all of them are in the log. One that needs a snapshot may have
 * nothing at all, however near its slot is: the first one of a restored group holds all that the group began with.
 */
export function hasCaughtUp(
  learner: NodeId,
  {
    peers,
    chosenThroughSlot,
    trimmedThroughSlot,
  }: Pick<ReplicaStatus, 'peers' | 'chosenThroughSlot' | 'trimmedThroughSlot'>,
  maxLagSlots: number,
): boolean {
  const learnerSlot = peers.find(({ nodeId }) => nodeId === learner)?.chosenThroughSlot ?? 0;
  return learnerSlot > 0 && learnerSlot >= Math.max(trimmedThroughSlot, chosenThroughSlot - maxLagSlots);
}

/** A look into a replica, for metrics, tests and the simulator. */
export interface ReplicaStatus {
  readonly role: Role;
  /** The ballot held as leader or candidate, or that of the leader followed; the zero ballot when none. */
  readonly ballot: Ballot;
  readonly leader: NodeId | undefined;
  readonly serving: boolean;
  readonly happy: boolean;
  /** Why this node isn't fit to lead, `clock` among them; empty when it is. */
  readonly unfitReason: string;
  readonly promised: Ballot;
  readonly durablePromised: Ballot;
  readonly chosenThroughSlot: Slot;
  readonly appliedSlot: Slot;
  readonly trimmedThroughSlot: Slot;
  /** How far any peer says that slots are chosen. */
  readonly highestKnownChosenSlot: Slot;
  readonly imageSlot: Slot;
  readonly needsSnapshot: boolean;
  readonly installingSnapshot: boolean;
  /** Damaged records that are to be fetched again. */
  readonly damagedSlots: number;
  /** The latest set of members that this node knows. */
  readonly set: MemberSet;
  /** A quorum of them has all that was chosen before them, and this node knows it: who left isn't needed any more. */
  readonly setIsSettled: boolean;
  readonly openSlots: number;
  readonly openBytes: number;
  readonly queuedProposals: number;
  readonly queuedBytes: number;
  readonly queuedReads: number;
  readonly withheldMessages: number;
  readonly flushesInFlight: number;
  readonly cachedBytes: number;
  readonly loadsInFlight: number;
  readonly peers: readonly PeerStatus[];
  readonly counters: Readonly<ReplicaCounters>;
  /** True after a fatal effect or a broken invariant: every further step does nothing. */
  readonly stopped: boolean;
}
