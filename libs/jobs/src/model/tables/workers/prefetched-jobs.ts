import type { JobEntry } from '../../storage/job-entry.js';
import type { WorkerEntry } from './worker-entry.js';

const NO_JOBS: readonly JobEntry[] = [];

/** The jobs whose active attempt was prefetched and has no recorded start, by worker. Checkpoints don't store this index. */
export class PrefetchedJobs {
  private readonly byWorker = new Map<WorkerEntry, JobEntry[]>();

  get isEmpty(): boolean {
    return this.byWorker.size === 0;
  }

  /** The workers that have such jobs. Their order differs between replicas. */
  workers(): IterableIterator<WorkerEntry> {
    return this.byWorker.keys();
  }

  /** The worker's jobs, in the order of their assignment. */
  of(worker: WorkerEntry): readonly JobEntry[] {
    return this.byWorker.get(worker) ?? NO_JOBS;
  }

  /** Does nothing unless the job belongs into this index. Add a worker's jobs in the order of their assignment. */
  add(worker: WorkerEntry, job: JobEntry): void {
    const attempt = job.activeAttempt;
    if (!attempt?.prefetched || attempt.startedAtMs !== undefined) return;
    const jobs = this.byWorker.get(worker);
    if (jobs === undefined) this.byWorker.set(worker, [job]);
    else jobs.push(job);
  }

  /** Does nothing unless the job is in this index. */
  remove(worker: WorkerEntry, job: JobEntry): void {
    const jobs = this.byWorker.get(worker) ?? [];
    const index = jobs.indexOf(job);
    if (index < 0) return;
    jobs.splice(index, 1);
    if (jobs.length === 0) this.byWorker.delete(worker);
  }
}
