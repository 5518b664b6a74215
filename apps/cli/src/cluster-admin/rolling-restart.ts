import type { ClusterMember, ClusterStatus } from '@synod/client';
import { CliError, EXIT } from '../errors/failure.js';

export interface RestartModules {
  /** Fetches the cluster status. Resolves with undefined if no coordinator answers. */
  readonly status: () => Promise<ClusterStatus | undefined>;
  readonly restart: (member: ClusterMember) => Promise<void>;
  /** Sleeps between two polls of the status. */
  readonly pause: () => Promise<void>;
  readonly monotonicMs: () => number;
}

/** Describes what is still being waited for, or returns an empty string once the condition is met. */
type PendingCondition = (status: ClusterStatus) => string;

/**
 * Orders the members with the leader last, so that leadership moves only once. Throws if restarting a member would lose
 * the quorum.
 */
export function restartOrder(status: ClusterStatus): readonly ClusterMember[] {
  const { members, leaderId } = status;
  if (members.filter(({ learner }) => !learner).length < 3)
    throw new CliError('notReady', 'fewer than three coordinators vote, so a restart causes downtime: do it by hand');
  return [...members.filter(({ id }) => id !== leaderId), ...members.filter(({ id }) => id === leaderId)];
}

/**
 * Restarts the members one at a time. Before each restart, it waits until all members can vote. After each restart, it
 * waits until the restarted member has caught up. `timeoutMs` applies to each wait.
 */
export async function restartInTurn(
  members: readonly ClusterMember[],
  timeoutMs: number,
  modules: RestartModules,
): Promise<void> {
  const until = async (pending: PendingCondition, left: readonly ClusterMember[]): Promise<ClusterStatus> => {
    for (const endMs = modules.monotonicMs() + timeoutMs; ; await modules.pause()) {
      const status = await modules.status();
      const why = status === undefined ? 'no coordinator answers' : restartBlocker(status) || pending(status);
      if (status !== undefined && why === '') return status;
      if (modules.monotonicMs() < endMs) continue;
      const rest = left.length === 0 ? '' : `; not restarted: ${left.map(({ id }) => id).join(', ')}`;
      throw new CliError('waitedTooLong', `${why}${rest}; look at it with: synod cluster status`, EXIT.timedOut);
    }
  };
  for (const [index, { id }] of members.entries()) {
    const own = (status: ClusterStatus): ClusterMember => memberOf(status, id);
    const left = members.slice(index + 1);
    const before = own(await until(() => '', members.slice(index)));
    await modules.restart(before);
    const back = await until((it) => (own(it).incarnation > before.incarnation ? '' : `${id} did not restart`), left);
    const slot = Math.max(...back.members.map(({ appliedSlot }) => appliedSlot));
    await until((it) => (own(it).appliedSlot >= slot ? '' : `${id} has not caught up`), left);
  }
}

/** Returns the reason why no member can be restarted safely now, or an empty string if one can. */
export function restartBlocker({ members, leaderId }: ClusterStatus): string {
  const weak = members.find(
    (it) => it.role === 'unreachable' || it.needsSnapshot || it.damagedSlots > 0 || it.diskState === 'full',
  );
  if (weak !== undefined) return `${weak.id} is not fully available (${weak.problem})`;
  return leaderId === '' ? 'there is no leader' : '';
}

function memberOf({ members }: ClusterStatus, id: string): ClusterMember {
  const member = members.find((it) => it.id === id);
  if (member === undefined) throw new CliError('notReady', `${id} has left the cluster meanwhile: begin again`);
  return member;
}
