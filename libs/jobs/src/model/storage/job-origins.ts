import type { Firing, JobSource } from '../records/jobs/job.js';
import type { CalledBy } from '../records/journals/journal.js';
import type { ChildPlace } from '../records/workflows/workflow.js';

/** Says who or what submitted a job. To save memory, jobs with identical values share one such object. */
export interface JobOrigin {
  /** The name of the authenticated caller who submitted the job. Empty if the caller was not authenticated. */
  readonly principal: string;
  /** The user, host and job file that the job comes from, if the submitting client reported them. */
  readonly source: JobSource | undefined;
  /** The schedule and scheduled time, if a schedule submitted the job. */
  readonly firing: Firing | undefined;
  /** For a child job: its place in the workflow or array that created it. */
  readonly part?: ChildPlace;
  /** For a job that a handler has called: that call. */
  readonly calledBy?: CalledBy;
}

const UNKNOWN: JobOrigin = Object.freeze({ principal: '', source: undefined, firing: undefined });
const MAX_KNOWN = 4_096;

/**
 * Deduplicates the objects that say where jobs come from, so that all jobs from one submitter share one object.
 * This is only a cache: its contents affect memory use, never behaviour.
 */
export class JobOrigins {
  private readonly known = new Map<string, JobOrigin>();
  private last = UNKNOWN;

  of(principal: string, source?: JobSource, firing?: Firing): JobOrigin {
    if (firing !== undefined) return { principal, source, firing };
    if (principal === '' && source === undefined) return UNKNOWN;
    const { last } = this;
    const hasLastSource = last.source?.submitter === source?.submitter && last.source?.file === source?.file;
    if (last.principal === principal && hasLastSource) return last;
    const key = JSON.stringify([principal, source?.submitter, source?.file]);
    let origin = this.known.get(key);
    if (origin === undefined) {
      if (this.known.size >= MAX_KNOWN) this.known.clear();
      origin = { principal, source, firing };
      this.known.set(key, origin);
    }
    this.last = origin;
    return origin;
  }
}
