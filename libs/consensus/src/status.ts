import type { ReplicaCounters } from './counters.js';
import type { Role } from './io.js';
import type { Ballot, MemberSet, NodeId, Slot } from './types.js';

/** What this replica last learned about a peer. */
export interface PeerStatus {
  readonly nodeId: NodeId;
  /** `nowMs` when the peer last reported its status; undefined before the first report. */
  readonly heardAtMs: number | undefined;
  /** The peer's wall clock minus this node's at the last report, not corrected for network delay. */
  readonly wallOffsetMs: number | undefined;
  readonly chosenThroughSlot: Slot;
  readonly happy: boolean;
  /** Why the peer isn't fit to lead, as of its last report. Empty if it is fit or hasn't reported. */
  readonly unfitReason: string;
  /** The highest feature level that the peer supports; 0 before its first report. */
  readonly featureLevel: number;
  readonly learner: boolean;
  /**
   * Only on the leader: how many slots were sent to the peer and not yet acknowledged. `stalled` means that sending has
   * stopped.
   */
  readonly inFlightSlots: number;
  readonly stalled: boolean;
}

/**
 * Whether a learner (a non-voting member) is up to date enough to become a voter. It may lack at most `maxLagSlots`
 * slots, and all of them must still be in the leader's log.
 *
 * A small lag alone is not enough. In a group restored from a backup, the first slot stands for the whole restored
 * state, so a learner that lacks that slot has no state at all.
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

/** A read-only view of a replica, for metrics, tests and the simulator. */
export interface ReplicaStatus {
  readonly role: Role;
  /** The ballot held as leader or candidate, or that of the leader followed; the zero ballot when none. */
  readonly ballot: Ballot;
  readonly leader: NodeId | undefined;
  readonly serving: boolean;
  readonly happy: boolean;
  /** Why this node isn't fit to lead, for example `clock`; empty if it is fit. */
  readonly unfitReason: string;
  readonly promised: Ballot;
  readonly durablePromised: Ballot;
  readonly chosenThroughSlot: Slot;
  readonly appliedSlot: Slot;
  readonly trimmedThroughSlot: Slot;
  /** The highest slot that this node or any peer knows to be chosen. */
  readonly highestKnownChosenSlot: Slot;
  readonly imageSlot: Slot;
  readonly needsSnapshot: boolean;
  readonly installingSnapshot: boolean;
  /** The number of damaged records that await repair. */
  readonly damagedSlots: number;
  /** The latest set of members that this node knows. */
  readonly set: MemberSet;
  /**
   * True once this node knows that a quorum of `set` has persisted the log up to the entry that introduced `set`.
   * Removed members are then no longer needed.
   */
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
