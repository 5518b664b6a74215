import type { IQueueBackend } from 'bullmq';
import { countWaitingParents } from '../flows/parents.js';
import { chunksOf } from '../lists.js';
import { readQueue, type Scope } from '../scope.js';
import { stateOfType } from './list.js';
import { negated } from './spec.js';

const PRIORITIES_PER_REQUEST = 1_000;
/** A larger number doesn't fit in a request, and no job has such a priority. */
const MAX_PRIORITY = 2 ** 31 - 1;

export function countMethods(scope: Scope) {
  async function countDue(beforeMs: number): Promise<number> {
    const request = { queue: scope.queue, dueBeforeMs: Math.max(0, beforeMs) };
    return (await scope.client.bullmqReads.countQueued(request)).due;
  }

  async function countByPriority(priorities: readonly number[]): Promise<Map<number, number>> {
    const counts = new Map<number, number>();
    const possible = priorities.filter((priority) => Number.isInteger(priority) && Math.abs(priority) <= MAX_PRIORITY);
    for (const chunk of chunksOf(possible, PRIORITIES_PER_REQUEST)) {
      const request = { queue: scope.queue, priorities: chunk.map(negated) };
      const { ready } = await scope.client.bullmqReads.countQueued(request);
      for (const [index, priority] of chunk.entries()) counts.set(priority, ready[index] ?? 0);
    }
    return counts;
  }

  return {
    async getCounts(types, dueBeforeMs) {
      const [queue, parents, due] = await Promise.all([
        readQueue(scope),
        types.includes('waiting-children') ? countWaitingParents(scope) : 0,
        dueBeforeMs === undefined ? undefined : countDue(dueBeforeMs),
      ]);
      const counts: Record<string, number | undefined> = {
        waiting: (queue?.ready ?? 0) - (queue?.readyWithPriority ?? 0),
        prioritized: queue?.readyWithPriority,
        delayed: due ?? queue?.waiting,
        active: queue?.running,
        completed: queue?.keptSucceeded,
        failed: queue?.keptFailed,
        'waiting-children': parents,
      };
      return types.map((type) => counts[stateOfType(type)] ?? 0);
    },

    async getCountsPerPriority(priorities) {
      const { ready = 0, readyWithPriority = 0, readyByPriority = {} } = (await readQueue(scope)) ?? {};
      const listed = new Map(Object.entries(readyByPriority).map(([priority, jobs]) => [-Number(priority), jobs]));
      // The queue's record leaves the counts out if there are very many priorities.
      const counts = readyWithPriority > 0 && listed.size === 0 ? await countByPriority(priorities) : listed;
      counts.set(0, ready - readyWithPriority);
      return priorities.map((priority) => counts.get(priority) ?? 0);
    },
  } satisfies Partial<IQueueBackend>;
}
