import { offeredResources, withResources } from '@synod/jobs';
import { isPauseBlock } from '@synod/jobs';
import type { JobsView, QueueUsage, Resources, WorkerRecord } from '@synod/jobs';

/** What all online workers offer together. */
export interface ClusterSize {
  readonly capacity: number;
  readonly resources: Resources;
}

/** A queue's share of the cluster, beside the share that its weight entitles it to. Both are from 0 to 1. */
export interface QueueShare {
  readonly weight: number;
  /** The largest fraction that the queue uses of the cluster's capacity, or of any one resource. */
  readonly share: number;
  /** The queue's weight divided by the weights of all busy queues. 0 if the queue runs nothing and can start nothing. */
  readonly fairShare: number;
}

export function clusterSize(workers: readonly WorkerRecord[]): ClusterSize {
  let capacity = 0;
  let resources: Resources | undefined;
  for (const worker of workers) {
    if (worker.state !== 'online') continue;
    capacity += worker.capacity;
    resources = withResources(resources, offeredResources(worker.labels), 1);
  }
  return { capacity, resources: resources ?? {} };
}

/**
 * Returns the largest fraction that is used of the cluster's capacity or of any one resource, divided by `weight`.
 * Each fraction takes a single division, so that equal shares compare as equal.
 */
export function dominantShare(used: Pick<QueueUsage, 'running' | 'resources'>, size: ClusterSize, weight = 1): number {
  let share = size.capacity === 0 ? 0 : used.running / (size.capacity * weight);
  for (const [name, amount] of Object.entries(used.resources ?? {})) {
    const offered = size.resources[name] ?? 0;
    if (offered > 0) share = Math.max(share, amount / (offered * weight));
  }
  return share;
}

/** Returns how many slots the queue holds. Its prefetched jobs that wait for a slot hold none. */
export function heldSlots(view: Partial<Pick<JobsView, 'prefetching'>>, queue: string, usage: QueueUsage): number {
  return usage.running - (view.prefetching?.slotWaits().byQueue.get(queue)?.count ?? 0);
}

/** Returns the share of each queue, by the queue's name. */
export function queueShares(
  view: Pick<JobsView, 'workers' | 'queues' | 'queueBlock' | 'sharing' | 'prefetching'>,
): ReadonlyMap<string, QueueShare> {
  const size = clusterSize(view.workers());
  const queues = view.queues().map(({ queue, counts, waitingForKey }) => {
    const usage = view.sharing.usage(queue);
    return {
      queue,
      usage,
      isBusy: usage.running > 0 || (!isPauseBlock(view.queueBlock(queue)) && counts.ready > waitingForKey),
    };
  });
  const busyWeight = queues.reduce((sum, { usage, isBusy }) => (isBusy ? sum + usage.weight : sum), 0);
  const shares = new Map<string, QueueShare>();
  for (const { queue, usage, isBusy } of queues) {
    const used = { running: heldSlots(view, queue, usage), resources: usage.resources };
    // The prefetched attempts of older workers can take a queue beyond the cluster's capacity.
    const share = Math.min(1, dominantShare(used, size));
    shares.set(queue, { weight: usage.weight, share, fairShare: isBusy ? usage.weight / busyWeight : 0 });
  }
  return shares;
}
