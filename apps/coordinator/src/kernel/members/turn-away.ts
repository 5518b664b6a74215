import type { ReplicaStatus } from '@synod/consensus';
import { CAUGHT_UP_SLOTS } from './member-manager.js';
import type { RosterMember } from './roster.js';

type Progress = Pick<ReplicaStatus, 'leader' | 'needsSnapshot' | 'appliedSlot' | 'highestKnownChosenSlot'>;

/**
 * Returns why this member refuses requests, or undefined if it serves them. A member can answer a request only when its
 * own copy of the log is up to date. A joining member may need a minute for that, and a removed member never gets
 * there. So such members refuse at once, and the caller tries another member.
 */
export function rejectionReason(
  self: Pick<RosterMember, 'votes'> | undefined,
  progress: () => Progress | undefined,
): 'catchingUp' | 'shuttingDown' | undefined {
  if (self === undefined) return 'shuttingDown';
  if (self.votes) return undefined;
  const now = progress();
  // A joining member learns from the leader how far behind it is. Without a leader, assume that it is still behind.
  if (now === undefined || now.needsSnapshot || now.leader === undefined) return 'catchingUp';
  return now.highestKnownChosenSlot - now.appliedSlot > CAUGHT_UP_SLOTS ? 'catchingUp' : undefined;
}
