import type { QueueRecord } from '../../records/queues/queue.js';

/** A queue's record lists at most this many priorities, because the planner reads records often. */
export const MAX_LISTED_PRIORITIES = 100;

/** Counts a queue's ready jobs whose priority is not 0. */
export class PriorityCounts {
  private readonly byPriority = new Map<number, number>();
  private total = 0;

  add(priority: number, jobs: 1 | -1): void {
    const count = (this.byPriority.get(priority) ?? 0) + jobs;
    if (count === 0) this.byPriority.delete(priority);
    else this.byPriority.set(priority, count);
    this.total += jobs;
  }

  toRecord(): Pick<QueueRecord, 'readyWithPriority' | 'readyByPriority'> {
    if (this.total === 0) return {};
    if (this.byPriority.size > MAX_LISTED_PRIORITIES) return { readyWithPriority: this.total };
    return { readyWithPriority: this.total, readyByPriority: Object.fromEntries(this.byPriority) };
  }
}
