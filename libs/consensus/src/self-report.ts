import { ZERO_BALLOT } from './ballot.js';
import type { MemberReport } from './messages.js';
import type { Components } from './components.js';
import type { Ballot } from './types.js';

/**
 * Whether this node may vote. It must be a voter rather than a learner. It must also have verified that its disk was
 * not replaced by an older copy, which could have forgotten earlier votes.
 */
export function mayVote({ env, disk }: Components): boolean {
  return env.membership.selfVotes && disk.isPassed;
}

/** Why this node isn't fit to lead, in one word; empty when it is. */
export function unfitReason(components: Components): string {
  return components.fitness.unfitReason || (lacksState(components) ? 'snapshot' : '');
}

/** True if this node is healthy enough to lead and isn't waiting for a snapshot. */
export function mayLead(components: Components): boolean {
  return components.fitness.fitEnough && !lacksState(components);
}

/**
 * True if this node needs a snapshot or is installing one. Such a node must not run for leader: it would depose a
 * working leader, and then lack the state to take over.
 */
function lacksState({ catchup, acceptor }: Components): boolean {
  return catchup.needsSnapshot || acceptor.installingSlot !== undefined;
}

/** Builds the status that this node sends to peers. `ownBallot` is its ballot as leader or candidate. */
export function memberReport(components: Components, ownBallot: Ballot | undefined, featureLevel = 1): MemberReport {
  const { env, acceptor, election, fitness, membershipSync, disk } = components;
  const standsForSure = ownBallot !== undefined && acceptor.promiseIsDurable;
  return {
    ballot: acceptor.durablePromised,
    leader: ownBallot === undefined ? election.followed : standsForSure ? ownBallot : ZERO_BALLOT,
    happy: election.happy && fitness.fitEnough && (ownBallot === undefined || standsForSure),
    wallMs: env.wallMs,
    chosenThroughSlot: acceptor.chosenThroughSlot,
    featureLevel,
    unfitReason: unfitReason(components),
    membersVersion: Math.max(0, membershipSync.durableVersion),
    flushes: disk.reportedFlushes,
    lagMs: fitness.lagMs,
  };
}
