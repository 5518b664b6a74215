import type { ArraySpec, Parts, Resources, WorkerChoice, WorkerSearch, WorkflowTaskSpec } from './workflow-types.js';

/** Where a job stands. `succeeded`, `failed`, `cancelled` and `expired` are final. */
export type JobState =
  | 'waiting'
  | 'ready'
  | 'assigned'
  | 'running'
  | 'succeeded'
  | 'failed'
  | 'cancelled'
  | 'expired'
  /** A state that a newer cluster knows and this library doesn't. */
  | 'unknown';

export type AttemptState =
  | 'assigned'
  | 'starting'
  | 'running'
  | 'succeeded'
  | 'failed'
  | 'timedOut'
  | 'cancelled'
  | 'lost'
  | 'unknown';

/** What happens to an attempt whose worker can't be reached. */
export type ExecutionMode = 'oneLiveHolder' | 'atLeastOnce' | 'atMostOnce';

/** How a worker is chosen among those that can run a job and have room: see docs/PLACEMENT.md. */
export type PlacementPolicy =
  | 'leastLoaded'
  | 'consistentHash'
  | 'random'
  | 'roundRobin'
  | 'weightedRoundRobin'
  | 'powerOfChoices'
  | 'boundedHash'
  | 'binPack'
  | 'spread';

/** What a policy goes by; each is for one policy alone. */
export interface PlacementOptions {
  /** `powerOfChoices`: workers that are drawn, 2 to 16; default 2. */
  readonly choices?: number;
  /** `boundedHash`: the most that a worker may be loaded, in percent of the mean by capacity, 101 to 1,000; default 125. */
  readonly loadFactorPercent?: number;
  /** `spread`: the label of workers over whose values jobs are spread first, such as `zone`; default: over workers alone. */
  readonly spreadLabel?: string;
}

/** A process, run by a worker agent. */
export interface ExecTaskSpec {
  readonly command: string;
  readonly args?: readonly string[];
  /** Added to the agent's environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Working directory; by default a directory of the attempt's own. */
  readonly cwd?: string;
  readonly stdin?: Uint8Array;
  /** User to run as; by default the agent's `--job-user`. */
  readonly user?: string;
  /** By default the agent's own. */
  readonly limits?: ExecLimits;
  /** Variables whose values the agent reads from files in its `--secrets` directory, as in `{ PGPASSWORD: 'db-password' }`. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Names in `env` whose values are secret: whoever reads the job gets `[synod:secret]` in their place. */
  readonly secretEnv?: readonly string[];
  /** `stdin` is secret, in the same way. */
  readonly secretStdin?: boolean;
}

/** Limits of a process. */
export interface ExecLimits {
  /** File mode bits to clear, 0 to 0o777. */
  readonly umask?: number;
  /** Each name once. */
  readonly ulimits?: readonly Ulimit[];
  /** Limits of a control group of the attempt's own. */
  readonly memoryMaxBytes?: number;
  /** Of one processor: 150 is one and a half. */
  readonly cpuMaxPercent?: number;
  readonly pidsMax?: number;
  /** Where the host can't enforce a limit of a control group: `require` fails the attempt (the default), `prefer` runs it without. */
  readonly policy?: LimitsPolicy;
}

export type LimitsPolicy = 'require' | 'prefer';

/** A resource limit of POSIX, in the kernel's own unit (bytes, seconds, a count); -1 is unlimited. */
export interface Ulimit {
  readonly name: string;
  readonly soft: number;
  readonly hard: number;
}

/** A request over HTTP, made by a worker agent. The attempt's `result` tells the answer; see {@link readHttpResult}. */
export interface HttpTaskSpec {
  /** Absolute, http or https, without user and password. */
  readonly url: string;
  /** Default: GET. */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The job fails when the answer has another status; default: 200 to 299. */
  readonly expectedStatuses?: readonly StatusRange[];
  /** For the whole of it, redirects included; default 30,000. */
  readonly requestTimeoutMs?: number;
  /** Redirects that are followed, up to 20; default none: an answer that redirects is an answer like any other. */
  readonly maxRedirects?: number;
  /** Headers whose values the agent reads from files in its `--secrets` directory, as in `{ Authorization: 'hook-token' }`. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Names in `headers` whose values are secret: whoever reads the job gets `[synod:secret]` in their place. */
  readonly secretHeaders?: readonly string[];
  /** `body` is secret, in the same way. */
  readonly secretBody?: boolean;
}

