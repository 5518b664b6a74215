import { countJobsFromWire } from '@synod/contracts';
import type { CountQuery } from '@synod/contracts';
import { scheduleIdOf } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireCountJobsResponseInput } from '@synod/wire';
import { maySeeSpec } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { notKeptOf } from '../../api/not-kept.js';
import type { Horizons } from '../../api/not-kept.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { FILTER_FIELDS, SUBMITTED_TIMES } from './job-filter-query.js';
import { matchingJobs } from './matching-jobs.js';
import type { MatchingModules } from './matching-jobs.js';
import { matchingChildren } from './runs-of-children.js';
import type { RunLookupModules } from './runs-of-children.js';

type CountModules = MatchingModules & RunLookupModules & Pick<RpcContext, 'reads'> & { readonly ownHistory: Horizons };

const MAX_GROUPS = 1_000;
/** Counting stops this long before the caller's deadline and returns a partial result. */
const DEADLINE_MARGIN_MS = 500;
/** How many batches of jobs a quick count reads. Each batch takes a few milliseconds. */
const QUICK_BATCHES = 10;

const GROUP_OF = {
  state: (job) => job.state,
  queue: (job) => job.spec.queue,
  schedule: (job) => scheduleIdOf(job) ?? '',
  worker: (job) => job.attempts.at(-1)?.workerId ?? '',
} satisfies Record<string, (job: JobRecord) => string>;

export function countRpcs(modules: CountModules) {
  const { reads } = modules;
  return defineRpcs({
    countJobs: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs:count',
        tag: 'jobs',
        summary: 'Count the jobs that match a filter',
        inQuery: ['groupBy', 'quick'],
        restOfQuery: { field: 'filter', message: 'JobFilter', names: FILTER_FIELDS },
        times: SUBMITTED_TIMES,
      },
      handler: unary(async (request, call) => {
        const query = countJobsFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        return countJobs(modules, query, request.quick ? QUICK_BATCHES : Infinity, call);
      }),
    },
  });
}

async function countJobs(
  modules: CountModules,
  { filter, groupBy }: CountQuery,
  maxBatches: number,
  call: CallContext,
): Promise<WireCountJobsResponseInput> {
  const counts = new Map<string, number>();
  let total = 0;
  let batches = 0;
  let partial = false;
  const withChildren = matchingChildren(modules, filter, (spec) => maySeeSpec(call, spec));
  for await (const jobs of matchingJobs(modules, withChildren, call)) {
    total += jobs.length;
    if (groupBy !== undefined)
      for (const key of jobs.map<string>(GROUP_OF[groupBy])) counts.set(key, (counts.get(key) ?? 0) + 1);
    batches += 1;
    partial = batches >= maxBatches || call.signal.aborted || call.remainingMs < DEADLINE_MARGIN_MS;
    if (partial) break;
  }
  const groups = Array.from(counts, ([key, count]) => ({ key, count }));
  groups.sort((left, right) => right.count - left.count || (left.key < right.key ? -1 : 1));
  return { total, groups: groups.slice(0, MAX_GROUPS), partial, notKept: notKeptOf(modules.ownHistory, filter, call) };
}
