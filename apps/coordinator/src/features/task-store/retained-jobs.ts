import { FINAL_JOB_STATES } from '@synod/jobs';
import type { AppliedEntry, JobId, JobRecord, JobsView } from '@synod/jobs';

const BATCH_SIZE = 200;
/**
 * The most job ids to keep in memory for finished jobs that still have to be copied to the external task store. Such
 * ids pile up while the store is unreachable. Above this limit, the ids are discarded, and the jobs are later found by
 * scanning the replicated state.
 */
const MAX_TRACKED = 20_000;

/**
 * Tracks which finished jobs in the replicated state still have to be copied to the external task store. Most finished
 * jobs move to the on-disk history at once and are copied from there. Some, such as failed jobs that are kept for a
 * retry, stay in the replicated state for a long time, so they are copied through this class.
 */
export class RetainedJobs {
  /**
   * The ids of the finished jobs not yet sent to the task store. Undefined means that all finished jobs must be sent.
   */
  private unsent: Set<JobId> | undefined;

  constructor(private readonly view: Pick<JobsView, 'job' | 'listJobs'>) {}

  get isEmpty(): boolean {
    return this.unsent?.size === 0;
  }

  applied({ events }: AppliedEntry): void {
    if (this.unsent === undefined) return;
    for (const event of events) {
      if (event.type !== 'jobFinished' && event.type !== 'jobChanged') continue;
      // A finished job changes when its payload is corrected.
      const job = this.view.job(event.jobId);
      if (job !== undefined && FINAL_JOB_STATES.has(job.state)) this.unsent.add(event.jobId);
    }
    if (this.unsent.size > MAX_TRACKED) this.reset();
  }

  /** Marks all finished jobs as unsent. Called when it is no longer known which jobs the task store already has. */
  reset(): void {
    this.unsent = undefined;
  }

  /**
   * Returns the current records of the next batch of jobs to copy to the external task store, and stops tracking those
   * jobs as unsent.
   */
  take(): readonly JobRecord[] {
    const { view } = this;
    const unsent = (this.unsent ??= new Set(
      view.listJobs({ states: [...FINAL_JOB_STATES], queue: '' }, undefined, Infinity).map(({ jobId }) => jobId),
    ));
    const jobs: JobRecord[] = [];
    for (const jobId of unsent) {
      unsent.delete(jobId);
      const job = view.job(jobId);
      if (job !== undefined && FINAL_JOB_STATES.has(job.state) && jobs.push(job) === BATCH_SIZE) break;
    }
    return jobs;
  }
}
