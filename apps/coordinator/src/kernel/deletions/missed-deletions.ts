import type { JobsView } from '@synod/jobs';
import type { LogIdentity } from '@synod/storage';

/**
 * Whether a member's history may hold jobs whose deletions it will never learn of, once `snapshot` replaces `current`.
 *
 * A deletion is forgotten only after all members have purged it. So this concerns only a new member that has replayed a
 * part of the log from before it joined. A member that has lost its checkpoint has applied nothing, and keeps its history.
 */
export function mayHoldDeletedJobs(
  { nodeId, joined }: Pick<LogIdentity, 'nodeId' | 'joined'>,
  current: Pick<JobsView, 'appliedSlot' | 'members'>,
  snapshot: { readonly deletions: Pick<JobsView['deletions'], 'forgottenThroughOrder'> },
): boolean {
  const hasJoined = joined === undefined || current.members?.members.some((it) => it.nodeId === nodeId) === true;
  return !hasJoined && current.appliedSlot > 0 && snapshot.deletions.forgottenThroughOrder > 0;
}
