import type { ExecTaskSpec, HttpTaskSpec, JobOptions, JobState, WorkflowTaskSpec } from './generated/api-types.js';

/** A function that a {@link SynodWorker} registered under this name. */
export interface HandlerTaskSpec {
  readonly handler: string;
  /** At most 256 KiB. */
  readonly payload?: Uint8Array;
  /** Instead of `payload`: anything that JSON can say, sent as JSON. A job that was read has `payload` only. */
  readonly json?: unknown;
  /** The payload is for the handler alone: whoever reads the job gets `[synod:secret]` in its place. */
  readonly secretPayload?: boolean;
}

/** What to run and how: exactly one of `exec`, `http`, `handler` and `workflow`. */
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

/** A job whose handler returns a `Result`, as `defineHandler` makes them. (`~result` is for the type alone, and never there.) */
export type HandlerJob<Result = unknown> = JobOptions & {
  readonly handler: HandlerTaskSpec;
  readonly exec?: undefined;
  readonly http?: undefined;
  readonly workflow?: undefined;
  readonly '~result'?: Result;
};

export interface WatchOptions {
  /** Go on behind this event; default: from now. */
  readonly cursor?: string;
  /** Only events of these jobs, at most 1,000; default: all. */
  readonly jobIds?: readonly string[];
  readonly types?: readonly string[];
  /** Only events of this queue or schedule, and of its jobs. */
  readonly queue?: string | undefined;
  readonly schedule?: string | undefined;
  /** Only events of this workflow or array, and of its parts. */
  readonly parent?: string | undefined;
  /** Merges the changes of this time: the last event of each job, worker, queue and schedule, and `changesOmitted` beyond 50. */
  readonly everyMs?: number | undefined;
  readonly signal?: AbortSignal;
}

export interface LogOptions {
  /** Default: the last one or, when following, all from the current one on. */
  readonly attempt?: number;
  /** When following: begins with this attempt, and goes on with those after it. */
  readonly fromAttempt?: number;
  /** Waits for output that is still to come, until the job ends. */
  readonly follow?: boolean;
  /**
   * The job waits for this reader, as it would behind a pipe, rather than have output dropped that was not read yet: for a reader that wants
   * all of a long output. One that takes nothing for 10 minutes is waited for no longer.
   */
  readonly lossless?: boolean;
  /** Bytes of each stream to pass over, of the attempt that is read first: to go on where an earlier reading ended. */
  readonly positions?: { readonly stdout?: number; readonly stderr?: number };
  readonly signal?: AbortSignal;
}

/** How a step must have ended. A skipped one counts as `succeeded`, a cancelled one as `failed`. */
export type NeededEnd = 'succeeded' | 'failed' | 'finished';

/** `cpu` in processors, `memory` in bytes, `gpu` and any other name in pieces. */
export type Resources = Readonly<Record<string, number>>;

/** Which certificates a join word shall bring along. */
export interface CertificateGrant {
  readonly role: 'coordinator' | 'agent' | 'registry' | 'client';
  /** How many; default one. */
  readonly uses?: number;
  /** The one name that they may have; that of agents may end in `*`. Default: any. */
  readonly name?: string;
}

const FINAL_STATES: ReadonlySet<JobState> = new Set<JobState>(['succeeded', 'failed', 'cancelled', 'expired']);

/** Whether a job in this state has ended for good. */
export function isFinal(state: JobState): boolean {
  return FINAL_STATES.has(state);
}
