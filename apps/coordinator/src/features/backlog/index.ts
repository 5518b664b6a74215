import type { NodeId } from '@synod/consensus';
import { callUnary } from '@synod/rpc';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { ProcessMemory } from '../../kernel/memory/process-memory.js';
import { isReachable } from '../../kernel/replica/fitness.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import { addBacklogMetrics } from './backlog-metrics.js';
import { backlogRpcs } from './backlog-rpcs.js';
import { addKeyMetrics } from './key-metrics.js';
import { LimitPublisher } from './limit-publisher.js';
import { MemoryReports } from './memory-reports.js';

export { backlogWarnings, keyRoomWarnings, warningText } from './backlog-warnings.js';
export type { MemberMemory } from './backlog-warnings.js';
export { keyWarning, keyWarnings } from './key-warnings.js';

export interface BacklogOptions {
  readonly propose: ProposeFor;
  readonly transport: Pick<Transport, 'clusterClient' | 'streamFrom'>;
}

/** How long another coordinator may take to report its memory. */
const PEER_DEADLINE_MS = 2_000;

/** Sets the budget for unfinished jobs, finds the voters' memory limits, and reports what is short of room. */
export function backlogFeature(kernel: Kernel, { propose, transport }: BacklogOptions) {
  const { view, memory: own, memoryLimits: limits, identity, clock, timers, logger } = kernel;
  const ask = async (id: NodeId): Promise<ProcessMemory | undefined> => {
    const options = { deadlineMs: PEER_DEADLINE_MS };
    const status = await callUnary(transport.clusterClient(id), 'getMemberStatus', { brief: true }, options);
    if (status.clusterId !== identity.clusterId || status.member === null) return undefined;
    const { memoryBytes, heapLimitBytes } = status.member;
    return { memoryBytes: Number(memoryBytes), heapLimitBytes: Number(heapLimitBytes) };
  };
  const reachablePeers = (): NodeId[] => {
    const peers = kernel.replicaStatus()?.peers ?? [];
    return peers.filter((peer) => isReachable(peer, clock.monotonicMs())).map(({ nodeId }) => nodeId);
  };
  const streamFrom = (id: NodeId) => transport.streamFrom(id);
  const reports = new MemoryReports({ limits, reachablePeers, streamFrom, ask, clock, timers });
  limits.learn(identity.nodeId, own);
  return {
    rpcs: backlogRpcs(propose),
    exports: { memoryBytes: own.memoryBytes },
    leaderTasks: [new LimitPublisher({ view, limits, propose: kernel.proposeAsLeader, clock, timers, logger })],
    metrics: (registry) => {
      addBacklogMetrics(registry, () => view.backlog(limits.current), own.memoryBytes);
      addKeyMetrics(registry, view.idempotencyKeys, clock);
    },
    status: () => own,
    start: () => reports.start(),
    drain: () => reports.stop(),
    stop: () => reports.stop(),
  } satisfies Feature;
}
