// A step whose turn has not come has no job, so only its workflow's record tells of it.
import { countWaitingStepsFromWire, listWaitingStepsFromWire, RequestRefusedError } from '@synod/contracts';
import type { WaitingStepsFilter, WaitingStepsQuery } from '@synod/contracts';
import { ChildStates, stepsOf } from '@synod/jobs';
import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireListWaitingStepsResponseInput } from '@synod/wire';
import { checkQueue, maySeeSpec } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { History } from '../../kernel/history/history.js';
import { listJobs } from '../../kernel/history/list-jobs.js';
import { historyIncomplete } from './matching-jobs.js';

interface Modules extends Pick<RpcContext, 'reads'> {
  readonly view: Pick<JobsView, 'findJobs' | 'job'>;
  readonly ownHistory: Pick<History, 'list' | 'missing' | 'timeSlices'>;
}

const WORKFLOWS_AT_ONCE = 500;

export function waitingStepRpcs(modules: Modules) {
  return defineRpcs({
    countWaitingSteps: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs:countWaitingSteps',
        tag: 'jobs',
        summary: 'Count the steps of a queue that wait for other steps',
        inQuery: ['queue', 'labels'],
        required: ['queue'],
      },
      handler: unary(async (request, call) => {
        const filter = countWaitingStepsFromWire(request);
        let total = 0;
        for await (const workflows of matchingWorkflows(modules, filter, undefined, call)) {
          for (const workflow of workflows) total += waitingStepsOf(workflow, filter.dependentStepQueue).length;
        }
        return { total };
      }),
    },

    listWaitingSteps: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs:waitingSteps',
        tag: 'jobs',
        summary: 'List the steps of a queue that wait for other steps, a page at a time',
        inQuery: ['queue', 'labels', 'oldestFirst', 'pageSize', 'pageToken', 'offset'],
        required: ['queue'],
      },
      handler: unary(async (request, call) => listWaitingSteps(modules, listWaitingStepsFromWire(request), call)),
    },
  });
}

async function listWaitingSteps(
  modules: Modules,
  { filter, cursor, offset, limit }: WaitingStepsQuery,
  call: CallContext,
): Promise<WireListWaitingStepsResponseInput> {
  const jobIds: string[] = [];
  let toSkip = offset;
  for await (const workflows of matchingWorkflows(modules, filter, cursor, call)) {
    for (const workflow of workflows) {
      const names = waitingStepsOf(workflow, filter.dependentStepQueue);
      if (!filter.oldestFirst) names.reverse();
      for (const name of names.slice(toSkip)) jobIds.push(`${workflow.jobId}.${name}`);
      toSkip = Math.max(0, toSkip - names.length);
      if (jobIds.length >= limit) return { jobIds, nextPageToken: workflow.jobId };
    }
  }
  return { jobIds };
}

/** Yields the workflows that the caller may see, in batches that are small enough for one turn of the event loop. */
async function* matchingWorkflows(
  { view, ownHistory, reads }: Modules,
  filter: WaitingStepsFilter,
  cursor: JobId | undefined,
  call: CallContext,
): AsyncGenerator<readonly JobRecord[]> {
  checkQueue(call, filter.dependentStepQueue);
  await reads.pass(leaderWaitMs(call.remainingMs));
  if (ownHistory.missing !== undefined) throw historyIncomplete();
  const isVisible = ({ spec }: JobRecord): boolean => maySeeSpec(call, spec);
  let beforeJobId = cursor;
  while (beforeJobId !== '') {
    if (call.signal.aborted) throw new RequestRefusedError({ code: 'shuttingDown' });
    const query = { filter, beforeJobId, limit: WORKFLOWS_AT_ONCE, summary: false };
    const page = await listJobs({ view, history: ownHistory }, query, { isVisible });
    yield page.jobs;
    beforeJobId = page.nextPageToken;
  }
}

/** Returns the names of the workflow's steps in this queue that wait for other steps. */
function waitingStepsOf({ spec, parts, cancelRequested }: JobRecord, queue: string): string[] {
  if (parts === undefined || cancelRequested) return [];
  const states = new ChildStates(parts.size, parts.states);
  const withJob = new Set(parts.notes.filter(({ jobId }) => jobId !== '').map(({ index }) => index));
  const waiting = stepsOf(spec).filter(({ job, needs }, index) => {
    if (job.queue !== queue || withJob.has(index) || Object.keys(needs).length === 0) return false;
    // A workflow cancels the steps that need a failed step. A retry of the workflow still runs them.
    return states.get(index) === 'waiting' || states.get(index) === 'cancelled';
  });
  return waiting.map(({ name }) => name);
}
