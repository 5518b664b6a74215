import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { queueNameFromWire } from '@synod/contracts';
import type { JobId, JobsView } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { explainJob } from '@synod/scheduling';
import type { PendingReason } from '@synod/scheduling';
import { checkQueue, maySee } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { LivenessReader } from '../workers/index.js';
import { KeyLoads } from './key-loads.js';

interface ExplainQueueModules extends Pick<RpcContext, 'view' | 'reads'> {
  readonly livenessReader: Pick<LivenessReader, 'ask'>;
  readonly wallMs: () => number;
}

/** Explaining a job is expensive, so a few jobs stand for the whole queue. */
const MAX_EXPLAINED_JOBS = 4;
const MAX_VISITED_CLASSES = 1_000;
const MAX_KEYS = 10;

export function explainQueueRpcs(modules: ExplainQueueModules) {
  return defineRpcs({
    explainQueue: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/queues/{queue}/explain',
        tag: 'queues',
        summary: 'Explain what holds a queue back, and list its busiest keys',
        inPath: ['queue'],
      },
      handler: unary(async (request, call) => {
        const queue = queueNameFromWire(request);
        checkQueue(call, queue);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        const loads = await KeyLoads.count(modules.view, queue);
        const keys = await loads.busiest(MAX_KEYS);
        return { reasons: await pendingReasons(modules, queue, call), keys, partial: loads.partial };
      }),
    },
  });
}

/** Returns each kind of pending reason once, with the first job to which it applies. */
async function pendingReasons({ view, livenessReader, wallMs }: ExplainQueueModules, queue: string, call: CallContext) {
  const jobIds = firstReadyJobs(view, queue);
  if (jobIds.length === 0) return [];
  const liveness = await livenessReader.ask();
  const isEligible = (workerId: string): boolean => liveness.get(workerId)?.eligible ?? true;
  const mayReadQueue = (other: string): boolean => maySee(call, other);
  const viewOfCaller = Object.assign(Object.create(view) as JobsView, { mayReadQueue });
  const byCode = new Map<string, Pick<PendingReason, 'code' | 'message' | 'remedy'> & { jobId: JobId }>();
  for (const jobId of jobIds) {
    const explanation = explainJob(viewOfCaller, jobId, isEligible, Math.max(wallMs(), view.timeMs));
    for (const { code, message, remedy } of explanation?.hindrances ?? []) {
      if (!byCode.has(code)) byCode.set(code, { code, message, remedy, jobId });
    }
    await yieldToEventLoop();
  }
  return [...byCode.values()];
}

/** Returns the queue's oldest ready job, and the next job for each set of requirements for a worker. */
function firstReadyJobs(view: JobsView, queue: string): JobId[] {
  const oldest = view.oldestReady(queue);
  const jobIds = new Set(oldest === undefined ? [] : [oldest.jobId]);
  let visited = 0;
  for (const readyClass of view.readyClasses()) {
    visited += 1;
    if (visited > MAX_VISITED_CLASSES || jobIds.size >= MAX_EXPLAINED_JOBS) break;
    if (readyClass.queue === queue) jobIds.add(readyClass.first().jobId);
  }
  return [...jobIds];
}
