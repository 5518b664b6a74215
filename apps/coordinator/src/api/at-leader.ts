import type { Clock } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import { RequestRefusedError } from '@synod/contracts';
import { failedPrecondition, isUnanswered, RpcError } from '@synod/rpc';
import type { Kernel } from '../kernel/kernel.js';

export interface AtLeaderModules {
  readonly coordinatorId: NodeId;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly leader: () => NodeId | undefined;
  /** Resolves when this node follows another leader, or a little later. */
  readonly leadershipChange: () => Promise<void>;
}

/** What only the leader can answer: said here when this is it, else by asking it. */
export interface LeadersAnswer<Answer> {
  here(): Promise<Answer>;
  there(leader: NodeId, remainingMs: number): Promise<Answer>;
}

const RETRY_AFTER_MS = 500;
/** Of the caller's time, what is kept for telling it that the leader gave no answer. */
const ANSWER_MS = 100;

/** Asks the leader, and the next one while the lead changes or the leader has died. One that was asked by another coordinator doesn't ask on. */
export async function atLeader<Answer>(
  modules: AtLeaderModules,
  call: { readonly relayed: boolean; readonly remainingMs: number },
  answer: LeadersAnswer<Answer>,
): Promise<Answer> {
  const { clock, coordinatorId } = modules;
  const endMs = clock.monotonicMs() + call.remainingMs;
  for (;;) {
    const leader = modules.leader();
    const leftMs = endMs - clock.monotonicMs();
    try {
      if (leader === coordinatorId) return await answer.here();
      if (call.relayed) throw new RequestRefusedError({ code: 'notLeader', leaderId: leader ?? '' });
      if (leader !== undefined) return await answer.there(leader, Math.max(1, leftMs - ANSWER_MS));
    } catch (error) {
      if (isUnknownThere(error)) throw leaderIsOlder(leader);
      if (call.relayed || !(isNotLeader(error) || isUnanswered(error))) throw error;
    }
    if (endMs - clock.monotonicMs() < RETRY_AFTER_MS)
      throw new RequestRefusedError({ code: 'noLeader', retryAfterMs: RETRY_AFTER_MS });
    await modules.leadershipChange();
  }
}

function isNotLeader(error: unknown): boolean {
  if (error instanceof RequestRefusedError) return error.facts.code === 'notLeader';
  return error instanceof RpcError && error.reason === 'NOT_LEADER';
}

function isUnknownThere(error: unknown): boolean {
  return error instanceof RpcError && error.status === 'UNIMPLEMENTED';
}

/** While a group is upgraded. What the caller asked knows the request: it must not seem to be the wrong address. */
function leaderIsOlder(leader: NodeId | undefined): Error {
  const message = `${leader ?? 'The leader'} leads, and runs an earlier version that can't do this: upgrade all coordinators first.`;
  return failedPrecondition('FEATURE_LEVEL_TOO_LOW', message);
}

export function leaderLookup({ identity, clock, leadership }: Kernel): AtLeaderModules {
  return {
    coordinatorId: identity.nodeId,
    clock,
    leader: () => leadership.leader,
    leadershipChange: () => leadership.nextChange(),
  };
}
