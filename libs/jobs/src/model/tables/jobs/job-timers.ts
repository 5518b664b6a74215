import { assert } from '@synod/base';
import { Column } from '../../../collections/column.js';
import { TimerIndex } from '../../../collections/timer-index.js';
import type { Timed } from '../../../collections/timer-index.js';
import type { JobHandle, JobHandles } from '../../storage/job-handles.js';
import { JobList } from '../../storage/job-list.js';
import type { JobStore } from '../../storage/job-store.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { isOlder } from '../../storage/ordered-jobs.js';
import { UnsortedJobs } from '../../storage/unsorted-jobs.js';

/** A queue that has jobs whose timers are due. */
export interface DueQueue {
  readonly queue: string;
  readonly dueCount: number;
}

/** The jobs of one queue that wait for a time. As a timer, it is due when its first job is. */
class TimersOfQueue implements Timed {
  dueMs = 0;
  timerPlace = -1;
  readonly timerKind = 'queue';
  readonly jobs: JobList;

  constructor(
    readonly queue: string,
    private readonly handles: JobHandles,
    dueTimes: Column,
  ) {
    this.jobs = new JobList(handles, dueTimes);
  }

  firesBefore(other: Timed): boolean {
    const { handles } = this;
    return isOlder(handles.orderOf(this.first), handles.orderOf((other as TimersOfQueue).first));
  }

  /** Only a queue that has timers is in the index. */
  get first(): JobHandle {
    return this.jobs.first() as JobHandle;
  }
}

/** The jobs from a checkpoint until they are sorted. Each remembers its queue as a number, outside the heap. */
class RestoredTimers {
  readonly jobs: UnsortedJobs;
  private readonly queues: TimersOfQueue[] = [];
  private readonly numbersOfQueues = new Map<TimersOfQueue, number>();
  private readonly queueNumbers = new Column(Int32Array);

  constructor(dueTimes: Column) {
    this.jobs = new UnsortedJobs(this, dueTimes);
  }

  add(handle: JobHandle, timers: TimersOfQueue): void {
    if (!this.numbersOfQueues.has(timers)) this.numbersOfQueues.set(timers, this.queues.push(timers) - 1);
    this.queueNumbers.set(handle, this.numbersOfQueues.get(timers) as number);
    this.jobs.add(handle);
  }

  insert(handle: JobHandle): boolean {
    return (this.queues[this.queueNumbers.get(handle)] as TimersOfQueue).jobs.insert(handle);
  }
}

/** The jobs that wait for a time: by queue, and there by that time and then by id. The index is derived from the jobs. */
export class JobTimers {
  /** Each job's due time, or 0 if it has no timer. */
  private readonly dueTimes = new Column(Float64Array);
  private readonly byQueue = new Map<string, TimersOfQueue>();
  private readonly queuesByTime = new TimerIndex();
  private count = 0;
  private restored: RestoredTimers | undefined = undefined;

  constructor(private readonly store: JobStore) {}

  get size(): number {
    return this.count;
  }

  get nextDueMs(): number | undefined {
    return this.queuesByTime.nextDueMs;
  }

  /** Loads the job with the earliest timer, if that timer is due at or before `timeMs`. */
  firstDue(timeMs: number): JobEntry | undefined {
    const timers = this.queuesByTime.firstDue(timeMs) as TimersOfQueue | undefined;
    return timers && this.store.load(timers.first);
  }

  /** Like {@link firstDue}, among the jobs of one queue. */
  firstDueIn(queue: string, timeMs: number): JobEntry | undefined {
    const timers = this.byQueue.get(queue);
    return timers !== undefined && timers.dueMs <= timeMs ? this.store.load(timers.first) : undefined;
  }

  /** Returns up to `limit` queues with timers that are due at `timeMs`, starting with the one that has waited longest. */
  dueQueues(timeMs: number, limit: number): DueQueue[] {
    const due = this.queuesByTime.earliestDue(timeMs, limit) as TimersOfQueue[];
    const end = { rank: timeMs, slot: Infinity, index: 0 };
    return due.map(({ queue, jobs }) => ({ queue, dueCount: jobs.countBefore(end) }));
  }

  isDue(handle: JobHandle, timeMs: number): boolean {
    const dueMs = this.dueTimes.get(handle);
    return dueMs !== 0 && dueMs <= timeMs;
  }

  /** Whether the job has a timer in this queue. Unlike a look at the job, this unpacks nothing. */
  isIn(queue: string, handle: JobHandle): boolean {
    return this.byQueue.get(queue)?.jobs.has(handle) === true;
  }

  /** Sets, moves or clears the job's timer after the job has changed. */
  update(job: JobEntry): void {
    const { handle, nextDueMs } = job;
    if (job.dueMs === nextDueMs) return;
    this.remove(job);
    if (nextDueMs === undefined) return;
    job.dueMs = nextDueMs;
    this.dueTimes.set(handle, nextDueMs);
    const timers = this.ensure(job.terms.queue);
    timers.jobs.insert(handle);
    this.count += 1;
    if (timers.first === handle) this.reorder(timers);
  }

  /** Clears the job's timer. Call this before the job's queue changes. */
  remove(job: JobEntry): void {
    const { handle } = job;
    if (job.dueMs === undefined) return;
    const timers = this.ensure(job.terms.queue);
    const wasFirst = timers.first === handle;
    assert(timers.jobs.remove(handle), 'J10 a timer is in the index', () => job.jobId);
    this.count -= 1;
    job.dueMs = undefined;
    this.dueTimes.set(handle, 0);
    if (wasFirst) this.reorder(timers);
  }

  /** Sets the timer of a job from a checkpoint. It takes effect in `finishRestore`. */
  restore(job: JobEntry): void {
    job.dueMs = job.nextDueMs;
    if (job.dueMs === undefined) return;
    this.dueTimes.set(job.handle, job.dueMs);
    this.count += 1;
    this.restored ??= new RestoredTimers(this.dueTimes);
    this.restored.add(job.handle, this.ensure(job.terms.queue));
  }

  *finishRestore(): Generator<void> {
    if (this.restored !== undefined) yield* this.restored.jobs.insertAll();
    this.restored = undefined;
    for (const timers of this.byQueue.values()) this.reorder(timers);
  }

  /** Returns the time under which the job is indexed, for invariant checks. */
  dueMsOf({ handle, terms }: JobEntry): number | undefined {
    return this.isIn(terms.queue, handle) ? this.dueTimes.get(handle) : undefined;
  }

  /** Throws unless the queues are in the order of their first timers. */
  check(): void {
    this.queuesByTime.check();
    assert(this.queuesByTime.size === this.byQueue.size, 'J10 each queue with timers is in the index');
    for (const { queue, dueMs, first } of this.byQueue.values()) {
      assert(dueMs === this.dueTimes.get(first), 'J10 a queue is due when its first job is', () => queue);
    }
  }

  private ensure(queue: string): TimersOfQueue {
    let timers = this.byQueue.get(queue);
    if (timers === undefined) {
      timers = new TimersOfQueue(queue, this.store.handles, this.dueTimes);
      this.byQueue.set(queue, timers);
    }
    return timers;
  }

  /** Call this when a queue has another first job. Its place may change even if that job is due at the same time. */
  private reorder(timers: TimersOfQueue): void {
    this.queuesByTime.set(timers, undefined);
    if (timers.jobs.size === 0) this.byQueue.delete(timers.queue);
    else this.queuesByTime.set(timers, this.dueTimes.get(timers.first));
  }
}
