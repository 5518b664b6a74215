import type { JobId } from '../../records/jobs/job.js';
import type { JobEntry } from '../../storage/job-entry.js';

/** The finished child jobs that stay in the state, by the id of their parent. The parent itself may have left. */
export class FinishedChildren {
  private readonly byParentId = new Map<JobId, Set<JobEntry>>();

  /** Returns a parent's finished children, in no particular order. */
  of(parentId: JobId): readonly JobEntry[] {
    return [...(this.byParentId.get(parentId) ?? [])];
  }

  /** Ignores a job that has no parent. */
  add(job: JobEntry): void {
    if (job.part === undefined) return;
    const children = this.byParentId.get(job.part.parent) ?? new Set();
    this.byParentId.set(job.part.parent, children.add(job));
  }

  remove(job: JobEntry): void {
    if (job.part === undefined) return;
    const children = this.byParentId.get(job.part.parent);
    children?.delete(job);
    if (children?.size === 0) this.byParentId.delete(job.part.parent);
  }
}
