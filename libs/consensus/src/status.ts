import type { ReplicaCounters } from './counters.js';
import type { Role } from './io.js';
import type { Ballot, MemberSet, NodeId, Slot } from './types.js';

/** What this replica last learned about a peer. */
export interface PeerStatus {
  readonly nodeId: NodeId;
  /** When the peer last reported its status, by this node's monotonic clock. Undefined before the first report. */
  readonly heardAtMs: number | undefined;
  /** The approximate time between two requests for the peer's status. It grows while the group is slow. */
  readonly pollIntervalMs?: number;
  /**
   * How far the peer's wall clock was ahead of this node's when the peer last reported its status. Network delay is not
   * corrected for.
   */
  readonly wallOffsetMs: number | undefined;
  readonly chosenThroughSlot: Slot;
  readonly happy: boolean;
  /** Why the peer isn't fit to lead, as of its last report. Empty if it is fit or hasn't reported. */
  readonly unfitReason: string;
  /** The highest feature level that the peer supports; 0 before its first report. */
  readonly featureLevel: number;
  readonly learner: boolean;
  /**
   * How many slots the leader has sent to this peer without receiving an acknowledgement. Only meaningful on the
   * leader.
   */
  readonly inFlightSlots: number;
  /** True if the leader has paused sending entries to this peer, because the peer timed out or disconnected. */
  readonly stalled: boolean;
}

/**
 * Whether a learner (a non-voting member) is up to date enough to become a voter. Three conditions must hold. The
 * learner is at most `maxLagSlots` log slots behind, the slots that it lacks are still in the leader's log, and it has
 * reported at least one chosen slot.
 *
 * The second condition matters after a restore from a backup. The restored state takes up one slot number, but that
 * slot has no entry in the log. So a new learner with no state at all would appear to be just one slot behind.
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
  /**
   * This node's own ballot if it is leader or candidate, and otherwise the ballot of the leader that it follows. The
   * zero ballot if it knows no leader.
   */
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
  /** The number of log slots whose entries are damaged on this node's disk and not yet repaired. */
  readonly damagedSlots: number;
  /** The latest set of members that this node knows. */
  readonly set: MemberSet;
  /**
   * True once this node knows that the latest membership change is safely stored. That means that a quorum of the
   * voters in `set` has recorded on disk that the log is chosen, up to and including the entry that made the change.
   * From then on, the removed members are no longer needed.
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
  /** True after a fatal error or a broken invariant. The replica then ignores all further input. */
  readonly stopped: boolean;
}
