import { setTimeout } from 'node:timers/promises';
import { countJobsFromWire, statsFromWire } from '@synod/contracts';
import type { CountQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext, Handlers } from '@synod/rpc';
import type { services, WireCountJobsResponseInput } from '@synod/wire';
import { checkQueue, queuesOf } from '../../api/access/caller.js';
import type { JobStats } from '../stats/job-stats.js';
import { matchingJobs } from './matching-jobs.js';
import type { MatchingModules } from './matching-jobs.js';
import { patienceMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

export interface FigureModules extends RpcContext, Pick<MatchingModules, 'ownHistory'> {
  readonly stats: Pick<JobStats, 'read' | 'readEarlier'>;
  readonly wallMs: () => number;
}

const MAX_GROUPS = 1_000;
/** A count ends this long before its caller gives up. */
const ANSWER_MS = 500;
/** A short history is waited for; a long one is read behind the answer. */
const HISTORY_PATIENCE_MS = 200;

const GROUP_OF = {
  state: (job) => job.state,
  queue: (job) => job.spec.queue,
  schedule: (job) => job.firing?.scheduleId ?? '',
  worker: (job) => job.attempts.at(-1)?.workerId ?? '',
} satisfies Record<string, (job: JobRecord) => string>;

export function figureHandlers(
  modules: FigureModules,
): Pick<Handlers<(typeof services)['JobService']>, 'countJobs' | 'getStats'> {
  const { reads, stats } = modules;
  return {
    countJobs: unary(async (request, call) => {
      const query = countJobsFromWire(request);
      await reads.pass(patienceMs(call.remainingMs));
      return countJobs(modules, query, call);
    }),
    getStats: unary(async (request, call) => {
      const query = statsFromWire(request, modules.wallMs());
      if (query.queue !== '') checkQueue(call, query.queue);
      await reads.pass(patienceMs(call.remainingMs));
      await Promise.race([stats.readEarlier(), setTimeout(HISTORY_PATIENCE_MS, undefined, { ref: false })]);
      return stats.read(query, query.queue === '' ? queuesOf(call) : [query.queue]);
    }),
  };
}

async function countJobs(
  modules: FigureModules,
  { filter, groupBy }: CountQuery,
  call: CallContext,
): Promise<WireCountJobsResponseInput> {
  const counts = new Map<string, number>();
  let total = 0;
  let partial = false;
  for await (const jobs of matchingJobs(modules, filter, call)) {
    total += jobs.length;
    if (groupBy !== undefined)
      for (const key of jobs.map<string>(GROUP_OF[groupBy])) counts.set(key, (counts.get(key) ?? 0) + 1);
    partial = call.signal.aborted || call.remainingMs < ANSWER_MS;
    if (partial) break;
  }
  const groups = Array.from(counts, ([key, count]) => ({ key, count }));
  groups.sort((left, right) => right.count - left.count || (left.key < right.key ? -1 : 1));
  return { total, groups: groups.slice(0, MAX_GROUPS), partial };
}
