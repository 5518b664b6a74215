import { Column } from '../../../collections/column.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { FINAL_JOB_STATES } from '../../records/jobs/job.js';
import type { JobSpec } from '../../records/jobs/job.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { JobList } from '../../storage/job-list.js';
import type { JobStore } from '../../storage/job-store.js';
import { UnsortedJobs } from '../../storage/unsorted-jobs.js';
import { isCancelledOrCleaningUp } from '../../records/jobs/phase.js';

/** A unique key, and the queue in which it applies. */
export type KeyInQueue = Pick<JobSpec, 'queue' | 'uniqueKey' | 'onDuplicate'>;

/** Returns the key that a job competes for. With the policy `allow`, it competes for none. */
export function exclusiveKey({ uniqueKey, onDuplicate }: KeyInQueue): string | undefined {
  return onDuplicate === 'allow' ? undefined : uniqueKey;
}

/** Whether a job competes for a key. */
export function hasUniqueKey(key: KeyInQueue): boolean {
  return exclusiveKey(key) !== undefined;
}

/** Whether a duplicate with this policy gives its spec to the key's pending job. */
export function replacesPending({ onDuplicate }: Pick<JobSpec, 'onDuplicate'>): boolean {
  return onDuplicate === 'replace' || onDuplicate === 'cancel';
}

function hasKey({ terms }: JobEntry, { queue, uniqueKey }: KeyInQueue): boolean {
  return terms.uniqueKey === uniqueKey && terms.queue === queue;
}

/** Joins a queue and a unique key into one map key. A queue's name contains no spaces. */
export function scopedKey(queue: string, uniqueKey: string): string {
  return `${queue} ${uniqueKey}`;
}

/**
 * Whether an unfinished job counts as started. A job starts with its first assignment. A workflow or array starts when
 * it begins to create child jobs. A job that shares its key counts as started even without an attempt.
 */
export function hasStarted(job: JobEntry): boolean {
  return job.attempts.length > 0 || job.state === 'running' || job.journal?.sharesKey === true;
}

/** Whether a job that shares its unique key lets the other jobs run during its wait. */
function isIdle({ waitReason }: JobEntry): boolean {
  return waitReason === 'message' || waitReason === 'delay' || waitReason === 'overlap';
}

/**
 * Finds unfinished jobs by queue and unique key. A key has at most one started job, and at most one pending job, which
 * has never started. The index is derived from the jobs, so checkpoints don't store it.
 *
 * Only the retry of a consumer gives a key several started jobs. They are all marked with `sharesKey`, and take turns:
 * at most one of them is active, and each of the others is idle or queued.
 *
 * The jobs are sorted by a hash of their key, so that the keys themselves can stay in the packed jobs.
 */
export class UniqueKeys {
  private readonly hashes = new Column(Int32Array);
  private readonly lanes = new HashLanes();
  private readonly startedJobs: JobList;
  private readonly pendingJobs: JobList;
  private readonly activeSharers: JobList;
  private readonly queuedSharers: JobList;
  private readonly restoredPending: UnsortedJobs;

  constructor(private readonly store: JobStore) {
    this.startedJobs = new JobList(store.handles, this.hashes);
    this.pendingJobs = new JobList(store.handles, this.hashes);
    this.activeSharers = new JobList(store.handles, this.hashes);
    this.queuedSharers = new JobList(store.handles, this.hashes);
    this.restoredPending = new UnsortedJobs(this.pendingJobs, this.hashes);
  }

  get jobCount(): number {
    return this.startedJobs.size + this.pendingJobs.size;
  }

  /** Returns the key's oldest started job. */
  started(key: KeyInQueue): JobEntry | undefined {
    return this.find(this.startedJobs, key);
  }

  pending(key: KeyInQueue): JobEntry | undefined {
    return this.find(this.pendingJobs, key);
  }

  /** Returns the oldest started job that waits for its turn. */
  queued(key: KeyInQueue): JobEntry | undefined {
    return this.find(this.queuedSharers, key);
  }

  /** Returns the job that gets the key next. */
  nextInLine(key: KeyInQueue): JobEntry | undefined {
    return key.uniqueKey === undefined ? undefined : (this.queued(key) ?? this.pending(key));
  }

