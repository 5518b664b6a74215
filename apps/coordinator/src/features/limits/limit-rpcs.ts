import {
  deleteLimitFromWire,
  limitNameFromWire,
  limitToWire,
  pauseLimitFromWire,
  resetLimitFromWire,
  resumeLimitFromWire,
  setLimitFromWire,
} from '@synod/contracts';
import type { LimitRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import { OPERATE_QUEUE, READ } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { changeLimit, maySeeLimit, readLimit } from './limit-access.js';
import { sumOf } from './limit-keys.js';

const ROUTE = { path: '/v1/limits/{name}', tag: 'limits', inPath: ['name'] } as const;

/** The RPCs of LimitService for whole limits. */
export function limitRpcs(modules: Pick<RpcContext, 'view' | 'reads' | 'propose'>) {
  const { view, reads } = modules;
  const toWire = (limit: LimitRecord) => {
    const counts = limit.settings.queues
      .flatMap((queue) => view.queue(queue)?.counts ?? [])
      .map(({ ready, assigned, running }) => ({ ready, running: assigned + running }));
    return limitToWire(limit, sumOf(counts), view.definitions.setOf({ kind: 'limit', name: limit.name }));
  };
  return defineRpcs({
    listLimits: {
      permission: READ,
      http: { method: 'GET', path: '/v1/limits', tag: 'limits', summary: 'List named limits with their job counts' },
      handler: unary(async (_request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const visible = view.limits.all().filter((limit) => maySeeLimit(call, limit));
        return { limits: visible.map(toWire) };
      }),
    },

    getLimit: {
      permission: READ,
      http: { ...ROUTE, method: 'GET', summary: 'Get a named limit', responseField: 'limit', problems: [404] },
      handler: unary(async (request, call) => ({
        limit: toWire(await readLimit(modules, limitNameFromWire(request), call)),
      })),
    },

    setLimit: {
      permission: OPERATE_QUEUE,
      http: {
        ...ROUTE,
        method: 'PUT',
        summary: 'Create a named limit, or replace its settings',
        bodyRequired: true,
        problems: [409],
        example: { settings: { queues: ['mail', 'webhooks'], maxRunningPerKey: 2 } },
      },
      handler: unary((request, call) => changeLimit(modules, setLimitFromWire(request), call)),
    },

    pauseLimit: {
      permission: OPERATE_QUEUE,
      http: {
        ...ROUTE,
        method: 'POST',
        path: `${ROUTE.path}:pause`,
        summary: 'Pause a named limit, so that no more jobs of its queues start',
        problems: [404, 409],
        example: { reason: 'the server is down' },
      },
      handler: unary((request, call) => changeLimit(modules, pauseLimitFromWire(request), call)),
    },

    resumeLimit: {
      permission: OPERATE_QUEUE,
      http: {
        ...ROUTE,
        method: 'POST',
        path: `${ROUTE.path}:resume`,
        summary: 'Resume a paused named limit',
        problems: [404, 409],
      },
      handler: unary((request, call) => changeLimit(modules, resumeLimitFromWire(request), call)),
    },

    resetLimit: {
      permission: OPERATE_QUEUE,
      http: {
        ...ROUTE,
        method: 'POST',
        path: `${ROUTE.path}:reset`,
        summary: 'Remove the concurrency limits, rates and pause of a named limit; its queues and keys are kept',
        problems: [404, 409],
      },
      handler: unary((request, call) => changeLimit(modules, resetLimitFromWire(request), call)),
    },

    deleteLimit: {
      permission: OPERATE_QUEUE,
      http: {
        ...ROUTE,
        method: 'DELETE',
        summary: 'Delete a named limit; its queues and their jobs are kept',
        inQuery: ['ifRevision', 'force'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        await changeLimit(modules, deleteLimitFromWire(request), call);
        return {};
      }),
    },
  });
}
