import type { ReplicaStatus } from '@synod/consensus';
import { CAUGHT_UP_SLOTS } from './member-manager.js';
import type { RosterMember } from './roster.js';

type Progress = Pick<ReplicaStatus, 'leader' | 'needsSnapshot' | 'appliedSlot' | 'highestKnownChosenSlot'>;

/**
 * Returns why this member refuses requests, or undefined if it serves them. A member answers a request only after
 * applying it. That can take a minute on a joining member and never happens on a removed one, so both refuse at once
 * and callers try another member.
 */
export function rejectionReason(
  self: Pick<RosterMember, 'votes'> | undefined,
  progress: () => Progress | undefined,
): 'catchingUp' | 'shuttingDown' | undefined {
  if (self === undefined) return 'shuttingDown';
  if (self.votes) return undefined;
  const now = progress();
  // Without a known leader, a learner can't tell how far behind it is.
  if (now === undefined || now.needsSnapshot || now.leader === undefined) return 'catchingUp';
  return now.highestKnownChosenSlot - now.appliedSlot > CAUGHT_UP_SLOTS ? 'catchingUp' : undefined;
}
