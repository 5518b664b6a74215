import { shownView } from '@synod/jobs';
import type { AccessMode } from '@synod/jobs';
import { noteRequest } from '../../api/access/note-request.js';
import { leaderLookup } from '../../api/at-leader.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel, KernelInternals } from '../../kernel/kernel.js';
import { MemberManager } from '../../kernel/members/member-manager.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import { clusterRpcs } from './cluster-rpcs.js';
import { FoundingFlagCheck } from './founding-flags.js';
import type { FoundingFlags } from './founding-flags.js';

export type { FoundingFlags };

export interface ClusterOptions {
  readonly propose: ProposeFor;
  readonly transport: Pick<Transport, 'clusterClient'>;
  /** The address at which others reach this coordinator. */
  readonly address: string;
  readonly version: string;
  readonly foundingFlags: FoundingFlags;
  readonly accessMode: () => AccessMode;
}

/** Cluster status, leadership transfer, and promoting and removing members. */
export function clusterFeature(
  kernel: Kernel & KernelInternals,
  { propose, transport, address, version, foundingFlags, accessMode }: ClusterOptions,
) {
  const { identity, incarnation, view, reads, members, clock, timers, logger } = kernel;
  const { host } = kernel.replication;
  const { gap } = kernel.catchUp;
  const memberManager = new MemberManager({
    host,
    leadership: kernel.leadership,
    roster: members,
    clock,
    timers,
    logger,
    hasCompleteHistory: async (id) => (id === members.selfId ? !gap.isOpen : gap.isCompleteAt(id)),
  });
  const { clusterId } = identity;
  const flagCheck = new FoundingFlagCheck(foundingFlags, { clusterId, accessMode, reads, timers, logger });
  return {
    rpcs: clusterRpcs({
      clusterId,
      coordinatorId: identity.nodeId,
      base: identity.base ?? 0,
      address,
      incarnation,
      version,
      view: shownView(view),
      clock,
      backlog: () => view.backlog(kernel.memoryLimits.current),
      history: kernel.history,
      memberManager,
      atLeader: leaderLookup(kernel),
      own: () => kernel.status(),
      peers: () => members.others,
      learners: () => members.members.filter(({ votes }) => !votes).map(({ id }) => id),
      client: (peer) => transport.clusterClient(peer),
      transfer: (to) => host.transferLeadership(to),
      note: (call, request, target) => noteRequest({ view, propose }, call, request, target),
    }),
    exports: { memberManager },
    leaderTasks: [memberManager],
    status: () => ({ warnings: flagCheck.warnings() }),
    start: () => flagCheck.start(),
    stop: () => flagCheck.stop(),
  } satisfies Feature;
}
