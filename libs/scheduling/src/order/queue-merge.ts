import { Heap } from '@synod/base';
import { waitsForTurn, withResources } from '@synod/jobs';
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
  /** 0 unless some queue has a weight. */
  readonly sharePerWeight: number;
  readonly lastServed: number;
  readonly oldestJobId: JobId;
}

/**
 * Orders the jobs of a cluster whose queues have weights, turns or caps on priority (ADR 0034). Each queue orders its
 * own jobs, and this class chooses the queue that goes next.
 *
 * The jobs of Celery workers are in a heap of their own, in which the queues take turns. The job whose turn has come
 * competes with all other jobs by priority and age.
 */
export class QueueMerge implements JobOrder {
  private readonly queuesInTurn = new Heap(isFirstByTurn);
  private readonly otherQueues: Heap<RankedQueue>;
  private lastServed = 0;

  constructor(
    classes: Iterable<ReadyClass>,
    private readonly sharing: SharingView,
    handlersInTurn: ReadonlySet<string>,
    private readonly size: ClusterSize,
    private readonly reservations: Pick<Reservations, 'has' | 'ofQueue' | 'resourcesOfQueue'>,
    private readonly heldSlots: (queue: string, usage: QueueUsage) => number,
  ) {
    this.otherQueues = new Heap(sharing.isWeighted ? isFirstByShare : isFirstByAge);
    const inTurn: ReadyClass[] = [];
    const others: ReadyClass[] = [];
    for (const readyClass of classes) (waitsForTurn(handlersInTurn, readyClass) ? inTurn : others).push(readyClass);
    this.fill(this.queuesInTurn, inTurn, (usage) => usage.lastTurn);
    this.fill(this.otherQueues, others, (usage) => usage.lastServed);
  }

  get readyClass(): ReadyClass | undefined {
    return this.nextHeap.first?.jobs.readyClass;
  }

  get job(): ReadyJob | undefined {
    return this.nextHeap.first?.jobs.job;
  }

  advance(): void {
    const heap = this.nextHeap;
    const queue = heap.pop();
    if (queue === undefined) return;
    // A job that can't be assigned must not use up its queue's turn in every plan.
    const isServed = this.reservations.has((queue.jobs.job as ReadyJob).jobId);
    queue.jobs.advance();
    this.lastServed += 1;
    this.rank(heap, queue.jobs, queue.usage, isServed ? this.lastServed : queue.lastServed);
  }

  dropClass(): void {
    const heap = this.nextHeap;
    const queue = heap.pop();
    if (queue === undefined) return;
    queue.jobs.dropClass();
    this.rank(heap, queue.jobs, queue.usage, queue.lastServed);
  }

  /** The heap whose first queue has the current job. */
  private get nextHeap(): Heap<RankedQueue> {
    const inTurn = this.queuesInTurn.first;
    const other = this.otherQueues.first;
    const isInTurn = inTurn !== undefined && (other === undefined || isFirstByAge(inTurn, other));
    return isInTurn ? this.queuesInTurn : this.otherQueues;
  }

  private fill(heap: Heap<RankedQueue>, classes: readonly ReadyClass[], servedAt: (usage: QueueUsage) => number): void {
    for (const [queue, ownClasses] of groupByQueue(classes)) {
      const usage = this.sharing.usage(queue);
      const jobs = usage.isFair
        ? new TurnMerge(ownClasses, this.sharing, usage.maxPriority)
        : new ClassMerge(ownClasses.values());
      this.lastServed = Math.max(this.lastServed, servedAt(usage));
      this.rank(heap, jobs, usage, servedAt(usage));
    }
  }

  /** Adds a queue to the heap, unless it has no job left. */
  private rank(heap: Heap<RankedQueue>, jobs: JobOrder, usage: QueueUsage, lastServed: number): void {
    const { job, readyClass } = jobs;
    if (job === undefined || readyClass === undefined) return;
    heap.push({
      jobs,
      usage,
      priority: Math.min(job.priority, usage.maxPriority),
      sharePerWeight: this.sharing.isWeighted ? this.sharePerWeight(readyClass.queue, usage) : 0,
      lastServed,
      // A young job whose turn has come must not cost its fair queue the place that the queue's backlog has by age.
      oldestJobId: usage.isFair ? readyClass.first().jobId : job.jobId,
    });
  }

  /** Assignments that are still in flight count as running. */
  private sharePerWeight(queue: string, usage: QueueUsage): number {
    const running = this.heldSlots(queue, usage) + this.reservations.ofQueue(queue);
    const resources = withResources(usage.resources, this.reservations.resourcesOfQueue(queue), 1);
    return dominantShare({ running, resources }, this.size, usage.weight);
  }
}

function isFirstByTurn(left: RankedQueue, right: RankedQueue): boolean {
  return left.priority === right.priority ? left.lastServed < right.lastServed : left.priority > right.priority;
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