/** Inclusive. */
export interface StatusRange {
  readonly from: number;
  readonly to: number;
}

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

export type Backoff = 'fixed' | 'linear' | 'exponential';

/** When a job whose attempt failed or timed out runs again. Lost attempts are another matter: see `maxLostAttempts`. */
export interface RetryPolicy {
  /** Attempts that may fail before the job does, the first one included: 1 to 1,000; default 3. */
  readonly maxAttempts?: number;
  /** Default: `exponential`. */
  readonly backoff?: Backoff;
  /** Wait after the first failure: up to a day; default 1,000. */
  readonly initialMs?: number;
  /** The longest wait: up to 7 days; default an hour. */
  readonly maxMs?: number;
  /** So much of a wait may be taken off it, 0 to 100; default 20. */
  readonly jitterPercent?: number;
  /** Exit statuses after which the job fails at once. */
  readonly notRetriedExitCodes?: readonly number[];
  /** Names of errors after which it fails at once; `timedOut` is one. */
  readonly notRetriedErrors?: readonly string[];
}

export interface JobOptions {
  /** Default: `default`. */
  readonly queue?: string;
  /** At most 64. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Labels that a worker must have, with these values. */
  readonly workerLabels?: Readonly<Record<string, string>>;
  /** Default: what the queue says, else `leastLoaded`. */
  readonly placement?: PlacementPolicy;
  /** Equal keys go to the same worker while it can take them; sets `placement` to `consistentHash` unless that is given. */
  readonly placementKey?: string;
  readonly placementOptions?: PlacementOptions;
  /** Default: `oneLiveHolder`. */
  readonly mode?: ExecutionMode;
  /** How long a worker may be unheard before its attempts count as lost: 3,000 to 86,400,000; default 10,000. */
  readonly lostAfterMs?: number;
  /** Time from start to forced end; default none. */
  readonly startToCloseTimeoutMs?: number;
  /** Time between SIGTERM and SIGKILL: up to 3,600,000; default 5,000. */
  readonly killGraceMs?: number;
  /** After so many lost attempts the job fails rather than run again: 1 to 1,000; default 10. */
  readonly maxLostAttempts?: number;
  /** Higher ones are assigned first: -1,000 to 1,000; default 0. */
  readonly priority?: number;
  /** The job waits so long from its submission; not together with `runAtMs`. */
  readonly delayMs?: number;
  /** It waits until this time, in Unix milliseconds. */
  readonly runAtMs?: number;
  /** A job that no worker has started by then expires. */
  readonly expiresAtMs?: number;
  /** The same, counted from the submission or the end of the delay. */
  readonly scheduleToStartTimeoutMs?: number;
  /** Default: an attempt that failed ends the job. */
  readonly retry?: RetryPolicy;
  /** Submitted when this job has failed or expired; it finds the id in `SYNOD_FAILED_JOB_ID` and the label `synod.failed-job`. */
  readonly onFailure?: JobSpec;
  /** Jobs of a queue with equal keys share its `maxRunningPerKey`. */
  readonly limitKey?: string;
  /** It runs once for each index; a number is the size. */
  readonly array?: ArraySpec | number;
  /** It runs once on each worker that matches. */
  readonly broadcast?: boolean;
  /** What an attempt holds of its worker. */
  readonly resources?: Resources;
  /** On labels of workers: `os != windows`, `zone in (a, b)`, `ssd exists`, `driver >= 1.2`. */
  readonly constraints?: readonly string[];
  /** Without it, a job with one of the last three is refused when no known worker could hold it. */
  readonly waitForWorker?: boolean;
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

/** One run of a job by one worker. */
export interface Attempt {
  /** From 1. */
  readonly attempt: number;
  /** 64-bit decimal number, unique for each assignment and rising. */
  readonly fencingToken: string;
  readonly workerId: string;
  /** Restart number of the worker. */
  readonly workerIncarnation: number;
  readonly state: AttemptState;
  readonly assignedAtMs: number;
  readonly startedAtMs: number | undefined;
  readonly finishedAtMs: number | undefined;
  /** Exit status of the process; undefined when a signal ended it or it never ran. */
  readonly exitCode: number | undefined;
  /** Signal that ended the process, such as SIGKILL; empty when none did. */
  readonly signal: string;
  /** Why it ended so, for people. */
  readonly message: string;
  /**
   * What kind of error it met, such as the name of the error that a handler threw; empty when that isn't known. Of one that has succeeded:
   * `outputLost` when its worker could not keep all of its output.
   */
  readonly errorType: string;
  /** What a handler returned, or the answer to a request ({@link readHttpResult}). */
  readonly result: Uint8Array;
  /** The last part of a process's output. */
  readonly stdoutTail: Uint8Array;
  readonly stderrTail: Uint8Array;
}

export interface Job {
  readonly jobId: string;
  readonly state: JobState;
  readonly spec: JobSpec;
  /** Rises with each change. */
  readonly revision: number;
  readonly submittedAtMs: number;
  readonly finishedAtMs: number | undefined;
  readonly cancelRequested: boolean;
  readonly cancelReason: string;
  readonly lostAttempts: number;
  /** Attempts that were ended because their worker was drained; they don't count as lost. */
  readonly drainedAttempts: number;
  /** Attempts that failed, of a job with a retry policy. */
  readonly failedAttempts: number;
  /** What it waits for, and until when, in Unix milliseconds; 0 with `overlap`: for others of its schedule. */
  readonly waitReason: 'delay' | 'backOff' | 'overlap' | undefined;
  readonly waitsUntilMs: number | undefined;
  /** When it was last retried by hand. */
  readonly retriedAtMs: number | undefined;
  /** Who submitted it; empty without authentication. */
  readonly principal: string;
  /** The schedule that submitted it, and the time that it stands for; empty and undefined for any other job. */
  readonly scheduleId: string;
  readonly nominalMs: number | undefined;
  /** Who submitted it, such as `anna@web1`, and the file that it stood in, as they said themselves; each may be empty. */
  readonly submitter: string;
  readonly file: string;
  /** The last attempts, oldest first. */
  readonly attempts: readonly Attempt[];
  /** Of a step or an index: the job that it belongs to, and its name there. */
  readonly parent?: string | undefined;
  readonly part?: string | undefined;
  /** True of a step that was skipped; its state is `cancelled`. */
  readonly skipped?: boolean | undefined;
  /** Of a workflow, an array or a broadcast, which have no attempts of their own. */
  readonly parts?: Parts | undefined;
}

/** One thing that keeps a job from starting. */
export interface Hindrance {
  /** `delay`, `backOff`, `queuePaused`, `queueFull`, `rateLimited`, `keyFull`, `noWorkers`, `workersUnfit`, …: new ones may come. */
  readonly code: string;
  readonly message: string;
  /** What would take it away, such as a command. */
  readonly remedy: string;
  /** When it ends by itself, in Unix milliseconds, if that is known. */
  readonly untilMs: number | undefined;
}

/** Why a job does not run. */
export interface Explanation {
  readonly state: JobState;
  /** Ready jobs of its queue that come before it; undefined unless it is ready. */
  readonly jobsBefore: number | undefined;
  readonly summary: string;
  /** Empty: nothing holds it. */
  readonly hindrances: readonly Hindrance[];
  /** Of a job that waits for a worker. */
  readonly workers?: WorkerSearch | undefined;
  /** Of the last assignment of a job with resources or constraints. */
  readonly choice?: WorkerChoice | undefined;
}

export interface JobFilter {
  /** Default: all. */
  readonly states?: readonly JobState[];
  readonly queue?: string;
  /** Only jobs that have all of these labels, with these values. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Only jobs with this text in their command, handler, URL, schedule or the value of a label, in upper or lower case. */
  readonly text?: string;
  /** Only jobs that this schedule submitted. */
  readonly schedule?: string;
  /** Only jobs of which an attempt was given to this worker. */
  readonly worker?: string;
  /** The parts of this workflow or array, in their own order. */
  readonly parent?: string;
  /** Only jobs that were submitted at this time or later, and before that one. */
  readonly sinceMs?: number;
  readonly untilMs?: number;
  /** `summary`: without input, environment and output, of the attempts only the last, and of a long command the first part. Default: `full`. */
  readonly view?: 'full' | 'summary';
  /** Jobs asked for at once, 1 to 1,000; default 100. */
  readonly pageSize?: number;
}

/** A change of a job or a worker. */
export interface JobEvent {
  /** Opaque; give it to `watchEvents` to go on behind this event. */
  readonly cursor: string;
  readonly timeMs: number;
  /** `jobSubmitted`, `attemptAssigned`, `attemptStarted`, `attemptFinished`, `jobRetried`, `cancelRequested`, `jobFinished`, …: new ones may come. */
  readonly type: string;
  readonly jobId: string;
  /** 0 when the event is not about an attempt. */
  readonly attempt: number;
  readonly workerId: string;
  readonly fencingToken: string;
  readonly jobState: JobState | undefined;
  readonly attemptState: AttemptState | undefined;
  readonly exitCode: number | undefined;
  readonly message: string;
  /** Of the schedule that it is about, or that submitted the job that is submitted or has ended; else empty. */
  readonly scheduleId: string;
  /** Of an event about a step or an index. */
  readonly parent?: string | undefined;
  readonly part?: string | undefined;
  /** With `jobSubmitted`, as {@link Job} has them. */
  readonly nominalMs: number | undefined;
  readonly submitter: string;
  readonly file: string;
}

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

export type LogStreamName = 'stdout' | 'stderr';

/** A piece of a process's output. Pieces of one stream of one attempt come in order and never overlap. */
export interface LogChunk {
  readonly attempt: number;
  readonly stream: LogStreamName;
  /** Position of the first byte of `data` in this stream of this attempt. */
  readonly position: number;
  readonly data: Uint8Array;
  /** True when bytes before `position` are gone. Where that is the end of the stream, `data` is empty. */
  readonly truncated: boolean;
  /**
   * When parts of `data` arrived at the worker, by rising position: each holds from its position to the next one's. The first may
   * lie before `data`. Empty when that isn't known.
   */
  readonly times: readonly LogTime[];
}

export interface LogTime {
  readonly position: number;
  readonly timeMs: number;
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

/** Whether a fencing token may still write. */
export interface FenceCheck {
  /** At some moment during the call it was the token of the job's newest attempt, and that had not ended. */
  readonly current: boolean;
  /** Of the newest attempt; undefined before the first. */
  readonly newestToken: string | undefined;
  readonly jobState: JobState;
}

export type WorkerState = 'online' | 'lost' | 'left' | 'unknown';

/** `active`: may be given work. `cordoned`: gets none, what runs goes on. `draining`: gets none, and what runs is to end. */
export type WorkerScheduling = 'active' | 'cordoned' | 'draining' | 'unknown';

/** What a worker says of its host with each heartbeat. */
export interface WorkerLoad {
  /** Attempts that run, by the worker's own count. */
  readonly running: number;
  /** Load average of the last minute, by processor. */
  readonly loadPerProcessor: number;
  readonly freeMemoryBytes: number;
}

export interface Worker {
  readonly workerId: string;
  readonly incarnation: number;
  readonly state: WorkerState;
  readonly labels: Readonly<Record<string, string>>;
  /** Attempts at the same time. */
  readonly capacity: number;
  readonly activeAttempts: number;
  readonly runsExec: boolean;
  readonly runsHttp: boolean;
  readonly handlers: readonly string[];
  readonly version: string;
  readonly host: string;
  readonly scheduling: WorkerScheduling;
  /** Why it is not active; empty when it is. */
  readonly schedulingReason: string;
  /** When what runs on a draining worker is ended, to run elsewhere; undefined: never. */
  readonly evictAtMs: number | undefined;
  /** As of its last heartbeat; undefined when the leader has none. */
  readonly load: WorkerLoad | undefined;
  /** Coordinator that holds its session. */
  readonly coordinatorId: string;
  readonly registeredAtMs: number;
  /** Since the leader last heard of it; undefined when it never did. */
  readonly heardAgoMs: number | undefined;
  /** When it was lost; undefined unless it is. */
  readonly lostAtMs: number | undefined;
  /** Of a lost worker: how many of its jobs run again elsewhere. */
  readonly movedJobs: number;
  /** What it offers, and what its attempts hold of that. */
  readonly resources?: Resources;
  readonly heldResources?: Resources;
}

const FINAL_STATES: ReadonlySet<JobState> = new Set<JobState>(['succeeded', 'failed', 'cancelled', 'expired']);

/** Whether a job in this state has ended for good. */
export function isFinal(state: JobState): boolean {
  return FINAL_STATES.has(state);
}
