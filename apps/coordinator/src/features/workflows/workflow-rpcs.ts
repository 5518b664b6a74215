import { jobIdFromWire, RequestRefusedError } from '@synod/contracts';
import type { JobRecord, JobsView } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { ExplainingView } from '@synod/scheduling';
import { findJobFor, maySeeSpec } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { withOutdated } from '../../api/shown-outdated.js';
import { runInSlices } from '../../kernel/slices.js';
import type { ReadChildren } from './child-reader.js';
import { showsItemsOf } from './display-names.js';
import { groupNeededSteps } from './step-needs.js';
import { listStuckJobs } from './stuck-jobs.js';
import { mapTasks } from './task-map.js';
import { readTimeline } from './timeline.js';

/** Comes from the schedules feature, which knows what holds up an awaited day. */
export type ExplainingViewOfCaller = (view: JobsView, call: CallContext, nowMs: number) => ExplainingView;

interface Modules extends Pick<RpcContext, 'view' | 'reads' | 'findJob'> {
  readonly readChildren: ReadChildren;
  readonly wallMs: () => number;
  readonly explainingViewOfCaller: ExplainingViewOfCaller;
}

export function workflowRpcs(modules: Modules) {
  return defineRpcs({
    getJobTimeline: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs/{jobId}/timeline',
        tag: 'jobs',
        summary: 'Get the times at which the steps of a workflow waited and ran',
        inPath: ['jobId'],
        inQuery: ['firstIndex'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const workflow = await readJob(modules, jobIdFromWire(request), call);
        return readTimeline(modules.readChildren, workflow, request.firstIndex);
      }),
    },

    getTaskMap: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs/{jobId}/tasks',
        tag: 'jobs',
        summary: 'Count the tasks of an array by state, in ranges of indexes',
        inPath: ['jobId'],
        inQuery: ['firstIndex', 'count'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const array = await readJob(modules, jobIdFromWire(request), call);
        const showsItems = await showsItemsOf(array, modules.findJob, (spec) => maySeeSpec(call, spec));
        return { ranges: await runInSlices(mapTasks(array, request.firstIndex, request.count, showsItems)) };
      }),
    },

    getStepNeeds: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs/{jobId}/needs',
        tag: 'jobs',
        summary: 'Count the steps that a workflow step needs, by state',
        inPath: ['jobId'],
        inQuery: ['step', 'namedStates'],
        required: ['step'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const workflow = await readJob(modules, jobIdFromWire(request), call);
        return { groups: groupNeededSteps(workflow, request) };
      }),
    },

    listStuckJobs: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs:stuck',
        tag: 'jobs',
        summary: 'List the workflows and arrays that are stuck, and why',
      },
      handler: unary(async (_request, call) => {
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        const nowMs = Math.max(modules.wallMs(), modules.view.timeMs);
        return listStuckJobs(
          {
            ...modules,
            view: modules.explainingViewOfCaller(modules.view, call, nowMs),
            annotate: (job) => withOutdated(modules.view, call, job),
          },
          (spec) => maySeeSpec(call, spec),
          nowMs,
        );
      }),
    },
  });
}

async function readJob({ reads, findJob }: Modules, jobId: string, call: CallContext): Promise<JobRecord> {
  await reads.pass(leaderWaitMs(call.remainingMs));
  const job = await findJobFor(call, findJob)(jobId);
  if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  return job;
}
