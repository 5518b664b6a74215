import type { JobId } from '../../records/jobs/job.js';
import type { PlacementRequest } from '../../records/workers/placement.js';
import type { Resources } from '../../records/workers/resources.js';
import type { TurnPlace } from './sharing.js';

/**
 * A group of ready jobs that have the same requirements for a worker. The planner looks only at the first few jobs of
 * each group, so planning doesn't get slower as more jobs wait.
 */
export interface ReadyClass {
  readonly classKey: string;
  readonly queue: string;
  readonly task:
    | { readonly kind: 'exec' }
    | { readonly kind: 'http' | 'workflow' | 'wait' }
    | { readonly kind: 'handler'; readonly handler: string };
  readonly workerLabels: Readonly<Record<string, string>>;
  readonly resources?: Resources | undefined;
  readonly constraints?: readonly string[] | undefined;
  first(): ReadyJob;
  /** The jobs with higher priorities first, then by job id. */
  jobs(): IterableIterator<ReadyJob>;
}

export interface ReadyJob extends PlacementRequest {
  readonly jobId: JobId;
  readonly revision: number;
  readonly priority: number;
  readonly placementKey: string;
  readonly limitKey?: string;
  /** The ids of the workers on which an earlier attempt of this job was lost. Absent if there are none. */
  readonly lostOn?: readonly string[];
  /** Set if the job is a suspect: how many other suspects may share its worker, once isolation is in force. */
  readonly maxNeighbours?: number;
  /** Set if the job is a schedule's run, or a step or array task of one. */
  readonly scheduledBy?: { readonly scheduleId: string; readonly step: string | undefined } | undefined;
}

/**
 * A job's position in the line of jobs that are ready to run. Computing the position is expensive, so use it only to
 * answer users' queries.
 */
export interface ReadyPlace {
  /** The number of jobs in the same queue that are ready to be assigned and come before this job. */
  readonly jobsBefore: number;
  /**
   * The ready jobs, from all queues, that will be assigned before this job. They are grouped by what they require of a
   * worker. Empty groups are left out.
   */
  readonly classesBefore: readonly ReadyBefore[];
  /** The ready jobs of other queues that have this job's priority, and compete with it by weight. */
  readonly classesSharing: readonly ReadyBefore[];
  /** Undefined unless the job's queue is fair. */
  readonly turn: TurnPlace | undefined;
  /**
   * Describes how the limits for the job's `limitKey` block the job. Undefined if those limits don't block
   * the job. A job that isn't ready yet is treated as if it were.
   */
  readonly key: KeyPlace | undefined;
}

export interface ReadyBefore extends Pick<ReadyClass, 'queue' | 'task' | 'workerLabels' | 'resources' | 'constraints'> {
  readonly count: number;
  /** The highest priority among the ready jobs in this group. */
  readonly highestPriority: number;
}

export interface KeyPlace {
  readonly limitKey: string;
  /** The most jobs with this key that may run at once, or Infinity. */
  readonly limit: number;
  /** When the key gets its next token. Set only while its rate allows no start. */
  readonly nextTokenMs: number | undefined;
  /** The number of unfinished attempts of jobs that have this `limitKey`. */
  readonly active: number;
  /** The number of ready jobs that have the same `limitKey` and will be assigned before this job. */
  readonly before: number;
  /**
   * The highest priority among the ready jobs that have the same `limitKey` and are ahead of this job. Undefined if
   * there are no such jobs.
   */
  readonly highestPriority: number | undefined;
  /**
   * The number of other `limitKey` values that have a blocked job ahead of this job. All keys in a queue share one
   * concurrency limit setting. So raising the limit to unblock this job would unblock those other jobs too.
   */
  readonly otherKeys: number;
  /**
   * The highest priority among the jobs that are ahead of this job and blocked under a different `limitKey` (see
   * `otherKeys`). Undefined if there are no such jobs.
   */
  readonly othersHighestPriority: number | undefined;
}
