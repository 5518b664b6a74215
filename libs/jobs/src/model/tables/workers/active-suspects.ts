import { maxNeighboursOf } from '../../records/jobs/suspects.js';
import type { JobEntry } from '../../storage/job-entry.js';

/** The jobs that were suspects when their active attempt was assigned, by worker id. Checkpoints don't store this index. */
export class ActiveSuspects {
  /** Callers test this first, so that assignments cost no calls while there is no suspect. */
  isEmpty = true;
  private readonly byWorker = new Map<string, Set<JobEntry>>();

  /** The ids of the workers that have such jobs. Their order differs between replicas. */
  workerIds(): IterableIterator<string> {
    return this.byWorker.keys();
  }

  /** Returns the limit on neighbours of each suspect on the worker. A job that has recorded a step is no suspect any more. */
  limitsOn(workerId: string): number[] {
    const jobs = this.byWorker.get(workerId);
    if (jobs === undefined) return [];
    return [...jobs].flatMap(({ lostAttempts, terms }) => maxNeighboursOf(lostAttempts, terms.maxLostAttempts) ?? []);
  }

  /** Does nothing unless the job is a suspect. */
  add(workerId: string, job: JobEntry): void {
    if (maxNeighboursOf(job.lostAttempts, job.terms.maxLostAttempts) === undefined) return;
    this.byWorker.set(workerId, (this.byWorker.get(workerId) ?? new Set<JobEntry>()).add(job));
    this.isEmpty = false;
  }

  /** Does nothing unless the job is in this index. */
  remove(workerId: string, job: JobEntry): void {
    const jobs = this.byWorker.get(workerId);
    if (jobs?.delete(job) && jobs.size === 0) this.byWorker.delete(workerId);
    this.isEmpty = this.byWorker.size === 0;
  }
}
