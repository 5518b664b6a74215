import { setTimeout } from 'node:timers/promises';
import { statsFromWire } from '@synod/contracts';
import { unary } from '@synod/rpc';
import { checkQueue, queuesOf } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { duration, time } from '../../api/http/query-time.js';
import { notKeptOf } from '../../api/not-kept.js';
import type { Horizons } from '../../api/not-kept.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { JobStats } from './job-stats.js';

export interface StatsRpcModules extends Pick<RpcContext, 'reads'> {
  readonly stats: Pick<JobStats, 'read' | 'readEarlier' | 'incompleteBeforeMs'>;
  readonly history: Horizons;
  readonly wallMs: () => number;
}

/**
 * How long a statistics request waits for older jobs to be read from the job history. After that, the request gets
 * partial statistics, and the reading continues in the background.
 */
const HISTORY_WAIT_MS = 200;

export function statsRpcs(modules: StatsRpcModules) {
  const { reads, stats } = modules;
  return defineRpcs({
    getStats: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/stats',
        tag: 'jobs',
        summary: 'Get job outcomes, wait times and durations over time',
        inQuery: ['queue', 'childJobs'],
        times: {
          since: time('The start of the period, within the last 24 hours'),
          step: duration('The time that each point covers, in whole minutes, such as 5m.'),
        },
      },
      handler: unary(async (request, call) => {
        const query = statsFromWire(request, modules.wallMs());
        if (query.queue !== '') checkQueue(call, query.queue);
        await reads.pass(leaderWaitMs(call.remainingMs));
        await Promise.race([stats.readEarlier(), setTimeout(HISTORY_WAIT_MS, undefined, { ref: false })]);
        const found = stats.read(query, query.queue === '' ? queuesOf(call) : [query.queue]);
        // A job that the history drops after it was counted stays in the statistics.
        const notKept = notKeptOf(modules.history, { queue: query.queue }, call);
        const beforeMs = Math.min(notKept?.beforeMs ?? 0, stats.incompleteBeforeMs);
        return beforeMs > query.fromMs ? { ...found, notKept: { ...notKept, beforeMs } } : found;
      }),
    },
  });
}
