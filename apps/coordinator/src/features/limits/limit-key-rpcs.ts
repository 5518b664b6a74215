import {
  limitKeyFromWire,
  listLimitKeysFromWire,
  pauseLimitKeyFromWire,
  resumeLimitKeyFromWire,
  setLimitKeyFromWire,
} from '@synod/contracts';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { OPERATE_QUEUE, READ } from '../../api/access/permissions.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { History } from '../../kernel/history/history.js';
import { listKeys } from '../queues/index.js';
import { changeLimit, readLimit } from './limit-access.js';
import { LimitKeys } from './limit-keys.js';

interface LimitKeyModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'> {
  readonly history: Pick<History, 'timeSlices'>;
  readonly wallMs: () => number;
}

/** As with queues, the key is never part of the path. */
const KEY_ROUTE = { path: '/v1/limits/{name}/key', tag: 'limits', inPath: ['name'] } as const;

/** The RPCs of LimitService for the limit keys of a named limit. */
export function limitKeyRpcs(modules: LimitKeyModules) {
  const keysOf = async (name: string, call: CallContext) =>
    new LimitKeys(modules.view, await readLimit(modules, name, call), modules.wallMs);
  return defineRpcs({
    listLimitKeys: {
      permission: READ,
      http: {
        ...KEY_ROUTE,
        method: 'GET',
        path: '/v1/limits/{name}/keys',
        summary: 'List the busiest limit keys of a named limit, and those with their own limits or a pause',
        inQuery: ['pageSize', 'pageToken', 'search', 'paused'],
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const { name, ...listing } = listLimitKeysFromWire(request);
        return listKeys(await keysOf(name, call), listing, modules.history.timeSlices);
      }),
    },

    getLimitKey: {
      permission: READ,
      http: {
        ...KEY_ROUTE,
        method: 'GET',
        summary: 'Get one limit key of a named limit',
        inQuery: ['limitKey'],
        required: ['limitKey'],
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const { name, limitKey } = limitKeyFromWire(request);
        const keys = await keysOf(name, call);
        return { key: keys.toWire(limitKey), partial: keys.partial };
      }),
    },

    setLimitKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'PUT',
        summary: 'Set the limits of one limit key, in all queues of a named limit',
        bodyRequired: true,
        problems: [404, 409],
        example: { limitKey: 'acme', limits: { maxRunning: 10 } },
      },
      handler: unary((request, call) => changeLimit(modules, setLimitKeyFromWire(request), call)),
    },

    pauseLimitKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'POST',
        path: `${KEY_ROUTE.path}:pause`,
        summary: 'Pause one limit key, in all queues of a named limit',
        bodyRequired: true,
        problems: [404, 409],
        example: { limitKey: 'acme', forMs: 600_000 },
      },
      handler: unary(async (request, call) => {
        await changeLimit(modules, pauseLimitKeyFromWire(request), call);
        return {};
      }),
    },

    resumeLimitKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'POST',
        path: `${KEY_ROUTE.path}:resume`,
        summary: 'Resume a paused limit key of a named limit',
        bodyRequired: true,
        problems: [404, 409],
        example: { limitKey: 'acme' },
      },
      handler: unary(async (request, call) => {
        await changeLimit(modules, resumeLimitKeyFromWire(request), call);
        return {};
      }),
    },

    resetLimitKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'DELETE',
        summary: 'Remove the limits and the pause that one limit key has in a named limit; its jobs are kept',
        inQuery: ['limitKey'],
        required: ['limitKey'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        await changeLimit(modules, { type: 'resetLimitKey', ...limitKeyFromWire(request) }, call);
        return {};
      }),
    },
  });
}
