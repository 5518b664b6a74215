import { RequestRefusedError } from '@synod/contracts';
import { callUnary, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireResetTimeResponseInput } from '@synod/wire';
import { ADMIN } from '../../api/access/permissions.js';
import { atLeader, leaderLookup } from '../../api/at-leader.js';
import { isRelayed, relayedMetadata } from '../../api/relayed.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Kernel, KernelInternals } from '../../kernel/kernel.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import { surveyClocks } from './clock-survey.js';
import { resetTime } from './reset-time.js';
import { TimeAlert } from './time-alert.js';
import { addTimeMetrics } from './time-metrics.js';

export { timeWarningsOf } from './time-warnings.js';

export interface ClusterTimeOptions {
  readonly propose: ProposeFor;
  readonly transport: Pick<Transport, 'clusterClient'>;
}

/** How long another member may take to report its clock. */
const STATUS_DEADLINE_MS = 1_000;

/** Compares cluster time with the members' clocks, raises an alert if it is far from them, and resets it on request. */
export function clusterTimeFeature(kernel: Kernel & KernelInternals, { propose, transport }: ClusterTimeOptions) {
  const { view, members, leadership, clock, timers, logger } = kernel;
  const clusterTimeMs = () => kernel.clusterTimeMs();
  const survey = () =>
    surveyClocks({
      voterIds: () => members.voters.map(({ id }) => id),
      monotonicMs: () => clock.monotonicMs(),
      statusOf: async (id) => {
        if (id === members.selfId) return { clockMs: clock.hostMs() };
        const options = { deadlineMs: STATUS_DEADLINE_MS };
        return (await callUnary(transport.clusterClient(id), 'getMemberStatus', { brief: true }, options)).member;
      },
    });
  const resetHere = (call: CallContext) =>
    resetTime({
      view,
      survey,
      stampClock: kernel.replication.stampClock,
      confirmLeadership: () =>
        leadership.confirm().catch(() => {
          throw new RequestRefusedError({ code: 'notLeader', leaderId: leadership.leader ?? '' });
        }),
      propose: (command) => propose(command, { sheddable: false, once: true }, call),
    });
  return {
    rpcs: defineRpcs({
      resetTime: {
        permission: ADMIN,
        http: {
          method: 'POST',
          path: '/v1/cluster:resetTime',
          tag: 'cluster',
          summary: "Set cluster time to the coordinators' clocks",
          problems: [409],
          example: {},
        },
        handler: unary((request, call) =>
          atLeader<WireResetTimeResponseInput>(
            leaderLookup(kernel),
            { relayed: isRelayed(call), remainingMs: call.remainingMs },
            {
              here: () => resetHere(call),
              there: (leader, deadlineMs) =>
                callUnary(transport.clusterClient(leader), 'resetTime', request, {
                  deadlineMs,
                  metadata: relayedMetadata(call),
                }),
            },
          ),
        ),
      },
    }),
    leaderTasks: [
      new TimeAlert({ view, survey, clusterTimeMs, propose: kernel.proposeAsLeader, clock, timers, logger }),
    ],
    metrics: (registry) => addTimeMetrics(registry, clock, clusterTimeMs),
  } satisfies Feature;
}
