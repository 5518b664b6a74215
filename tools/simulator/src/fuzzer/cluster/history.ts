import { matchesFilter } from '@synod/jobs';
import type { AppliedEntry, JobFilter, JobId, JobRecord, JobsView } from '@synod/jobs';

/** The finished jobs that have left the state. It stands in for a coordinator's history, and drops only deleted jobs. */
export class History {
  private readonly jobs = new Map<JobId, JobRecord>();
  readonly missing = undefined;
  readonly timeSlices = { run: <Result>(step: () => Result) => Promise.resolve(step()) };

  applied({ retired, replies }: AppliedEntry, view: JobsView): void {
    for (const job of retired) {
      this.jobs.delete(job.jobId);
      this.jobs.set(job.jobId, job);
    }
    if (!replies.some(({ type }) => type === 'jobDeleted')) return;
    for (const job of this.jobs.values()) if (view.deletions.covers(job)) this.jobs.delete(job.jobId);
  }

  find(jobId: JobId): JobRecord | undefined {
    return this.jobs.get(jobId);
  }

  /** Returns the jobs that left the state last. */
  latest(count: number): readonly JobRecord[] {
    return [...this.jobs.values()].slice(-count);
  }

  list(filter: JobFilter, beforeJobId: JobId | undefined, limit: number) {
    const matching = [...this.jobs.values()]
      .filter((job) => (beforeJobId === undefined || job.jobId < beforeJobId) && matchesFilter(job, filter))
      .sort((left, right) => (left.jobId < right.jobId ? 1 : -1));
    const records = matching.slice(0, limit);
    return Promise.resolve({ records, nextBeforeJobId: matching.length > limit ? records.at(-1)?.jobId : undefined });
  }

  horizon(): undefined {
    return undefined;
  }
}
