import { FINAL_JOB_STATES } from '@synod/jobs';
import type { AppliedEntry, JobId, JobRecord, JobsView } from '@synod/jobs';

const BATCH_SIZE = 200;
/** While the store is away. Beyond, all are looked for anew. */
const MAX_TRACKED = 20_000;

/** Jobs that have ended and stay in the state, as dead letters do, and that a task store still lacks. History has them only much later. */
export class RetainedJobs {
  /** Undefined: all. */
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

  /** It isn't known any more what the store has. */
  reset(): void {
    this.unsent = undefined;
  }

  /** Some of them, as they are now. */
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
