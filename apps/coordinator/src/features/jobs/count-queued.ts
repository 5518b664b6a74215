import { countQueuedJobsFromWire, RequestRefusedError } from '@synod/contracts';
import { priorityRank } from '@synod/jobs';
import type { JobsView, RankRange, SortedIndex } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { checkQueue } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { History } from '../../kernel/history/history.js';
import { INDEXED_AT_ONCE } from './list-sorted.js';

interface Modules extends Pick<RpcContext, 'reads'> {
  readonly view: Pick<JobsView, 'sortedJobs'>;
  readonly ownHistory: Pick<History, 'timeSlices'>;
}

export function countQueuedRpcs(modules: Modules) {
  return defineRpcs({
    countQueuedJobs: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs:countQueued',
        tag: 'jobs',
        summary: "Count a queue's jobs that are due before a time, or ready with certain priorities",
        inQuery: ['queue', 'dueBeforeMs', 'priorities'],
        required: ['queue'],
      },
      handler: unary(async (request, call) => {
        const { queue, dueBeforeMs, priorities } = countQueuedJobsFromWire(request);
        checkQueue(call, queue);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        const [due] = await countRanks(modules, { queue, sort: 'due' }, [[0, dueBeforeMs]], call);
        const ranges = priorities.map(priorityRank).map((rank): RankRange => [rank, rank + 1]);
        return { due, ready: await countRanks(modules, { queue, sort: 'priority' }, ranges, call) };
      }),
    },
  });
}

/** Builds the index in slices, if the queue has none yet, and then counts. */
async function countRanks(
  { view: { sortedJobs }, ownHistory }: Modules,
  index: SortedIndex,
  ranges: readonly RankRange[],
  call: CallContext,
): Promise<number[]> {
  while (!call.signal.aborted) {
    const counts = await ownHistory.timeSlices.run(() =>
      sortedJobs.build(index, INDEXED_AT_ONCE) ? sortedJobs.count(index, ranges) : undefined,
    );
    if (counts !== undefined) return counts;
  }
  throw new RequestRefusedError({ code: 'shuttingDown' });
}
