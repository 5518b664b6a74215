import { cancelJobFromWire, changeJobFromWire, signalRequestFromWire } from '@synod/contracts';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { ENUM_NAMES } from '@synod/wire';
import { SUBMIT } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { cancelOfChild, changeOfChild } from '../workflows/index.js';
import { expectSeveralCommands } from '../writes/index.js';
import { clearOutput } from './clear-output.js';
import { cancelJob, changeJob, changingFor } from './ended-jobs.js';
import { handleRetry } from './retry-job.js';
import { signalJob } from './signal-job.js';
import { untilChildrenChanged } from './waits.js';
import type { WaitModules } from './waits.js';

/** The RPCs that cancel, retry, signal or change a single job, which may be a child job. */
export function changeRpcs(context: RpcContext & WaitModules) {
  const modulesFor = (call: CallContext) => ({
    ...changingFor(context, call),
    readPoint: () => context.reads.pass(leaderWaitMs(call.remainingMs)),
  });
  return defineRpcs({
    cancelJob: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/jobs/{jobId}:cancel',
        tag: 'jobs',
        summary: 'Cancel a job',
        inPath: ['jobId'],
        problems: [404, 409],
        example: { reason: 'no longer needed' },
      },
      handler: unary(async (request, call) => {
        const modules = modulesFor(call);
        return cancelJob(modules, await cancelOfChild(modules, cancelJobFromWire(request), context.view));
      }),
    },

    retryJob: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/jobs/{jobId}:retry',
        tag: 'jobs',
        summary: 'Retry a job',
        inPath: ['jobId'],
        problems: [404, 409],
      },
      handler: unary((request, call) => handleRetry(context, request, call)),
    },

    signalJob: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/jobs/{jobId}:signal',
        tag: 'jobs',
        summary: 'Approve or reject a workflow step or a handler that waits for a signal',
        inPath: ['jobId'],
        problems: [404, 409],
        example: { data: '{"replicas": 3}' },
      },
      handler: unary(async (request, call) => {
        const { outcome, ...details } = await signalJob(modulesFor(call), signalRequestFromWire(request));
        return { outcome: ENUM_NAMES.SignalOutcome[outcome], ...details };
      }),
    },

    changeJob: {
      permission: SUBMIT,
      http: {
        method: 'PATCH',
        path: '/v1/jobs/{jobId}',
        tag: 'jobs',
        summary: 'Change the priority, queue, delay or payload of a job that is not assigned to a worker',
        inPath: ['jobId'],
        bodyRequired: true,
        problems: [404, 409],
        example: { priority: 5 },
      },
      handler: unary(async (request, call) => {
        const modules = modulesFor(call);
        const change = changeJobFromWire(request);
        if (change.clearOutput !== undefined) {
          await modules.readPoint();
          // The output of a step that was retried is in several jobs.
          if ((await modules.findJob(change.jobId))?.part?.previous !== undefined) expectSeveralCommands(call);
          return { revision: await clearOutput(modules, change) };
        }
        const command = await changeOfChild(modules, change, context.view);
        const waitMs = leaderWaitMs(call.remainingMs) / 2;
        const revision = await changeJob(modules, command);
        await untilChildrenChanged(context, command.jobId, call, waitMs);
        return { revision };
      }),
    },
  });
}