  /** Returns the key's newest started job that is not being cancelled. */
  newestStarted(key: KeyInQueue): JobEntry | undefined {
    const oldest = this.started(key);
    if (!oldest?.journal?.sharesKey) return oldest && isCancelledOrCleaningUp(oldest) ? undefined : oldest;
    const hash = this.hashes.get(oldest.handle);
    for (const handle of this.startedJobs.descending({ rank: hash, slot: Infinity, index: 0 })) {
      if (this.hashes.get(handle) !== hash) break;
      const job = this.store.load(handle);
      if (hasKey(job, key) && !isCancelledOrCleaningUp(job)) return job;
    }
    return undefined;
  }

  /** Returns the oldest other started job with this job's key that is not being cancelled, or else the pending job. */
  successorOf({ terms, handle }: JobEntry): JobEntry | undefined {
    const started = this.find(
      this.startedJobs,
      terms,
      (other) => other.handle !== handle && !isCancelledOrCleaningUp(other),
    );
    return started ?? this.pending(terms);
  }

  /** Returns the key's active or started job, or else its pending job. Undefined if the key is free. */
  holder(key: KeyInQueue): JobEntry | undefined {
    return this.find(this.activeSharers, key) ?? this.started(key) ?? this.pending(key);
  }

  /**
   * Returns the job that a submission would be merged into, if its key is not reserved. A started job that is
   * being cancelled takes no duplicates, because their work would never be done.
   */
  mergeTarget(spec: JobSpec): JobEntry | undefined {
    const pending = this.pending(spec);
    const joinsStarted = spec.onDuplicate === 'drop' || spec.uniqueForMs !== undefined;
    if (pending !== undefined || !joinsStarted) return pending;
    return this.newestStarted(spec);
  }

  /** Returns the started job that a submission would cancel. */
  cancelTarget(spec: JobSpec): JobEntry | undefined {
    return spec.onDuplicate === 'cancel' ? this.newestStarted(spec) : undefined;
  }

  /** Whether another job with this job's key has started and is unfinished or, if they share the key, is active. */
  isBlocked(job: JobEntry): boolean {
    if (job.journal?.sharesKey) {
      return this.find(this.activeSharers, job.terms, ({ handle }) => handle !== job.handle) !== undefined;
    }
    const started = this.started(job.terms);
    return started !== undefined && started.handle !== job.handle;
  }

  /** Updates the index after a job has changed. */
  update(job: JobEntry): void {
    const uniqueKey = exclusiveKey(job.terms);
    if (uniqueKey === undefined) return;
    this.remove(job);
    if (FINAL_JOB_STATES.has(job.state)) return;
    const jobs = hasStarted(job) ? this.startedJobs : this.pendingJobs;
    this.hashes.set(job.handle, this.hashOf(job.terms.queue, uniqueKey));
    jobs.insert(job.handle);
    if (job.journal?.sharesKey) this.addSharer(job);
  }

  /** Indexes a job from a checkpoint. A pending job is found only after `finishRestore`. */
  restore(job: JobEntry): void {
    const uniqueKey = exclusiveKey(job.terms);
    if (uniqueKey === undefined || FINAL_JOB_STATES.has(job.state)) return;
    this.hashes.set(job.handle, this.hashOf(job.terms.queue, uniqueKey));
    if (hasStarted(job)) this.startedJobs.insert(job.handle);
    else this.restoredPending.add(job.handle);
    if (job.journal?.sharesKey) this.addSharer(job);
  }

  finishRestore(): Generator<void> {
    return this.restoredPending.insertAll();
  }

  /** Removes a job from the index. Call this before the job's queue changes. */
  remove({ terms, handle }: JobEntry): void {
    if (!hasUniqueKey(terms)) return;
    this.startedJobs.remove(handle);
    this.pendingJobs.remove(handle);
    this.activeSharers.remove(handle);
    this.queuedSharers.remove(handle);
  }

  private addSharer(job: JobEntry): void {
    if (job.waitReason === 'uniqueKey') this.queuedSharers.insert(job.handle);
    else if (!isIdle(job)) this.activeSharers.insert(job.handle);
  }

  private find(jobs: JobList, key: KeyInQueue, accepts?: (job: JobEntry) => boolean): JobEntry | undefined {
    const uniqueKey = exclusiveKey(key);
    if (uniqueKey === undefined) return undefined;
    const hash = this.hashOf(key.queue, uniqueKey);
    for (const handle of jobs.ascending({ rank: hash, slot: 0, index: 0 })) {
      if (this.hashes.get(handle) !== hash) break;
      const job = this.store.load(handle);
      if (hasKey(job, key) && (accepts?.(job) ?? true)) return job;
    }
    return undefined;
  }

  private hashOf(queue: string, uniqueKey: string): number {
    return this.lanes.begin(0).text(queue).text(uniqueKey).finish().a;
  }
}
