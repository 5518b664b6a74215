import { arraySpec, childPlace, childrenRecord } from '../workflows/records.js';
import { placementOptions, placementPolicy, workerChoice } from '../placement/placement.js';
import {
  added,
  amounts,
  count,
  flag,
  integer,
  labels,
  only,
  optional,
  orUndefined,
  secretMark,
  text,
  texts,
  word,
} from '../../record-declarations/cells.js';
import { choice, hashedOnce, list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

/** Bytes as base64 text. The state machine never looks inside; the API layer encodes and decodes them. */
export type Base64 = string;
const base64 = text;

/** The id of a job, generated when its submission is applied. Ids sort in order of creation. See `mintJobId`. */
export type JobId = string;

export const fencingToken = record({
  generation: count,
  counter: count,
});
/**
 * A number that identifies one assignment of a job to a worker. Each assignment gets a higher token than all earlier
 * ones, so other systems can reject writes from an outdated attempt. On the wire it is one 64-bit number: generation *
 * 2^48 + counter. Restoring a backup raises the generation.
 */
export type FencingToken = ValueOf<typeof fencingToken>;

const ulimitName = word('as', 'core', 'cpu', 'fsize', 'nofile', 'nproc', 'stack');
export type UlimitName = ValueOf<typeof ulimitName>;

const ulimit = record({ name: ulimitName, soft: integer, hard: integer });
/** A resource limit of POSIX, in the kernel's own unit (bytes, seconds, a count); -1 is unlimited. */
export type Ulimit = ValueOf<typeof ulimit>;

const limitsPolicy = word('require', 'prefer');
/**
 * What happens if the host can't enforce a cgroup limit: `require` fails the attempt, `prefer` runs it with a warning.
 */
export type LimitsPolicy = ValueOf<typeof limitsPolicy>;

const execLimits = record({
  /** File mode bits to clear, 0 to 0o777. Defaults to the agent's umask. */
  umask: optional(count),
  /** The process's ulimits, sorted by name, without duplicates. */
  ulimits: list(ulimit),
  memoryMaxBytes: count,
  /** Percent of one processor: 150 means one and a half processors. */
  cpuMaxPercent: count,
  pidsMax: count,
  policy: limitsPolicy,
});
/** Limits of an exec task. For the cgroup limits (memory, CPU, pids), 0 means unlimited. */
export type ExecLimits = ValueOf<typeof execLimits>;

const execTask = record({
  kind: only('exec'),
  command: text,
  args: texts,
  env: labels,
  /** Working directory; empty means the attempt's own directory. */
  cwd: text,
  stdin: base64,
  /** User to run as; empty: the agent decides. */
  user: text,
  /** Resource limits for the process. If absent, the process inherits the agent's limits. */
  limits: optional(execLimits),
  /**
   * Maps environment variables to the names of the secret files on the agent that supply their values. From feature
   * level 7, like `secretEnv` and `secretStdin`.
   */
  secrets: added(labels),
  /**
   * The variables in `env` whose values are secret, so API responses hide them. If present, the list is sorted and not
   * empty.
   */
  secretEnv: added(secretMark(texts)),
  secretStdin: added(secretMark(only(true))),
});
/** A task that runs a command. The worker starts the command in a new process group. */
export type ExecTask = ValueOf<typeof execTask>;

const statusRange = record({ from: count, to: count });
/** An inclusive range of HTTP status codes. */
export type StatusRange = ValueOf<typeof statusRange>;

const httpTask = record({
  kind: only('http'),
  method: text,
  /** An absolute http or https URL. */
  url: text,
  headers: labels,
  body: base64,
  /** The status codes that count as success. At least one range. */
  expectedStatuses: list(statusRange),
  /** Timeout from the first connection to the end of the last response, including redirects. */
  requestTimeoutMs: count,
  /** The most redirects to follow. With 0, a redirect is treated like any other response. */
  maxRedirects: count,
  /**
   * Maps HTTP headers to the names of the secret files on the agent that supply their values. From feature level 7,
   * like `secretHeaders` and `secretBody`.
   */
  secrets: added(labels),
  /** The headers whose values are secret, so API responses hide them. If present, the list is sorted and not empty. */
  secretHeaders: added(secretMark(texts)),
  secretBody: added(secretMark(only(true))),
});
/** A task in which the worker sends an HTTP request. It fails unless the response has one of the expected statuses. */
export type HttpTask = ValueOf<typeof httpTask>;

const handlerTask = record({
  kind: only('handler'),
  handler: text,
  payload: base64,
  /** Set if the payload is secret, so API responses hide it. From feature level 7. */
  secretPayload: added(secretMark(only(true))),
});
/** A task that calls a function, which a worker has registered under a name. */
export type HandlerTask = ValueOf<typeof handlerTask>;

const WORKER_TASKS = { exec: execTask, handler: handlerTask, http: httpTask };

const executionMode = word('oneLiveHolder', 'atLeastOnce', 'atMostOnce');
/** What happens to an attempt whose worker can't be reached. */
export type ExecutionMode = ValueOf<typeof executionMode>;

const backoffKind = word('fixed', 'linear', 'exponential');
export type BackoffKind = ValueOf<typeof backoffKind>;

const retryPolicy = record({
  /** The job fails after this many failed attempts, including the first. 1 to 1,000. */
  maxAttempts: count,
  backoff: backoffKind,
  /**
   * The wait after the first failure. With each further failure, `linear` adds this amount and `exponential` doubles
   * the wait.
   */
  initialMs: count,
  /** The upper limit for the wait between attempts. */
  maxMs: count,
  /**
   * Each retry delay is shortened by a pseudo-random amount of up to this percentage (0 to 100). Jobs that failed
   * together then don't all retry at the same moment.
   */
  jitterPercent: count,
  /** Exit codes that fail the job without a retry, in ascending order. */
  notRetriedExitCodes: list(integer),
  /** Error types (`AttemptEnd.errorType`, or `timedOut`) that fail the job without a retry. Sorted. */
  notRetriedErrors: texts,
});
/**
 * Decides when a job is retried after a failed or timed-out attempt. Attempts that are lost with their worker are
 * limited by `maxLostAttempts` instead.
 */
export type RetryPolicy = ValueOf<typeof retryPolicy>;

const releasedSpec = record({
  task: choice('kind', WORKER_TASKS),
  queue: text,
  labels,
  /** Labels that a worker must have, with these values. */
  workerLabels: labels,
  placement: placementPolicy,
  /**
   * Used by the `consistentHash` and `boundedHash` policies: jobs with the same key go to the same worker while it has
   * room.
   */
  placementKey: text,
  mode: executionMode,
  /** How long the worker may be unreachable before the attempt counts as lost. 3 s to 24 h. */
  lostAfterMs: count,
  /** How long an attempt may run before it is killed. 0 means no limit. */
  startToCloseTimeoutMs: count,
  /** Time between SIGTERM and SIGKILL. */
  killGraceMs: count,
  /** The job fails after this many lost attempts. 1 to 1,000. */
  maxLostAttempts: count,
  /** Parameters of the placement policy. If absent, the policy's defaults apply. */
  placementOptions: optional(placementOptions),
  /**
   * Set if the job explicitly asks for the placement policy `leastLoaded`. Without this flag, `leastLoaded` is only a
   * default, which the queue's policy replaces.
   */
  ownPlacement: optional(only(true)),
  /** Jobs with a higher priority are assigned first. -1,000 to 1,000, default 0. */
  priority: optional(integer),
  /** How long the job waits after its submission. Cannot be combined with `runAtMs`. */
  delayMs: optional(count),
  /** The job waits until this time. A time in the past means no wait. */
  runAtMs: optional(integer),
  /** The job expires if no worker has started it by this time. */
  expiresAtMs: optional(integer),
  /**
   * The job expires if no worker starts it within this time. The time counts from submission, or from the end of the
   * job's delay if it has one.
   */
  scheduleToStartTimeoutMs: optional(count),
  /** Without a retry policy, the first failed attempt fails the job. */
  retry: optional(retryPolicy),
  /** Groups jobs for a concurrency limit: at most `maxRunningPerKey` jobs of a queue with the same key run at once. */
  limitKey: optional(text),
});

/** The fields of a job spec that were added with feature level 8. */
const laterFields = {
  array: added(arraySpec),
  /** Makes the job a broadcast: it runs one child job on each worker that meets its requirements when it starts. */
  broadcast: added(only(true)),
  /** The resources that an attempt reserves on its worker. If present, it has at least one entry. */
  resources: added(amounts),
  /** Constraints on worker labels, in the syntax of `parseConstraint`. If present, the list is not empty. */
  constraints: added(texts),
  /** Accepts the job even if no known worker could run it. */
  waitForWorker: added(flag),
};

const innerSpec = record({ ...releasedSpec.fields, ...laterFields });
/** The job spec of a workflow step. It cannot be a workflow itself and has no `onFailure`. */
export type InnerSpec = ValueOf<typeof innerSpec>;

const step = record({
  name: text,
  job: innerSpec,
  /**
   * The steps that this step depends on, each mapped to the outcome that it must have: `succeeded`, `failed` or
   * `finished`. Steps that are mentioned in `when` or `forEach` are listed too.
   */
  needs: labels,
  /** The condition under which the step runs, in the syntax of `parseCondition`. */
  when: optional(text),
  /**
   * Points to a list in an earlier step's result; this step then runs once per element. The syntax is that of
   * `parseResultPath`. Cannot be combined with `items`.
   */
  forEach: optional(text),
  items: optional(texts),
});
export type Step = ValueOf<typeof step>;

const workflowTask = record({ kind: only('workflow'), steps: hashedOnce(list(step)) });
/** A workflow: one or more steps whose dependencies have no cycle. From feature level 8. */
export type WorkflowTask = ValueOf<typeof workflowTask>;

const task = choice('kind', { ...WORKER_TASKS, workflow: workflowTask });
export type Task = ValueOf<typeof task>;

export const jobSpec = record({
  ...releasedSpec.fields,
  task,
  /** A job to submit when this job fails or expires. It cannot have an `onFailure` of its own. */
  onFailure: optional(record({ ...innerSpec.fields, task })),
  ...laterFields,
});
/** A job as submitted, validated and with its defaults filled in. */
export type JobSpec = ValueOf<typeof jobSpec>;

const waitReason = word('delay', 'backOff', 'overlap');
/** What a waiting job waits for. */
export type WaitReason = ValueOf<typeof waitReason>;

export const jobState = word('waiting', 'ready', 'assigned', 'running', 'succeeded', 'failed', 'cancelled', 'expired');
export type JobState = ValueOf<typeof jobState>;

export const FINAL_JOB_STATES: ReadonlySet<JobState> = new Set(['succeeded', 'failed', 'cancelled', 'expired']);

const OUTCOMES = ['succeeded', 'failed', 'timedOut', 'cancelled', 'lost'] as const;
const attemptOutcome = word(...OUTCOMES);
export type AttemptOutcome = ValueOf<typeof attemptOutcome>;

const attemptState = word('assigned', 'starting', 'running', ...OUTCOMES);
export type AttemptState = ValueOf<typeof attemptState>;

export const attemptEnd = record({
  outcome: attemptOutcome,
  /** Exit status of an exec task; undefined when a signal ended it or it never ran. */
  exitCode: orUndefined(integer),
  /** Signal that ended the process, such as `SIGKILL`; empty when none. */
  signal: text,
  /** A human-readable reason for the outcome. Empty on success. */
  message: text,
  /** The value that a handler returned, at most 64 KiB. */
  result: base64,
  /** The last bytes that the command wrote to stdout. */
  stdoutTail: base64,
  stderrTail: base64,
  /** The error type of a failed attempt, matched against `notRetriedErrors`. Absent if the worker reports none. */
  errorType: optional(text),
});
/** How an attempt ended, as its worker saw it. */
export type AttemptEnd = ValueOf<typeof attemptEnd>;

export const FIRING_ORIGINS = ['timer', 'trigger', 'backfill'] as const;
export const firingOrigin = word(...FIRING_ORIGINS);
/** Why a schedule ran: its timer, a manual trigger, or a backfill of past times. */
export type FiringOrigin = ValueOf<typeof firingOrigin>;

const firing = record({ scheduleId: text, nominalMs: integer, origin: firingOrigin });
/** The run of a schedule that submitted a job: which schedule, for which scheduled time, and why. */
export type Firing = ValueOf<typeof firing>;

export const jobSource = record({
  /** The user and host that submitted the job, such as `anna@web1`. */
  submitter: text,
  /** The job file that defined the job. */
  file: text,
});
/** Where a job comes from, as reported by the submitter. Fields that were not reported are empty. */
export type JobSource = ValueOf<typeof jobSource>;

const attemptRecord = record({
  /** The attempt number, starting at 1. */
  attempt: count,
  fencingToken,
  workerId: text,
  workerIncarnation: count,
  state: attemptState,
  assignedAtMs: count,
  startedAtMs: orUndefined(integer),
  finishedAtMs: orUndefined(integer),
  end: orUndefined(attemptEnd),
  /** Set once the worker has been asked to stop this attempt because the worker is being drained. */
  evicting: optional(only(true)),
  /** The indexes (from 0) of the worker's GPUs that the attempt holds. From feature level 8, like `choice`. */
  gpus: added(list(count)),
  choice: added(workerChoice),
});
export type AttemptRecord = ValueOf<typeof attemptRecord>;

export const jobRecord = record({
  jobId: text,
  spec: jobSpec,
  state: jobState,
  /** Increases with each change to the job. An assignment that was planned for an older revision is refused. */
  revision: count,
  submittedAtMs: count,
  finishedAtMs: orUndefined(count),
  cancelRequested: flag,
  cancelReason: text,
  lostAttempts: count,
  /** How many attempts were stopped because their worker was drained. They don't count towards `maxLostAttempts`. */
  drainedAttempts: count,
  /** The authenticated submitter. Empty without authentication. */
  principal: text,
  /** The last attempts, oldest first; at most 16 are kept. */
  attempts: list(attemptRecord),
  /** Failed or timed-out attempts that the retry policy has counted since the last manual retry. Absent means 0. */
  failedAttempts: optional(count),
  /** Set while the job is waiting. */
  waitReason: optional(waitReason),
  /**
   * When the job's wait ends. 0 if the job is waiting for earlier runs of its schedule to finish (`waitReason` is
   * `overlap`).
   */
  waitsUntilMs: optional(count),
  /** When the job was last retried manually. After a manual retry, its start deadlines no longer apply. */
  retriedAtMs: optional(count),
  /** Set if a schedule submitted the job. */
  firing: optional(firing),
  /** Set once the job has been asked to stop without a grace period. */
  terminated: optional(only(true)),
  /** Set if the submitter reported where the job comes from. From feature level 7. */
  source: added(jobSource),
  /** For a child job of a workflow or an array: its position within the parent. From feature level 8, like `parts`. */
  part: added(childPlace),
  /** The progress of the child jobs. Set for a workflow, an array or a broadcast. */
  parts: added(childrenRecord),
});
/** A job as queries return it. The record is immutable: each change to the job produces a new record. */
export type JobRecord = ValueOf<typeof jobRecord>;
