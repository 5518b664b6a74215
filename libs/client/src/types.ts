import type { JobOptions, JobState } from './generated/api-types.js';
import type { HandlerTaskSpec } from './specs/spec-types.js';

export type { JobSpec } from './generated/input-types.js';
export type { HandlerTaskSpec, NeededEnd, ParameterValue, ParameterValues, Resources } from './specs/spec-types.js';

/**
 * A job spec whose handler returns a `Result`, as created by {@link defineHandler}. The `~result` property only carries
 * the type, and doesn't exist at run time.
 */
export type HandlerJob<Result = unknown> = JobOptions & {
  readonly handler: HandlerTaskSpec;
  readonly exec?: undefined;
  readonly http?: undefined;
  readonly workflow?: undefined;
  readonly wait?: undefined;
  readonly '~result'?: Result;
};

export interface WatchOptions {
  /** Called once, when the watch is established. Whatever happens after that is delivered. */
  readonly onStart?: (() => void) | undefined;
  /** Resumes after the event with this cursor. By default, the watch starts from now. */
  readonly cursor?: string;
  /** Only events for these jobs, at most 1,000. Defaults to all jobs. */
  readonly jobIds?: readonly string[];
  readonly types?: readonly string[];
  /** Selects only the events of this queue and of its jobs. */
  readonly queue?: string | undefined;
  readonly schedule?: string | undefined;
  /** Only events for this workflow or array and its child jobs. */
  readonly parent?: string | undefined;
  /**
   * If set, events are delivered in batches, one every `everyMs` milliseconds. A batch keeps only the latest event for
   * each job, worker, queue and schedule, and at most 50 events. A batch that may be incomplete ends with an extra
   * `changesOmitted` event.
   */
  readonly everyMs?: number | undefined;
  /** If true, each event about a job has that job in `job`, with its payload and its attempts. */
  readonly withJobs?: boolean | undefined;
  readonly signal?: AbortSignal;
}

export interface LogOptions {
  /**
   * The number of the attempt whose output is read. Without `follow`, the default is the last attempt. With `follow`,
   * the default is the current attempt and all later ones.
   */
  readonly attempt?: number;
  /**
   * The number of the first attempt whose output is read. Output of later attempts follows. Use it together with
   * `follow`.
   */
  readonly fromAttempt?: number;
  /** If true, new output keeps streaming until the job finishes. */
  readonly follow?: boolean;
  /**
   * If true, no output is dropped when this client reads too slowly. The job is made to wait instead, as if it wrote to
   * a full pipe. Use it to receive all of a long output. If the client reads nothing for 10 minutes, the job stops
   * waiting.
   */
  readonly lossless?: boolean;
  /** The number of bytes to skip in each stream of the first attempt that is read. Use it to resume an earlier read. */
  readonly positions?: { readonly stdout?: number; readonly stderr?: number };
  /** Resumes reading the output of a workflow or an array after the chunk that had this cursor. */
  readonly cursor?: string;
  /** If false, a workflow or an array yields nothing instead of the output of its child jobs. */
  readonly children?: boolean;
  readonly signal?: AbortSignal;
}

/** Describes which TLS certificates the holder of a join token may obtain from the cluster. */
export interface CertificateGrant {
  readonly role: 'coordinator' | 'agent' | 'registry' | 'client';
  /** How many certificates can be obtained with this join token. Defaults to one. */
  readonly uses?: number;
  /**
   * If set, the join token can only obtain certificates that are issued to this name. For an agent's certificate, a
   * trailing `*` matches any suffix. By default, any name is allowed.
   */
  readonly name?: string;
}

const FINAL_STATES: ReadonlySet<JobState> = new Set<JobState>(['succeeded', 'failed', 'cancelled', 'expired']);

/** Whether a job in this state has finished: `succeeded`, `failed`, `cancelled` or `expired`. */
export function isFinal(state: JobState): boolean {
  return FINAL_STATES.has(state);
}
