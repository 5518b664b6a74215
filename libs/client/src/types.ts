import type { ExecTaskSpec, HttpTaskSpec, JobOptions, JobState, WorkflowTaskSpec } from './generated/api-types.js';

/** A task that calls the function which a {@link SynodWorker} registered under the name `handler`. */
export interface HandlerTaskSpec {
  readonly handler: string;
  /** The handler's input, at most 256 KiB. */
  readonly payload?: Uint8Array;
  /** A value to send as the JSON-encoded payload, instead of `payload`. A job that is read back has only `payload`. */
  readonly json?: unknown;
  /** Marks the payload as secret. Only the handler receives it. Anyone who reads the job sees `[synod:secret]`. */
  readonly secretPayload?: boolean;
}

/** Describes a job: its options, and exactly one of the tasks `exec`, `http`, `handler` and `workflow`. */
export type JobSpec = JobOptions & (Only<'exec'> | Only<'handler'> | Only<'http'> | Only<'workflow'>);

interface Tasks {
  readonly exec: ExecTaskSpec;
  readonly handler: HandlerTaskSpec;
  readonly http: HttpTaskSpec;
  readonly workflow: WorkflowTaskSpec;
}

type Only<Kind extends keyof Tasks> = Pick<Tasks, Kind> & {
  readonly [Other in Exclude<keyof Tasks, Kind>]?: undefined;
};

/**
 * A job spec whose handler returns a `Result`, as created by {@link defineHandler}. The `~result` property only carries
 * the type, and doesn't exist at run time.
 */
export type HandlerJob<Result = unknown> = JobOptions & {
  readonly handler: HandlerTaskSpec;
  readonly exec?: undefined;
  readonly http?: undefined;
  readonly workflow?: undefined;
  readonly '~result'?: Result;
};

export interface WatchOptions {
  /** Resumes after the event with this cursor. By default, the watch starts from now. */
  readonly cursor?: string;
  /** Only events for these jobs, at most 1,000. Defaults to all jobs. */
  readonly jobIds?: readonly string[];
  readonly types?: readonly string[];
  /** Selects only the events of this queue and of its jobs. `schedule` does the same for a schedule. */
  readonly queue?: string | undefined;
  readonly schedule?: string | undefined;
  /** Only events for this workflow or array and its child jobs. */
  readonly parent?: string | undefined;
  /**
   * If set, events are delivered in batches at this interval. A batch has only the latest event for each job, worker,
   * queue and schedule. It has at most 50 such events; a `changesOmitted` event then says that more may have been left
   * out.
   */
  readonly everyMs?: number | undefined;
  readonly signal?: AbortSignal;
}

export interface LogOptions {
  /**
   * The attempt to read. Defaults to the last attempt or, with `follow`, the current attempt and all later attempts.
   */
  readonly attempt?: number;
  /** With `follow`, starts at this attempt and continues with the later attempts. */
  readonly fromAttempt?: number;
  /** Keeps streaming new output until the job finishes. */
  readonly follow?: boolean;
  /**
   * Makes the job wait for this reader, as it would when writing to a pipe, instead of dropping unread output. Use it
   * to receive all of a long output. The job stops waiting for a reader that reads nothing for 10 minutes.
   */
  readonly lossless?: boolean;
  /** The number of bytes to skip in each stream of the first attempt that is read. Use it to resume an earlier read. */
  readonly positions?: { readonly stdout?: number; readonly stderr?: number };
  readonly signal?: AbortSignal;
}

/**
 * The outcome that a workflow step requires of a step that it depends on. A skipped step counts as `succeeded`, and a
 * cancelled step as `failed`.
 */
export type NeededEnd = 'succeeded' | 'failed' | 'finished';

/** Resource amounts by name: `cpu` in processors, `memory` in bytes, and `gpu` or any other name as a count. */
export type Resources = Readonly<Record<string, number>>;

/** The certificates that a join token grants. */
export interface CertificateGrant {
  readonly role: 'coordinator' | 'agent' | 'registry' | 'client';
  /** How many certificates the token grants. Defaults to one. */
  readonly uses?: number;
  /**
   * Restricts the token to certificates with this name. For agents, a trailing `*` matches any suffix. By default any
   * name is allowed.
   */
  readonly name?: string;
}

const FINAL_STATES: ReadonlySet<JobState> = new Set<JobState>(['succeeded', 'failed', 'cancelled', 'expired']);

/** Whether a job in this state has finished: `succeeded`, `failed`, `cancelled` or `expired`. */
export function isFinal(state: JobState): boolean {
  return FINAL_STATES.has(state);
}
