import { ballotOwner } from './ballot.js';
import type { Components, RoleState } from './components.js';
import { ROUNDS_BETWEEN_FULL_ONES } from './options.js';
import type { PeerStatus, ReplicaStatus } from './status.js';
import type { Ballot, NodeId } from './types.js';

/** The status fields that come from the replica's role rather than from its components. */
export interface RoleView {
  readonly role: RoleState;
  readonly ownBallot: Ballot | undefined;
  readonly serving: boolean;
  readonly unfitReason: string;
  readonly stopped: boolean;
}

export function replicaStatus(components: Components, view: RoleView): ReplicaStatus {
  const { env, acceptor, election, fitness, catchup, clients } = components;
  const { role } = view;
  const leading = role.kind === 'leader' ? role : undefined;
  return {
    role: role.kind,
    ballot: view.ownBallot ?? election.followed,
    leader: leading === undefined ? ballotOwner(election.followed) : env.nodeId,
    serving: view.serving,
    happy: election.happy && fitness.fitEnough,
    unfitReason: view.unfitReason,
    promised: acceptor.promised,
    durablePromised: acceptor.durablePromised,
    chosenThroughSlot: acceptor.chosenThroughSlot,
    appliedSlot: acceptor.appliedSlot,
    trimmedThroughSlot: acceptor.trimmedThroughSlot,
    highestKnownChosenSlot: Math.max(catchup.highestKnownChosen, acceptor.knownChosenSlot),
    imageSlot: acceptor.imageSlot,
    needsSnapshot: catchup.needsSnapshot,
    installingSnapshot: acceptor.installingSlot !== undefined,
    damagedSlots: components.repair.length + acceptor.sortedUnknownSlots().length,
    set: env.membership.set,
    setIsSettled: components.membershipSync.isSettled,
    openSlots: leading?.phase2.openSlots ?? 0,
    openBytes: leading?.phase2.openBytes ?? 0,
    queuedProposals: clients.proposals.length,
    queuedBytes: clients.proposals.sizeBytes,
    queuedReads: leading?.reads.length ?? 0,
    withheldMessages: env.outbox.withheldCount,
    flushesInFlight: env.outbox.flushesInFlight,
    cachedBytes: acceptor.log.cachedBytes,
    loadsInFlight: components.fetchServer.loadsInFlight,
    peers: env.membership.others.map((peer) => peerStatus(components, role, peer)),
    counters: { ...env.counters },
    stopped: view.stopped,
  };
}

function peerStatus({ env, fitness, catchup }: Components, role: RoleState, nodeId: NodeId): PeerStatus {
  const peerReport = fitness.reportOf(nodeId);
  const phase2 = role.kind === 'leader' ? role.phase2 : undefined;
  const follower = phase2?.followers.find((candidate) => candidate.nodeId === nodeId);
  return {
    nodeId,
    heardAtMs: peerReport?.heardAtMs,
    pollIntervalMs: ROUNDS_BETWEEN_FULL_ONES * env.options.electionRoundMs,
    wallOffsetMs: peerReport?.wallOffsetMs,
    chosenThroughSlot: catchup.chosenThroughOf(nodeId),
    happy: peerReport?.happy ?? false,
    unfitReason: peerReport?.unfitReason ?? '',
    featureLevel: peerReport?.featureLevel ?? 0,
    learner: env.membership.isLearner(nodeId),
    inFlightSlots: follower?.inFlightSlots ?? 0,
    stalled: follower?.stalled ?? false,
  };
}
