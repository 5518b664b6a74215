import { FINAL_JOB_STATES } from '@synod/jobs';
import type { AppliedEntry, JobId, JobRecord, JobsView } from '@synod/jobs';

const BATCH_SIZE = 200;
/** The most job ids that are tracked while the store is unreachable. Beyond this, the state is rescanned instead. */
const MAX_TRACKED = 20_000;

/**
 * Tracks finished jobs that stay in the replicated state, such as dead letters, until they are sent to the task store.
 * Other finished jobs are sent from the history, but these move to the history only much later.
 */
export class RetainedJobs {
  /** Undefined means that every finished job in the state has to be sent. */
  private unsent: Set<JobId> | undefined;

  constructor(private readonly view: Pick<JobsView, 'job' | 'listJobs'>) {}

  get isEmpty(): boolean {
    return this.unsent?.size === 0;
  }

  applied({ events }: AppliedEntry): void {
    if (this.unsent === undefined) return;
    for (const event of events)
      if (event.type === 'jobFinished' && this.view.job(event.jobId)) this.unsent.add(event.jobId);
    if (this.unsent.size > MAX_TRACKED) this.reset();
  }

  /** Marks all jobs as unsent. Called when the store's contents are no longer known. */
  reset(): void {
    this.unsent = undefined;
  }

  /** Removes a batch of jobs from the unsent set and returns their current records. */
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
