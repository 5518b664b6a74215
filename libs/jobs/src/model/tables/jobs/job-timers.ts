import { assert } from '@synod/base';
import { Column } from '../../../collections/column.js';
import type { JobHandle } from '../../storage/job-handles.js';
import { JobList } from '../../storage/job-list.js';
import type { JobStore } from '../../storage/job-store.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { UnsortedJobs } from '../../storage/unsorted-jobs.js';

/** The jobs that wait for a time, ordered by that time and then by id. The index is derived from the jobs. */
export class JobTimers {
  /** Each job's due time, or 0 if it has no timer. */
  private readonly dueTimes = new Column(Float64Array);
  private readonly jobs: JobList;
  private readonly restored: UnsortedJobs;

  constructor(private readonly store: JobStore) {
    this.jobs = new JobList(store.handles, this.dueTimes);
    this.restored = new UnsortedJobs(this.jobs, this.dueTimes);
  }

  get size(): number {
    return this.jobs.size;
  }

  get nextDueMs(): number | undefined {
    const first = this.jobs.first();
    return first === undefined ? undefined : this.dueTimes.get(first);
  }

  /** Loads the job with the earliest timer, if that timer is due at or before `timeMs`. */
  firstDue(timeMs: number): JobEntry | undefined {
    const first = this.jobs.first();
    return first !== undefined && this.dueTimes.get(first) <= timeMs ? this.store.load(first) : undefined;
  }

  countDue(timeMs: number): number {
    return this.jobs.countBefore({ rank: timeMs, slot: Infinity, index: 0 });
  }

  isDue(handle: JobHandle, timeMs: number): boolean {
    const dueMs = this.dueTimes.get(handle);
    return dueMs !== 0 && dueMs <= timeMs;
  }

  /** Sets, moves or clears the job's timer after the job has changed. */
  update(job: JobEntry): void {
    const { handle, dueMs, nextDueMs } = job;
    if (dueMs === nextDueMs) return;
    if (dueMs !== undefined) assert(this.jobs.remove(handle), 'J10 a timer is in the index', () => job.jobId);
    job.dueMs = nextDueMs;
    this.dueTimes.set(handle, nextDueMs ?? 0);
    if (nextDueMs !== undefined) this.jobs.insert(handle);
  }

  remove(job: JobEntry): void {
    if (job.dueMs !== undefined) assert(this.jobs.remove(job.handle), 'J10 a timer is in the index', () => job.jobId);
    job.dueMs = undefined;
    this.dueTimes.set(job.handle, 0);
  }

  /** Sets the timer of a job from a checkpoint. It takes effect in `finishRestore`. */
  restore(job: JobEntry): void {
    job.dueMs = job.nextDueMs;
    if (job.dueMs === undefined) return;
    this.dueTimes.set(job.handle, job.dueMs);
    this.restored.add(job.handle);
  }

  finishRestore(): Generator<void> {
    return this.restored.insertAll();
  }

  /** Returns the time under which the job is indexed, for invariant checks. */
  dueMsOf({ handle }: JobEntry): number | undefined {
    return this.jobs.has(handle) ? this.dueTimes.get(handle) : undefined;
  }
}
