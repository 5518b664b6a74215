import { Heap } from '@synod/base';
import { withResources } from '@synod/jobs';
import type { JobId, QueueUsage, ReadyClass, ReadyJob, SharingView } from '@synod/jobs';
import type { Reservations } from '../reservations.js';
import { ClassMerge } from './class-merge.js';
import type { JobOrder } from './job-order.js';
import { dominantShare } from './shares.js';
import type { ClusterSize } from './shares.js';
import { TurnMerge } from './turn-merge.js';

/** A queue with ready jobs, and the values that rank it against other queues. */
interface RankedQueue {
  readonly jobs: JobOrder;
  readonly usage: QueueUsage;
  /** The capped priority of the queue's next job. */
  readonly priority: number;
  readonly sharePerWeight: number;
  readonly lastServed: number;
  readonly oldestJobId: JobId;
}

/**
 * Orders the jobs of a cluster whose queues have weights, turns or caps on priority (ADR 0034). Each queue orders its
 * own jobs, and this class chooses the queue that goes next.
 */
export class QueueMerge implements JobOrder {
  private readonly queues: Heap<RankedQueue>;
  private lastServed = 0;

  constructor(
    classes: Iterable<ReadyClass>,
    sharing: SharingView,
    private readonly size: ClusterSize,
    private readonly reservations: Pick<Reservations, 'ofQueue' | 'resourcesOfQueue'>,
    private readonly heldSlots: (queue: string, usage: QueueUsage) => number,
  ) {
    this.queues = new Heap(sharing.isWeighted ? isFirstByShare : isFirstByAge);
    for (const [queue, ownClasses] of groupByQueue(classes)) {
      const usage = sharing.usage(queue);
      const jobs = usage.isFair
        ? new TurnMerge(ownClasses, sharing, usage.maxPriority)
        : new ClassMerge(ownClasses.values());
      this.lastServed = Math.max(this.lastServed, usage.lastServed);
      this.rank(jobs, usage, usage.lastServed);
    }
  }

  get readyClass(): ReadyClass | undefined {
    return this.queues.first?.jobs.readyClass;
  }

  get job(): ReadyJob | undefined {
    return this.queues.first?.jobs.job;
  }

  advance(): void {
    const queue = this.queues.pop();
    if (queue === undefined) return;
    queue.jobs.advance();
    this.lastServed += 1;
    this.rank(queue.jobs, queue.usage, this.lastServed);
  }

  dropClass(): void {
    const queue = this.queues.pop();
    if (queue === undefined) return;
    queue.jobs.dropClass();
    this.rank(queue.jobs, queue.usage, queue.lastServed);
  }

  /** Adds a queue to the heap, unless it has no job left. Assignments that are still in flight count as running. */
  private rank(jobs: JobOrder, usage: QueueUsage, lastServed: number): void {
    const { job, readyClass } = jobs;
    if (job === undefined || readyClass === undefined) return;
    const running = this.heldSlots(readyClass.queue, usage) + this.reservations.ofQueue(readyClass.queue);
    const resources = withResources(usage.resources, this.reservations.resourcesOfQueue(readyClass.queue), 1);
    this.queues.push({
      jobs,
      usage,
      priority: Math.min(job.priority, usage.maxPriority),
      sharePerWeight: dominantShare({ running, resources }, this.size, usage.weight),
      lastServed,
      // A young job whose turn has come must not cost its fair queue the place that the queue's backlog has by age.
      oldestJobId: usage.isFair ? readyClass.first().jobId : job.jobId,
    });
  }
}

function isFirstByShare(left: RankedQueue, right: RankedQueue): boolean {
  if (left.priority !== right.priority) return left.priority > right.priority;
  if (left.sharePerWeight !== right.sharePerWeight) return left.sharePerWeight < right.sharePerWeight;
  return left.lastServed < right.lastServed;
}

function isFirstByAge(left: RankedQueue, right: RankedQueue): boolean {
  return left.priority === right.priority ? left.oldestJobId < right.oldestJobId : left.priority > right.priority;
}

function groupByQueue(classes: Iterable<ReadyClass>): ReadonlyMap<string, readonly ReadyClass[]> {
  const byQueue = new Map<string, ReadyClass[]>();
  for (const readyClass of classes) {
    const known = byQueue.get(readyClass.queue);
    if (known === undefined) byQueue.set(readyClass.queue, [readyClass]);
    else known.push(readyClass);
  }
  return byQueue;
}
