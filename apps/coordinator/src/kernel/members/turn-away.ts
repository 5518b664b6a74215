import type { ReplicaStatus } from '@synod/consensus';
import { CAUGHT_UP_SLOTS } from './member-manager.js';
import type { RosterMember } from './roster.js';

type Progress = Pick<ReplicaStatus, 'leader' | 'needsSnapshot' | 'appliedSlot' | 'highestKnownChosenSlot'>;

/**
 * Returns why this coordinator refuses requests, or undefined if it serves them. A coordinator can answer only when its
 * copy of the log is up to date. One that is still joining may need a minute to catch up, and one that was removed
 * never will. Both refuse at once, so that the caller tries another coordinator.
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
