import type { JobId } from '../../records/jobs/job.js';
import { termsOfHandler } from '../../records/workers/stopped-handler.js';
import type { OrphanedJob } from '../../records/workers/stopped-handler.js';
import { KeyedRows } from '../../rows/keyed-rows.js';
import type { KeyedRow } from '../../rows/keyed-rows.js';
import type { RowTable } from '../../rows/rows.js';
import type { StoppedHandlerIndex } from '../workers/stopped-handler-index.js';

/** The called jobs that are still stopping after their callers have finished. They are indexed as stopped handlers. */
export class OrphanedJobs extends KeyedRows<JobId, OrphanedJob> {
  constructor(
    rows: RowTable<KeyedRow<OrphanedJob>>,
    private readonly index: StoppedHandlerIndex,
  ) {
    super(rows, ({ jobId }) => jobId);
  }

  /** Whether the caller has left a job behind that is still unfinished, directly or through other callers. */
  hasJobsOf(callerId: JobId): boolean {
    for (const handler of this.index.get(callerId) ?? []) {
      if (handler === this.get(handler.jobId)) return true;
    }
    return false;
  }

  override set(job: OrphanedJob): void {
    const earlier = this.get(job.jobId);
    if (earlier !== undefined) this.index.remove(earlier, termsOfOrphanedJob(earlier));
    super.set(job);
    this.index.add(job, termsOfOrphanedJob(job));
  }

  override delete(job: OrphanedJob): void {
    super.delete(job);
    this.index.remove(job, termsOfOrphanedJob(job));
  }

  override restore(job: OrphanedJob): KeyedRow<OrphanedJob> | undefined {
    this.index.add(job, termsOfOrphanedJob(job));
    return super.restore(job);
  }
}

/** The job is not indexed under its own id, because it must not hold back its own clean-up. */
function termsOfOrphanedJob(job: OrphanedJob): string[] {
  return termsOfHandler(job).filter((term) => term !== job.jobId);
}
