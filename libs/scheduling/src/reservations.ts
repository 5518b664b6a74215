import { assert } from '@synod/base';
import type { JobId, ProposedAssignment, Resources, WorkerRecord } from '@synod/jobs';
import { hasResources, withResources } from '@synod/jobs';

interface Reserved {
  readonly proposed: ProposedAssignment;
  readonly queue: string;
  readonly limitKey: string | undefined;
  readonly resources: Resources | undefined;
}

/**
 * Tracks the job assignments that have been proposed to the log but not yet committed or rejected. Each one reserves
 * its job, capacity on its worker, and a place within the limits of its queue and key, so that these aren't given
 * out twice.
 */
export class Reservations {
  /** The suspects among the proposed jobs. `IsolationRound` adds them, and they are freed with their reservations. */
  readonly suspects = new Map<JobId, { readonly workerId: string; readonly maxNeighbours: number }>();
  private readonly byJob = new Map<JobId, Reserved>();
  private readonly byWorker = new Map<string, number>();
  private readonly byQueue = new Map<string, number>();
  /** For each limit key, the counts by queue. */
  private readonly byKey = new Map<string, Map<string, number>>();
  private readonly resources = new Map<string, Resources>();
  private readonly resourcesByQueue = new Map<string, Resources>();

  get size(): number {
    return this.byJob.size;
  }

  jobIds(): JobId[] {
    return [...this.byJob.keys()];
  }

  has(jobId: JobId): boolean {
    return this.byJob.has(jobId);
  }

  add(proposed: ProposedAssignment, queue: string, resources?: Resources, limitKey?: string): void {
    assert(!this.byJob.has(proposed.jobId), 'one proposal for a job at a time', () => proposed.jobId);
    this.byJob.set(proposed.jobId, { proposed, queue, limitKey, resources });
    if (resources !== undefined) this.hold(proposed.workerId, queue, resources, 1);
    this.byWorker.set(proposed.workerId, (this.byWorker.get(proposed.workerId) ?? 0) + 1);
    if (!proposed.prefetch) this.byQueue.set(queue, (this.byQueue.get(queue) ?? 0) + 1);
    if (limitKey !== undefined) this.countKey(limitKey, queue, 1);
  }

  /**
   * Releases what a proposed job assignment had reserved. Does nothing if the job is now reserved by a different
   * proposal. That can happen when this node loses and regains leadership, and the result of its old proposal arrives
   * late.
   */
  free(settled: ProposedAssignment): void {
    const reserved = this.byJob.get(settled.jobId);
    if (reserved === undefined) return;
    const { proposed, queue, limitKey } = reserved;
    if (proposed.jobRevision !== settled.jobRevision || proposed.workerId !== settled.workerId) return;
    this.byJob.delete(settled.jobId);
    this.suspects.delete(settled.jobId);
    lower(this.byWorker, settled.workerId);
    if (!proposed.prefetch) lower(this.byQueue, queue);
    if (reserved.resources !== undefined) this.hold(settled.workerId, queue, reserved.resources, -1);
    if (limitKey !== undefined) this.countKey(limitKey, queue, -1);
  }

  private countKey(limitKey: string, queue: string, sign: 1 | -1): void {
    const byQueue = this.byKey.get(limitKey) ?? new Map<string, number>();
    if (sign > 0) byQueue.set(queue, (byQueue.get(queue) ?? 0) + 1);
    else lower(byQueue, queue);
    if (byQueue.size === 0) this.byKey.delete(limitKey);
    else this.byKey.set(limitKey, byQueue);
  }

  private hold(workerId: string, queue: string, change: Resources, sign: 1 | -1): void {
    addResources(this.resources, workerId, change, sign);
    addResources(this.resourcesByQueue, queue, change, sign);
  }

  /** Whether the worker has the `wanted` resources free, counting both its active jobs and those proposed for it. */
  hasFree({ workerId, labels, heldResources }: WorkerRecord, wanted: Resources): boolean {
    return hasResources(labels, wanted, withResources(heldResources, this.resources.get(workerId), 1));
  }

  /** The number of this queue's jobs whose assignment to a worker is proposed but not yet committed, apart from prefetches. */
  ofQueue(queue: string): number {
    return this.byQueue.get(queue) ?? 0;
  }

  /** The same for several queues together. */
  ofQueues(queues: readonly string[]): number {
    return sumOf(this.byQueue, queues);
  }

  /** The number of proposed jobs that have this key, and are in one of these queues. */
  ofKey(limitKey: string, queues: readonly string[]): number {
    const byQueue = this.byKey.get(limitKey);
    return byQueue === undefined ? 0 : sumOf(byQueue, queues);
  }

  /** The resources that this queue's proposed assignments reserve. */
  resourcesOfQueue(queue: string): Resources | undefined {
    return this.resourcesByQueue.get(queue);
  }

  clear(): void {
    this.byJob.clear();
    this.suspects.clear();
    this.byWorker.clear();
    this.byQueue.clear();
    this.byKey.clear();
    this.resources.clear();
    this.resourcesByQueue.clear();
  }

  /** Yields the worker id of each assignment in this queue that is proposed but not yet committed. */
  *workersOf(queue: string): IterableIterator<string> {
    for (const reserved of this.byJob.values()) if (reserved.queue === queue) yield reserved.proposed.workerId;
  }

  /** For each worker id, the number of job assignments that are proposed but not yet committed. */
  counts(): ReadonlyMap<string, number> {
    return this.byWorker;
  }
}

function addResources(totals: Map<string, Resources>, name: string, change: Resources, sign: 1 | -1): void {
  const total = withResources(totals.get(name), change, sign);
  if (total === undefined) totals.delete(name);
  else totals.set(name, total);
}

function sumOf(counts: ReadonlyMap<string, number>, names: readonly string[]): number {
  return names.reduce((sum, name) => sum + (counts.get(name) ?? 0), 0);
}

function lower(counts: Map<string, number>, name: string): void {
  const left = (counts.get(name) ?? 0) - 1;
  assert(left >= 0, 'reservations are freed once', () => name);
  if (left === 0) counts.delete(name);
  else counts.set(name, left);
}
