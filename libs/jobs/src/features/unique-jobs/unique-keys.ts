import { ShardedMap } from '../../collections/sharded-map.js';
import { FINAL_JOB_STATES } from '../jobs/job.js';
import type { JobSpec } from '../jobs/job.js';
import type { JobEntry } from '../jobs/state/job-entry.js';

/** A unique key, and the queue in which it applies. */
export type KeyInQueue = Pick<JobSpec, 'queue' | 'uniqueKey'>;

export function hasUniqueKey({ uniqueKey }: KeyInQueue): boolean {
  return uniqueKey !== undefined;
}

/** Joins a queue and a unique key into one map key. A queue's name contains no spaces. */
export function scopedKey(queue: string, uniqueKey: string): string {
  return `${queue} ${uniqueKey}`;
}

/**
 * Whether an unfinished job counts as started. A job starts with its first assignment. A workflow or array starts when
 * it begins to create child jobs.
 */
export function hasStarted(job: JobEntry): boolean {
  return job.attempts.length > 0 || job.state === 'running';
}

/**
 * Finds unfinished jobs by queue and unique key. A key has at most one started job, and at most one pending job, which
 * has never started. The index is derived from the jobs, so checkpoints don't store it.
 */
export class UniqueKeys {
  private readonly startedJobs = new ShardedMap<JobEntry>();
  private readonly pendingJobs = new ShardedMap<JobEntry>();

  get jobCount(): number {
    return this.startedJobs.size + this.pendingJobs.size;
  }

  started({ queue, uniqueKey }: KeyInQueue): JobEntry | undefined {
    return uniqueKey === undefined ? undefined : this.startedJobs.get(scopedKey(queue, uniqueKey));
  }

  pending({ queue, uniqueKey }: KeyInQueue): JobEntry | undefined {
    return uniqueKey === undefined ? undefined : this.pendingJobs.get(scopedKey(queue, uniqueKey));
  }

  /** Returns the key's started job, or else its pending job. Undefined if the key is free. */
  holder(key: KeyInQueue): JobEntry | undefined {
    return this.started(key) ?? this.pending(key);
  }

  /** Whether another job with this job's key has started and is unfinished. */
  isBlocked(job: JobEntry): boolean {
    const started = this.started(job.terms);
    return started !== undefined && started !== job;
  }

  /** Updates the index after a job has changed. */
  update(job: JobEntry): void {
    const { queue, uniqueKey } = job.terms;
    if (uniqueKey === undefined) return;
    this.remove(job);
    if (FINAL_JOB_STATES.has(job.state)) return;
    const jobs = hasStarted(job) ? this.startedJobs : this.pendingJobs;
    jobs.set(scopedKey(queue, uniqueKey), job);
  }

  /** Removes a job from the index. Call this before the job's queue changes. */
  remove(job: JobEntry): void {
    const { queue, uniqueKey } = job.terms;
    if (uniqueKey === undefined) return;
    const key = scopedKey(queue, uniqueKey);
    if (this.startedJobs.get(key) === job) this.startedJobs.delete(key);
    if (this.pendingJobs.get(key) === job) this.pendingJobs.delete(key);
  }
}
