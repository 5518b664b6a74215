import type { NodeId } from '@synod/consensus';
import { describeError, RequestRefusedError } from '@synod/contracts';
import { TaskStoreError } from '@synod/task-store';
import type { StatusDescription } from '@synod/wire';
import type { Kernel } from '../kernel/kernel.js';
import { whyLevelTooLow } from '../kernel/leadership/level-gate.js';
import { reachesMajority } from '../kernel/member-status.js';
import type { OwnStatus } from '../kernel/member-status.js';
import { whyNoLeader } from '../kernel/replica/fitness.js';
import { storeOutage } from './store-outage.js';
import { explainUnknownJob } from './unknown-job.js';

export interface LeadershipView extends Pick<OwnStatus, 'leader' | 'featureLevel' | 'replica' | 'nowMs'> {
  readonly nodeId: NodeId;
}

/**
 * Turns an error into the status that the caller receives. While the cluster has no leader, errors such as "overloaded"
 * are only a symptom and would mislead the caller. So such errors are replaced by an explanation of why there is no
 * leader.
 */
export function describeRefusal(error: unknown, leadershipView: () => LeadershipView): StatusDescription | undefined {
  const described = describeError(error);
  if (described === undefined || !LEADERLESS_REASONS.has(described.reason)) return described;
  const own = leadershipView();
  const hasLeader = own.leader !== undefined && reachesMajority(own);
  if (hasLeader && described.reason !== 'NO_LEADER') return described;
  const status = described.reason === 'OVERLOADED' ? (describeError(NO_LEADER) ?? described) : described;
  const levelProblem = hasLeader ? whyLevelTooLow(own.featureLevel) : undefined;
  const why = levelProblem ?? whyNoLeader(own.nodeId, own.replica, own.nowMs);
  return why === '' ? status : { ...status, message: `${status.message} As ${own.nodeId} sees it: ${why}.` };
}

/** Turns an error into the status that a caller receives. Undefined for an unexpected error. */
export type DescribeError = (error: unknown) => StatusDescription | undefined;

export function errorDescriber(kernel: Kernel): DescribeError {
  return (error) => {
    if (error instanceof TaskStoreError && error.facts.code === 'unavailable') return storeOutage(error).facts;
    const status = describeRefusal(error, () => ({
      nodeId: kernel.identity.nodeId,
      leader: kernel.leadership.leader,
      featureLevel: kernel.view.featureLevel,
      replica: kernel.replicaStatus(),
      nowMs: kernel.clock.monotonicMs(),
    }));
    return status && explainUnknownJob(kernel, status);
  };
}

/** The reason codes of the errors that may be mere symptoms of the cluster having no leader. */
const LEADERLESS_REASONS: ReadonlySet<string> = new Set(['NO_LEADER', 'OVERLOADED', 'OUTCOME_UNKNOWN']);
/** The "no leader" error. It tells callers to retry after half a second, which is about how long an election takes. */
const NO_LEADER = new RequestRefusedError({ code: 'noLeader', retryAfterMs: 500 });
