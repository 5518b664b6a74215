import { ZERO_BALLOT } from './ballot.js';
import type { MemberReport } from './messages.js';
import type { Components } from './components.js';
import type { Ballot } from './types.js';

/** A learner never votes, and a node that has just started not before it knows that its disk is no older copy. */
export function mayVote({ env, disk }: Components): boolean {
  return env.membership.selfVotes && disk.isPassed;
}

/** Why this node isn't fit to lead, in one word; empty when it is. */
export function unfitReason(components: Components): string {
  return components.fitness.unfitReason || (lacksState(components) ? 'snapshot' : '');
}

/** This node may lead: it is fit, or nobody else is. */
export function mayLead(components: Components): boolean {
  return components.fitness.fitEnough && !lacksState(components);
}

/** Who lacks what all others trimmed would depose a leader that serves, only to wait for a snapshot before it could recover. */
function lacksState({ catchup, acceptor }: Components): boolean {
  return catchup.needsSnapshot || acceptor.installingSlot !== undefined;
}

/** What this node says of itself. `ownBallot`: as a leader or candidate. */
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
  };
}
