import type { ReplicaStatus } from '@synod/consensus';
import { CAUGHT_UP_SLOTS } from './member-manager.js';
import type { RosterMember } from './roster.js';

type Progress = Pick<ReplicaStatus, 'leader' | 'needsSnapshot' | 'appliedSlot' | 'highestKnownChosenSlot'>;

/**
 * A member answers once it has applied what was asked. One that is joining may need a minute for that, and one that was removed never gets there:
 * they refuse at once, so that callers ask another. Undefined: this one serves.
 */
export function whyTurnAway(
  self: Pick<RosterMember, 'votes'> | undefined,
  progress: () => Progress | undefined,
): 'catchingUp' | 'shuttingDown' | undefined {
  if (self === undefined) return 'shuttingDown';
  if (self.votes) return undefined;
  const now = progress();
  // Who has heard of no leader doesn't know how much it lacks.
  if (now === undefined || now.needsSnapshot || now.leader === undefined) return 'catchingUp';
  return now.highestKnownChosenSlot - now.appliedSlot > CAUGHT_UP_SLOTS ? 'catchingUp' : undefined;
}
