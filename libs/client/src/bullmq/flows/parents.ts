// A job that waits for its children is a step whose turn has not come. A workflow has a label for each queue in which it
// has such steps, by which the cluster finds it even after it has moved to the history.
import type { Job } from '../../index.js';
import { findStep } from '../jobs/find.js';
import { mapInParallel } from '../lists.js';
import type { Scope } from '../scope.js';

export const FLOW_LABELS = { 'bullmq.flow': 'true' };

export function parentLabelOf(queue: string): Record<string, string> {
  return { [`bullmq.parent.${queue}`]: 'true' };
}

export function countWaitingParents({ client, queue }: Scope): Promise<number> {
  return client.bullmqReads.countWaitingSteps({ queue, labels: parentLabelOf(queue) });
}

/** Returns `count` of the jobs that wait for their children, from the position `offset` on. */
export async function waitingParents(scope: Scope, oldestFirst: boolean, offset = 0, count = Infinity): Promise<Job[]> {
  const { client, queue } = scope;
  const ids = await client.bullmqReads.listWaitingSteps(
    { queue, labels: parentLabelOf(queue) },
    { oldestFirst, offset, count },
  );
  const parents = await mapInParallel(ids, (id) => {
    const [jobId = '', step = ''] = id.split('.');
    // The cluster lists no step of a cancelled workflow.
    return findStep(scope, { jobId, cancelRequested: false }, step);
  });
  return parents.filter((job) => job !== undefined);
}
