import {
  listQueueKeysFromWire,
  pauseQueueKeyFromWire,
  queueKeyFromWire,
  resumeQueueKeyFromWire,
  setQueueKeyFromWire,
} from '@synod/contracts';
import type { Command } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { writeQueueKey } from '@synod/wire';
import type { WireQueueKeyInput } from '@synod/wire';
import { checkQueue } from '../../api/access/caller.js';
import { OPERATE_QUEUE, READ } from '../../api/access/permissions.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { History } from '../../kernel/history/history.js';
import { readyForMs } from '../stats/index.js';
import { listKeys } from './key-listing.js';
import type { ListedKeys } from './key-listing.js';
import { KeyLoads } from './key-loads.js';

interface QueueKeyModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'> {
  readonly history: Pick<History, 'timeSlices'>;
  readonly wallMs: () => number;
}

/** A key is never part of the path: HTTP clients would turn a key such as `..` into the path of the queue itself. */
const KEY_ROUTE = { path: '/v1/queues/{queue}/key', tag: 'queues', inPath: ['queue'] } as const;

/** The RPCs of QueueService for the limit keys of a queue. */
export function queueKeyRpcs({ view, reads, propose, history, wallMs }: QueueKeyModules) {
  const change = async (command: Command, call: CallContext) => {
    const reply = await propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
    return expectReply(reply, 'queueChanged').revision;
  };
  const keysOf = async (queue: string, call: CallContext): Promise<ListedKeys> => {
    checkQueue(call, queue);
    await reads.pass(leaderWaitMs(call.remainingMs));
    const loads = await KeyLoads.count(view, queue);
    return {
      partial: loads.partial,
      withoutKey: () => view.queueKeys.withoutKey(queue),
      of: (limitKey) => loads.of(limitKey),
      busiest: (limit, matches) => loads.busiest(limit, matches),
      configured: () => view.queueKeys.configured(queue),
      settingsOf: (limitKey) => view.queueKeys.get(queue, limitKey),
      toWire: (limitKey) => keyToWire(queue, limitKey, loads),
    };
  };
  const keyToWire = (queue: string, limitKey: string, loads: KeyLoads): WireQueueKeyInput => {
    const { ready, running, next } = loads.of(limitKey);
    const block = ready === 0 ? undefined : view.queueKeys.block(queue, limitKey);
    return writeQueueKey({
      ...view.queueKeys.get(queue, limitKey),
      ready,
      running,
      nextJobWaitMs: next && readyForMs(next, wallMs()),
      blockedBy: block?.code,
      blockingLimit: block?.limit,
    });
  };
  return defineRpcs({
    listQueueKeys: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/queues/{queue}/keys',
        tag: 'queues',
        summary: 'List the busiest limit keys of a queue, and those with their own limits or a pause',
        inPath: ['queue'],
        inQuery: ['pageSize', 'pageToken', 'search', 'paused'],
      },
      handler: unary(async (request, call) => {
        const { queue, ...listing } = listQueueKeysFromWire(request);
        return listKeys(await keysOf(queue, call), listing, history.timeSlices);
      }),
    },

    getQueueKey: {
      permission: READ,
      http: {
        ...KEY_ROUTE,
        method: 'GET',
        summary: 'Get one limit key of a queue',
        inQuery: ['limitKey'],
        required: ['limitKey'],
      },
      handler: unary(async (request, call) => {
        const { queue, limitKey } = queueKeyFromWire(request);
        const keys = await keysOf(queue, call);
        return { key: keys.toWire(limitKey), partial: keys.partial };
      }),
    },

    setQueueKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'PUT',
        summary: 'Set the limits of one limit key',
        bodyRequired: true,
        problems: [409],
        example: { limitKey: 'acme', limits: { maxRunning: 10 } },
      },
      handler: unary(async (request, call) => ({ revision: await change(setQueueKeyFromWire(request), call) })),
    },

    pauseQueueKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'POST',
        path: `${KEY_ROUTE.path}:pause`,
        summary: 'Pause one limit key, so that no more of its jobs start',
        bodyRequired: true,
        problems: [409],
        example: { limitKey: 'acme', forMs: 600_000 },
      },
      handler: unary(async (request, call) => {
        await change(pauseQueueKeyFromWire(request), call);
        return {};
      }),
    },

    resumeQueueKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'POST',
        path: `${KEY_ROUTE.path}:resume`,
        summary: 'Resume a paused limit key',
        bodyRequired: true,
        problems: [409],
        example: { limitKey: 'acme' },
      },
      handler: unary(async (request, call) => {
        await change(resumeQueueKeyFromWire(request), call);
        return {};
      }),
    },

    resetQueueKey: {
      permission: OPERATE_QUEUE,
      http: {
        ...KEY_ROUTE,
        method: 'DELETE',
        summary: 'Remove the limits and the pause of one limit key; its jobs are kept',
        inQuery: ['limitKey'],
        required: ['limitKey'],
        problems: [409],
      },
      handler: unary(async (request, call) => {
        await change({ type: 'resetQueueKey', ...queueKeyFromWire(request) }, call);
        return {};
      }),
    },
  });
}
