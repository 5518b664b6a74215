import type { ReadyClass, ReadyJob } from '@synod/jobs';

/** A cursor over the ready jobs, in the order in which one run of the planner considers them. */
export interface JobOrder {
  /** The current job, or undefined when no job is left. */
  readonly job: ReadyJob | undefined;
  /** The class of the current job: the jobs with the same queue and the same requirements for a worker. */
  readonly readyClass: ReadyClass | undefined;
  /**
   * Moves past the current job. For the rest of this run, its key counts as just served, and so does its queue if the job
   * has an assignment.
   */
  advance(): void;
  /** Skips the current job and the rest of its class. */
  dropClass(): void;
}
