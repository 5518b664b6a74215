import type { Slot } from '@synod/consensus';
import { parseJobId } from '@synod/jobs';
import type { AssignedJob, JobId, JobRecord, JobSpec, JobsView, Omission } from '@synod/jobs';

/** The most jobs that a frozen cluster lists for its release. With more, the release treats all jobs as assigned. */
const MAX_LISTED_JOBS = 100_000;

/**
 * Collects the `atMostOnce` work that omitted entries may have assigned, in the terms of the state that is kept.
 *
 * A job that the omitted entries also created doesn't exist in that state. But its workflow, array or schedule would
 * create it again, under another id. Such a job is therefore traced back to its place in the parent, or to its
 * scheduled time.
 */
export class AssignedWork {
  private readonly jobs = new Map<string, AssignedJob>();
  private readonly runs = new Map<string, number>();
  private lostAfterMs = 0;
  private isKnown = true;

  constructor(private readonly beforeSlot: Slot) {}

  /** Whether the job was created by an omitted entry. */
  isNew(jobId: JobId): boolean {
    return (parseJobId(jobId)?.slot ?? 0) >= this.beforeSlot;
  }

  /** Records that an entry is unknown, so that it may have assigned any job. */
  addUnknown(): void {
    this.isKnown = false;
  }

  /**
   * Records an assignment of a job. `view` must have the job: it is the kept state for an older job, and a state with
   * the earlier omitted entries applied for a new job.
   */
  add(jobId: JobId, view: Pick<JobsView, 'job' | 'isStillStaged'>): void {
    const job = view.job(jobId);
    if (job === undefined) {
      // A job of a large submission has its id before it exists. The release looks at its mode.
      if (view.isStillStaged(jobId)) this.addJob({ jobId });
      return;
    }
    this.lostAfterMs = Math.max(this.lostAfterMs, job.spec.lostAfterMs);
    if (job.spec.mode === 'atMostOnce') this.trace(job, view);
  }

  /** Records a job that an omitted entry submitted and assigned. Nothing creates it again, but it may still be running. */
  addSubmitted({ lostAfterMs }: JobSpec): void {
    this.lostAfterMs = Math.max(this.lostAfterMs, lostAfterMs);
  }

  toOmission(): Omission {
    const { beforeSlot, jobs, lostAfterMs } = this;
    if (!this.isKnown || jobs.size > MAX_LISTED_JOBS) return { beforeSlot, lostAfterMs: undefined };
    const runs = [...this.runs].map(([scheduleId, nominalMs]) => ({ scheduleId, nominalMs }));
    return { beforeSlot, assigned: { jobs: [...jobs.values()], runs }, lostAfterMs };
  }

  private trace({ jobId, part, firing }: JobRecord, view: Pick<JobsView, 'job'>): void {
    if (!this.isNew(jobId)) return this.addJob({ jobId });
    if (part !== undefined) {
      if (!this.isNew(part.parent)) return this.addJob({ jobId: part.parent, part: part.index });
      const parent = view.job(part.parent);
      return parent === undefined ? this.addUnknown() : this.trace(parent, view);
    }
    if (firing?.origin !== 'timer') return;
    this.runs.set(firing.scheduleId, Math.max(firing.nominalMs, this.runs.get(firing.scheduleId) ?? 0));
  }

  private addJob(job: AssignedJob): void {
    this.jobs.set(`${job.jobId} ${job.part}`, job);
  }
}
