import type { IQueueBackend } from 'bullmq';
import { countWaitingParents } from '../flows/parents.js';
import { collect } from '../lists.js';
import { readQueue, type Scope } from '../scope.js';
import { jobsIn, stateOfType } from './list.js';
import { negated } from './spec.js';

export function countMethods(scope: Scope) {
  return {
    async getCounts(types, dueByMs) {
      const [queue, parents] = await Promise.all([
        readQueue(scope),
        types.includes('waiting-children') ? countWaitingParents(scope) : 0,
      ]);
      const counts: Record<string, number | undefined> = {
        waiting: (queue?.ready ?? 0) - (queue?.readyWithPriority ?? 0),
        prioritized: queue?.readyWithPriority,
        delayed: queue?.waiting,
        active: queue?.running,
        completed: queue?.keptSucceeded,
        failed: queue?.keptFailed,
        'waiting-children': parents,
      };
      if (dueByMs !== undefined) {
        const delayed = await collect(jobsIn(scope, 'delayed'));
        counts['delayed'] = delayed.filter(({ waitsUntilMs = 0 }) => waitsUntilMs <= dueByMs).length;
      }
      return types.map((type) => counts[stateOfType(type)] ?? 0);
    },

    async getCountsPerPriority(priorities) {
      const { ready = 0, readyWithPriority = 0, readyByPriority = {} } = (await readQueue(scope)) ?? {};
      const counts = new Map(Object.entries(readyByPriority).map(([priority, jobs]) => [-Number(priority), jobs]));
      // The queue's record leaves the counts out if there are very many priorities.
      if (readyWithPriority > 0 && counts.size === 0) {
        for await (const { spec } of jobsIn(scope, 'prioritized')) {
          const priority = negated(spec.priority);
          counts.set(priority, (counts.get(priority) ?? 0) + 1);
        }
      }
      counts.set(0, ready - readyWithPriority);
      return priorities.map((priority) => counts.get(priority) ?? 0);
    },
  } satisfies Partial<IQueueBackend>;
}
