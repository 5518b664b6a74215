import {
  pauseQueueFromWire,
  queueNameFromWire,
  queueToWire,
  redriveQueueFromWire,
  RequestRefusedError,
  resetQueueFromWire,
  resumeQueueFromWire,
  setQueueFromWire,
} from '@synod/contracts';
import type { Command, QueueRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { queueShares } from '@synod/scheduling';
import { checkQueue, maySee } from '../../api/access/caller.js';
import { OPERATE_QUEUE, READ } from '../../api/access/permissions.js';
import { optionalPage } from '../../api/optional-pages.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { History } from '../../kernel/history/history.js';
import { headWaitsMs, readyForMs } from '../stats/index.js';
import { hasOlderDeadLetters } from './older-dead-letters.js';
import type { OlderDeadLettersModules } from './older-dead-letters.js';
import { refuseDroppedSettings } from './older-edits.js';

interface QueueRpcModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'> {
  readonly history: OlderDeadLettersModules['history'] & Pick<History, 'timeSlices'>;
  readonly wallMs: () => number;
}

/** The longest that a redrive searches the history. It also leaves the call half of its remaining time. */
const HISTORY_SEARCH_MS = 5_000;

/** The RPCs of QueueService. */
export function queueRpcs(modules: QueueRpcModules) {
  const { view, reads, propose } = modules;
  const change = async (command: Command, call: CallContext) => {
    const reply = await propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
    return { revision: expectReply(reply, 'queueChanged').revision };
  };
  const keptCounts = (queue: string) => ({
    keptSucceeded: view.keptJobs.count(queue, 'succeeded') || undefined,
    keptFailed: view.keptJobs.count(queue, 'failed') || undefined,
  });
  const queuesToWire = async (records: readonly QueueRecord[]) => {
    const nowMs = modules.wallMs();
    // Find how long each queue's oldest ready job has waited. `oldestReady` examines only a limited number of jobs, so
    // it can miss the oldest one. So also consider the jobs that are next in line to start (`heads`).
    const heads = headWaitsMs(view, nowMs);
    const oldestMs = (queue: string): number =>
      Math.max(heads.get(queue) ?? 0, readyForMs(view.oldestReady(queue), nowMs));
    const shares = view.sharing.isWeighted ? queueShares(view) : undefined;
    const toWire = (record: QueueRecord) => ({
      ...queueToWire(record),
      ...keptCounts(record.queue),
      set: view.definitions.setOf({ kind: 'queue', name: record.queue }),
      oldestReadyMs: record.counts.ready === 0 ? undefined : oldestMs(record.queue),
      share: shares?.get(record.queue)?.share,
      fairShare: shares?.get(record.queue)?.fairShare,
    });
    const queues: ReturnType<typeof toWire>[] = [];
    for (const record of records) queues.push(await modules.history.timeSlices.run(() => toWire(record)));
    return queues;
  };
  return defineRpcs({
    listQueues: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/queues',
        tag: 'queues',
        summary: 'List queues with their limits and job counts',
        inQuery: ['pageSize', 'pageToken'],
      },
      handler: unary(async (request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const visible = view.queues().filter(({ queue }) => maySee(call, queue));
        const { items, nextPageToken } = optionalPage(visible, request, ({ queue }) => queue);
        return { queues: await queuesToWire(items), nextPageToken };
      }),
    },

    getQueue: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/queues/{queue}',
        tag: 'queues',
        summary: 'Get a queue',
        inPath: ['queue'],
        responseField: 'queue',
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const queue = queueNameFromWire(request);
        checkQueue(call, queue);
        await reads.pass(leaderWaitMs(call.remainingMs));
        const record = view.queue(queue);
        if (record !== undefined) return { queue: (await queuesToWire([record]))[0] };
        const kept = keptCounts(queue);
        if (!kept.keptSucceeded && !kept.keptFailed) throw new RequestRefusedError({ code: 'queueUnknown', queue });
        return { queue: { queue, settings: {}, ...kept } };
      }),
    },

    setQueue: {
      permission: OPERATE_QUEUE,
      http: {
        method: 'PUT',
        path: '/v1/queues/{queue}',
        tag: 'queues',
        summary: 'Set the limits of a queue',
        inPath: ['queue'],
        bodyRequired: true,
        problems: [409],
        example: { settings: { maxRunning: 4 } },
      },
      handler: unary(async (request, call) => {
        const command = setQueueFromWire(request);
        const readPoint = () => reads.pass(leaderWaitMs(call.remainingMs));
        await refuseDroppedSettings({ view, readPoint }, command, call);
        return change(command, call);
      }),
    },

    pauseQueue: {
      permission: OPERATE_QUEUE,
      http: {
        method: 'POST',
        path: '/v1/queues/{queue}:pause',
        tag: 'queues',
        summary: 'Pause a queue, so that no more of its jobs start',
        inPath: ['queue'],
        problems: [409],
        example: { reason: 'the server is down' },
      },
      handler: unary((request, call) => change(pauseQueueFromWire(request), call)),
    },

    resumeQueue: {
      permission: OPERATE_QUEUE,
      http: {
        method: 'POST',
        path: '/v1/queues/{queue}:resume',
        tag: 'queues',
        summary: 'Resume a paused queue',
        inPath: ['queue'],
        problems: [409],
      },
      handler: unary((request, call) => change(resumeQueueFromWire(request), call)),
    },

    resetQueue: {
      permission: OPERATE_QUEUE,
      http: {
        method: 'DELETE',
        path: '/v1/queues/{queue}',
        tag: 'queues',
        summary: 'Reset all settings of a queue; its jobs are kept',
        inPath: ['queue'],
        inQuery: ['ifRevision'],
        problems: [409],
      },
      handler: unary(async (request, call) => {
        await change(resetQueueFromWire(request), call);
        return {};
      }),
    },

    redriveQueue: {
      permission: OPERATE_QUEUE,
      http: {
        method: 'POST',
        path: '/v1/queues/{queue}:redrive',
        tag: 'queues',
        summary: 'Retry the failed and expired jobs of a queue',
        inPath: ['queue'],
        problems: [409],
      },
      handler: unary(async (request, call) => {
        const options = { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) };
        const command = redriveQueueFromWire(request);
        const { type: _, ...counts } = expectReply(await propose(command, options, call), 'queueRedriven');
        const untilMs = modules.wallMs() + Math.min(HISTORY_SEARCH_MS, call.remainingMs / 2);
        const hasOlder =
          !counts.more && (await hasOlderDeadLetters(modules, command.queue, () => modules.wallMs() > untilMs));
        return { ...counts, moreInHistory: hasOlder ? true : undefined };
      }),
    },
  });
}
