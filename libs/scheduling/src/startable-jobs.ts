import type { JobsView, QueueRecord } from '@synod/jobs';

/**
 * Counts the jobs of a queue that would start now if there were enough suitable workers. It reads only the queue's
 * counters, so its cost doesn't depend on the backlog.
 */
export function startableJobs(
  view: Pick<JobsView, 'hold' | 'queueRoom'>,
  { queue, counts, beyondKeyRoom }: QueueRecord,
): number {
  if (view.hold !== undefined) return 0;
  return Math.min(counts.ready - beyondKeyRoom, view.queueRoom(queue));
}
