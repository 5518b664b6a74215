import { arraySpec, childPlace, childrenRecord } from '../workflows/workflow.js';
import { parameter, runInputs } from '../workflows/parameter.js';
import type { Parameter } from '../workflows/parameter.js';
import {
  DESCRIPTIONS_LEVEL,
  EXPECTED_ERRORS_LEVEL,
  MASKED_RESULTS_LEVEL,
  NESTED_WORKFLOWS_LEVEL,
} from '../feature-levels.js';
import { signalRecord, waitTask } from '../workflows/signal.js';
import { placementOptions, placementPolicy, workerChoice } from '../workers/placement.js';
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
} from '../../../record-declarations/cells.js';
import { choice, encodedOnce, hashedOnce, lazy, list, record } from '../../../record-declarations/records.js';
import type { Shape, ValueOf } from '../../../record-declarations/shape.js';
import { since, sinceIf } from '../../../record-declarations/since.js';
import { isSimpleCondition } from '../workflows/conditions.js';
import { calledBy, journal } from '../journals/journal.js';
import { pollPolicy, pollProgress } from './poll.js';
import { secretNamesIn } from '../secrets/secret-references.js';
import { duplicatePolicy } from './unique-job.js';
import { output, valueRef } from '../values/value-ref.js';
import { waitReason } from './wait-reasons.js';
import { keepPolicy } from './keep.js';
import { attemptPod } from '../workers/pod.js';

/** Bytes as base64 text. The state machine never looks inside; the API layer encodes and decodes them. */
export type Base64 = string;
export const base64 = text;

/** The id of a job, generated when its submission is applied. Ids sort in order of creation. See `mintJobId`. */
export type JobId = string;

export const fencingToken = record({
  generation: count,
  counter: count,
});
/**
 * A number that identifies one assignment of a job to a worker. Each assignment gets a higher token than all earlier
 * ones, so other systems can reject writes from an outdated attempt. A token has two parts: a `counter`, and a
 * `generation` that rises when a backup is restored. The API sends both as one 64-bit number: generation * 2^48 +
 * counter.
 */
export type FencingToken = ValueOf<typeof fencingToken>;

const ulimitName = word('as', 'core', 'cpu', 'fsize', 'nofile', 'nproc', 'stack');
export type UlimitName = ValueOf<typeof ulimitName>;

const ulimit = record({ name: ulimitName, soft: integer, hard: integer });
/**
 * A POSIX resource limit (ulimit) for a command. Values are in the kernel's unit for that resource: bytes, seconds or a
 * count. -1 means unlimited.
 */
export type Ulimit = ValueOf<typeof ulimit>;

const limitsPolicy = word('require', 'prefer');
/**
 * Says what happens if the host can't enforce a cgroup limit. With `require`, the attempt fails. With `prefer`, the
 * attempt runs anyway, with a warning.
 */
export type LimitsPolicy = ValueOf<typeof limitsPolicy>;

const execLimits = record({
  /** File mode bits to clear, 0 to 0o777. Defaults to the agent's umask. */
  umask: optional(count),
  /** The process's ulimits, sorted by name, without duplicates. */
  ulimits: list(ulimit),
  memoryMaxBytes: count,
  /** The command's CPU limit, in percent of one processor: 150 means one and a half processors. */
  cpuMaxPercent: count,
  pidsMax: count,
  policy: limitsPolicy,
});
/** Limits of an exec task. For the cgroup limits (memory, CPU, pids), 0 means unlimited. */
export type ExecLimits = ValueOf<typeof execLimits>;

const bundleRef = record({
  /** The hash of the bundle's content, in hexadecimal. */
  sha256: text,
  /** The paths that the user named. They are only for display. */
  paths: texts,
});
/** Names a bundle: a set of files that is stored in the cluster. */
export type BundleRef = ValueOf<typeof bundleRef>;

const remoteFile = record({
  /** An absolute http or https URL. */
  url: text,
  /** The SHA-256 of the file's content, in lower-case hexadecimal digits. */
  sha256: text,
  /** A normalized path inside the attempt's working directory. */
  to: text,
  executable: optional(only(true)),
});
/** A file that the agent downloads before it starts a command. */
export type RemoteFile = ValueOf<typeof remoteFile>;

const pullPolicy = word('missing', 'always', 'never');
/** When the agent pulls a command's image. */
export type PullPolicy = ValueOf<typeof pullPolicy>;

const containerNetwork = word('bridge', 'none', 'host');
/** The network of a container. `bridge` is the container engine's default network. */
export type ContainerNetwork = ValueOf<typeof containerNetwork>;

const mount = record({
  /** A normalized absolute path on the worker's host, without `:`, `,`, `"` or control characters. */
  source: text,
  /** A path of the same form in the container. It is not `/`, and differs from the targets of the other mounts. */
  target: text,
  readOnly: optional(only(true)),
});
/** A file or directory of the worker's host that a container sees. */
export type Mount = ValueOf<typeof mount>;

const secretReferences = sinceIf(13, (references) => secretNamesIn(references).length > 0, labels);

const execTask = record({
  kind: only('exec'),
  command: text,
  args: texts,
  env: labels,
  /**
   * The command's working directory. If empty, the command runs in a directory that the agent creates for the attempt.
   */
  cwd: text,
  stdin: base64,
  /** The operating system user that runs the command. If empty, the worker agent chooses the user. */
  user: text,
  /** Resource limits for the process. If absent, the process inherits the agent's limits. */
  limits: optional(execLimits),
  /** Maps the name of an environment variable to its secret: a file on the worker, or `cluster:NAME`. */
  secrets: added(since(7, secretReferences)),
  /**
   * The variables in `env` whose values are secret, so API responses hide them. If present, the list is sorted and not
   * empty.
   */
  secretEnv: added(since(7, secretMark(texts))),
  secretStdin: added(since(7, secretMark(only(true)))),
  /** The text of a script that runs in place of `command`, which is then empty. */
  script: added(since(10, text)),
  /** The bundles to unpack into the attempt's directory, in this order. If present, the list is not empty. */
  files: added(since(10, list(bundleRef))),
  /** The files to download into the working directory. If present, not empty. */
  fetch: added(since(10, list(remoteFile))),
  /**
   * The container image to run in. `command` or `script` replaces the image's entrypoint, and the task may have
   * neither. The next three fields are present only with an image.
   */
  image: added(since(10, text)),
  /** Defaults to `missing`. */
  pull: added(since(10, pullPolicy)),
  /** If present, the list is not empty. */
  mounts: added(since(10, list(mount))),
  /** Defaults to `bridge`. */
  network: added(since(10, containerNetwork)),
  /** The paths of the files and directories that the command creates. If present, the list is not empty. */
  outputs: added(since(14, texts), 'outputs'),
  /** The operator's template for the task's pod. Present only with an image. Such a task runs on no host. */
  podTemplate: added(since(16, text), 'podTemplate'),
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
  /** Maps the name of an HTTP header to its secret: a file on the worker, or `cluster:NAME`. */
  secrets: added(since(7, secretReferences)),
  /** The headers whose values are secret, so API responses hide them. If present, the list is sorted and not empty. */
  secretHeaders: added(since(7, secretMark(texts))),
  secretBody: added(since(7, secretMark(only(true)))),
  /** How many times a 429 response with `Retry-After` may snooze the job. */
  maxSnoozes: added(since(11, count)),
});
/** A task in which the worker sends an HTTP request. It fails unless the response has one of the expected statuses. */
export type HttpTask = ValueOf<typeof httpTask>;

const handlerTask = record({
  kind: only('handler'),
  handler: text,
  payload: base64,
  /** True if the payload is secret, so API responses hide it. */
  secretPayload: added(since(7, secretMark(only(true)))),
  /** Set if the payload is in the value store. `payload` is then empty. */
  payloadRef: added(since(14, valueRef), 'payloadRef'),
});
/** A task that calls a function, which a worker has registered under a name. */
export type HandlerTask = ValueOf<typeof handlerTask>;

const STEP_TASKS = { exec: execTask, handler: handlerTask, http: httpTask, wait: since(10, waitTask) };

const executionMode = word('oneLiveHolder', 'atLeastOnce', 'atMostOnce');
/** Decides what happens to a job's running attempt when the cluster can't reach the attempt's worker. */
export type ExecutionMode = ValueOf<typeof executionMode>;

const backoffKind = word('fixed', 'linear', 'exponential');

const retryPolicy = record({
  /** The job fails after this many failed attempts, including the first. 1 to 1,000. */
  maxAttempts: count,
  backoff: backoffKind,
  /**
   * The delay before the first retry. After each further failure, the backoff kind `linear` adds this amount to the
   * delay, and `exponential` doubles the delay.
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
  /**
   * An attempt that ends with one of these error types fails the job without a retry. Each entry is a value of
   * `AttemptEnd.errorType`, or `timedOut` for a timeout. The list is sorted.
   */
  notRetriedErrors: texts,
});
/**
 * Decides when a job is retried after a failed or timed-out attempt. Attempts that are lost with their worker are
 * limited by `maxLostAttempts` instead.
 */
export type RetryPolicy = ValueOf<typeof retryPolicy>;

export const retryAdvice = record({
  /** Fails the job, even if it has tries left. */
  isFinal: flag,
  /** True if the handler has asked for the retry. The policy's `notRetriedErrors` then doesn't apply. */
  isRequested: flag,
  /** How long the job waits instead of the policy's back-off. */
  delayMs: orUndefined(count),
  /** The policy to follow if the job has none. */
  defaultPolicy: orUndefined(retryPolicy),
});
/** What a handler says about the retry of its failed attempt. It is not stored with the job. */
export type RetryAdvice = ValueOf<typeof retryAdvice>;

const releasedSpec = record({
  task: choice('kind', STEP_TASKS),
  queue: text,
  labels,
  /** Labels that a worker must have, with these values. */
  workerLabels: labels,
  placement: placementPolicy,
  /**
   * Jobs with the same placement key go to the same worker, provided that the worker has room. Only the placement
   * policies `consistentHash` and `boundedHash` use the key.
   */
  placementKey: text,
  mode: executionMode,
  /** How long the worker may be unreachable before the job's attempt counts as lost. The range is 3 s to 24 h. */
  lostAfterMs: count,
  /** How long an attempt may run before it is killed. 0 means no limit. */
  startToCloseTimeoutMs: count,
  /**
   * When an attempt is stopped, its processes get SIGTERM first. This is how long they have to exit before they get
   * SIGKILL.
   */
  killGraceMs: count,
  /**
   * The job fails after this many of its attempts were lost, for example because their worker became unreachable. The
   * range is 1 to 1,000.
   */
  maxLostAttempts: count,
  /**
   * Tuning parameters for the placement policy, which chooses the job's worker. If absent, the policy's defaults apply.
   */
  placementOptions: optional(placementOptions),
  /**
   * True if the submitter explicitly chose the placement policy `leastLoaded`. Otherwise `leastLoaded` is only the
   * default, and a policy that is set on the job's queue overrides it.
   */
  ownPlacement: optional(only(true)),
  /** Jobs with a higher priority are assigned first. -2,097,152 to 2,097,152, default 0. */
  priority: optional(integer),
  /** How long after its submission the job may start at the earliest. Cannot be combined with `runAtMs`. */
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
  /** When and how often to retry the job. If absent, the first failed attempt fails the job. */
  retry: optional(retryPolicy),
  /**
   * A key that groups jobs for a concurrency limit. Among a queue's jobs with the same key, only as many run at once as
   * the queue's `maxRunningPerKey` setting allows.
   */
  limitKey: optional(text),
});

/** The fields of a job spec that are available only since feature level 8. */
const laterFields = {
  array: added(since(8, arraySpec)),
  /**
   * If true, the job is a broadcast. When a broadcast starts, it creates one child job for each worker that meets the
   * job's requirements.
   */
  broadcast: added(since(8, only(true))),
  /** The amount of each named resource that an attempt reserves on its worker. If present, the map is not empty. */
  resources: added(since(8, amounts)),
  /** Constraints on worker labels, in the syntax of `parseConstraint`. If present, the list is not empty. */
  constraints: added(since(8, texts)),
  /** If true, the job is accepted even when no known worker could run it. The job then waits for a suitable worker. */
  waitForWorker: added(since(8, flag)),
};

/** Only a command or a request can poll. */
const poll = added(since(13, pollPolicy), 'poll');

/** How long a handler may clean up after its job is cancelled. If absent, a cancelled job doesn't run again. */
const cleanUpTimeoutMs = added(since(14, count), 'cleanUpTimeoutMs');

/** Says when the finished job is removed. */
const keep = added(since(16, keepPolicy), 'keep');

/** A further unique key, which names the job until it is removed. */
const alias = added(since(17, text), 'alias');

/**
 * The path to the job's `limitKey` in its parameters or its item. The cluster sets `limitKey` when it knows the value.
 * See `limit-key-paths.ts`.
 */
const limitKeyFrom = added(since(19, text), 'limitKeyFrom');

/** Says for people what a job or a schedule is for. If present, it is not empty. */
export const description = added(since(DESCRIPTIONS_LEVEL, text), 'description');

/** A task that consists of one or more steps. Steps may depend on each other, but not in a cycle. */
export interface WorkflowTask {
  readonly kind: 'workflow';
  readonly steps: readonly Step[];
  /** The parameters that a nested workflow declares. Only a workflow that is a step has this field and the next three. */
  readonly params?: readonly Parameter[];
  /** Constant values for those parameters, by name. */
  readonly paramValues?: Readonly<Record<string, string>>;
  /** For other parameters, the path that gives the value: into the item, the parent's parameters or an earlier result. */
  readonly paramPaths?: Readonly<Record<string, string>>;
  /** The name of the step whose result and outputs the nested workflow returns. */
  readonly result?: string;
}

const nestedWorkflow: Shape<WorkflowTask> = lazy(() => workflowTask);

const innerSpec = record({
  ...releasedSpec.fields,
  task: choice('kind', { ...STEP_TASKS, workflow: since(NESTED_WORKFLOWS_LEVEL, nestedWorkflow) }),
  ...laterFields,
  poll,
  cleanUpTimeoutMs,
  keep,
  alias,
  limitKeyFrom,
  description,
});
/** The job spec of a workflow step. It has no `onFailure`. */
export type InnerSpec = ValueOf<typeof innerSpec>;

export const workflowStep = record({
  name: text,
  job: innerSpec,
  /**
   * The steps that this step depends on, each mapped to the outcome that it must have: `succeeded`, `failed`,
   * `finished`, since feature level 10 `ran`, and since level 16 `watched`. Steps that are mentioned in `when` or
   * `forEach` are listed too.
   */
  needs: sinceIf(
    16,
    (needs) => Object.values(needs).includes('watched'),
    sinceIf(10, (needs) => Object.values(needs).includes('ran'), labels),
  ),
  /** The condition under which the step runs, in the syntax of `parseCondition`. */
  when: optional(sinceIf(10, (when) => when !== '' && !isSimpleCondition(when), text)),
  /**
   * Makes this workflow step run once for each element of a list in an earlier step's result. The value is the path to
   * that list, in the syntax of `parseResultPath`. Cannot be combined with `items`.
   */
  forEach: optional(text),
  items: optional(texts),
  /** If true, the step also runs after its workflow was cancelled or timed out. */
  always: added(since(10, only(true))),
  /** If true, a failure of the step doesn't fail the workflow. In a step with items, this applies to each item. */
  allowFailure: added(since(13, only(true)), 'allowFailure'),
});
export type Step = ValueOf<typeof workflowStep>;

export const stepList = hashedOnce(encodedOnce(list(workflowStep)));

const workflowTask = record({
  kind: only('workflow'),
  steps: stepList,
  params: added(since(NESTED_WORKFLOWS_LEVEL, hashedOnce(list(parameter))), 'params'),
  paramValues: added(since(NESTED_WORKFLOWS_LEVEL, labels), 'paramValues'),
  paramPaths: added(since(NESTED_WORKFLOWS_LEVEL, labels), 'paramPaths'),
  result: added(since(NESTED_WORKFLOWS_LEVEL, text), 'result'),
});

const task = choice('kind', { ...STEP_TASKS, workflow: since<WorkflowTask>(8, workflowTask) });
export type Task = ValueOf<typeof task>;

export const jobSpec = record({
  ...releasedSpec.fields,
  task,
  /** A job to submit when this job fails or expires. It cannot have an `onFailure` of its own. */
  onFailure: optional(record({ ...innerSpec.fields, task })),
  ...laterFields,
  /** The inputs of this run. Of the child jobs, only a nested workflow has any: its parameters. See `inputsOf`. */
  inputs: added(since(10, runInputs)),
  /**
   * Among a queue's unfinished jobs with this key, at most one has started and at most one has not. Available since
   * feature level 11, like the next two fields, which are present only with a key.
   */
  uniqueKey: added(since(11, text)),
  /** Defaults to `keep`. */
  onDuplicate: added(since(11, duplicatePolicy)),
  /** A replacement delays the job until at most this long after the job's first submission. */
  maxDelayMs: added(since(11, count)),
  poll,
  cleanUpTimeoutMs,
  /** Reserves the unique key until this long after the job's end. */
  uniqueForMs: added(since(16, count), 'uniqueForMs'),
  /** Set if the job always passes on the unread messages for its unique key. */
  consumer: added(since(16, only(true)), 'consumer'),
  keep,
  alias,
  limitKeyFrom,
  description,
});
/** A job as submitted, validated and with its defaults filled in. */
export type JobSpec = ValueOf<typeof jobSpec>;

export const jobState = word('waiting', 'ready', 'assigned', 'running', 'succeeded', 'failed', 'cancelled', 'expired');
export type JobState = ValueOf<typeof jobState>;

export const FINAL_JOB_STATES: ReadonlySet<JobState> = new Set(['succeeded', 'failed', 'cancelled', 'expired']);

const OUTCOMES = ['succeeded', 'failed', 'timedOut', 'cancelled', 'lost', 'snoozed'] as const;
const attemptOutcome = word(...OUTCOMES);
export type AttemptOutcome = ValueOf<typeof attemptOutcome>;

const attemptState = word('assigned', 'starting', 'running', ...OUTCOMES);
export type AttemptState = ValueOf<typeof attemptState>;

export const attemptEnd = record({
  outcome: attemptOutcome,
  /** The exit status of the job's command. Undefined if a signal ended the command, or if no command ran. */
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
  /**
   * The type of error with which the attempt failed. The job is not retried if its retry policy lists this type in
   * `notRetriedErrors`. Absent if the worker reported no type.
   */
  errorType: optional(text),
  /**
   * How long the attempt asked its job to snooze. Workers report this with the outcome `failed`, and the state machine
   * decides whether the attempt becomes `snoozed`.
   */
  snoozeMs: added(since(11, count)),
  /** The name of the wait in the job's journal that the attempt has come to. Workers report this like `snoozeMs`. */
  suspendedOn: added(since(13, text), 'suspendedOn'),
  /** Set if the job is to run again with an empty journal. Workers report this like `snoozeMs`. */
  restarted: added(since(14, only(true)), 'restarted'),
  /** Set if the result is in the value store. `result` is then empty, unless this is a copy for the job's workflow. */
  resultRef: added(since(14, valueRef), 'resultRef'),
  /** The outputs of a command that has succeeded. If present, the list is not empty. */
  outputs: added(since(14, list(output)), 'outputs'),
  /** Set if the value store was unavailable or full when the attempt needed it. Workers report this like `snoozeMs`. */
  waitsForValueStore: added(since(14, only(true)), 'waitsForValueStore'),
  /** The last value that the handler has reported with its progress, as JSON text. */
  progressValue: added(since(16, text), 'progressValue'),
  /** Whether the agent has masked a secret in the result. Absent if the job has no secrets, or the agent didn't say. */
  resultMasked: added(since(MASKED_RESULTS_LEVEL, flag), 'resultMasked'),
  /** Set if the attempt has failed with an error that is one of its handler's normal answers. */
  expectedError: added(since(EXPECTED_ERRORS_LEVEL, only(true)), 'expectedError'),
});
/** How an attempt ended, as its worker saw it. */
export type AttemptEnd = ValueOf<typeof attemptEnd>;

export const FIRING_ORIGINS = ['timer', 'trigger', 'backfill', 'webhook'] as const;
export const firingOrigin = word(...FIRING_ORIGINS);
/**
 * What caused a schedule to submit a job: the schedule's timer, a manual trigger, a user's request to make up for
 * past scheduled times (a backfill), or a request to the schedule's webhook.
 */
export type FiringOrigin = ValueOf<typeof firingOrigin>;

const firing = record({
  scheduleId: text,
  nominalMs: integer,
  origin: firingOrigin,
  /** The day that the run is for, such as `2026-12-20`. Available since feature level 10. */
  date: added(text),
  /** Set if a trigger asked for another day than today. Available since feature level 13. */
  otherDay: added(only(true), 'otherDay'),
  /** How many runs of its backfill may be active at once, if more than one. Available since feature level 13. */
  maxRunning: added(count, 'maxRunning'),
  /**
   * Set if the run's `scheduleToStartTimeoutMs` counts from its turn, and then the time of that turn. While the run still
   * waits for its turn, that timeout doesn't run. Available since feature level 13.
   */
  deadlineFromMs: added(count, 'deadlineFromMs'),
  /**
   * Set if the run has other than its schedule's default parameters, so that no step waits for it. Available since
   * feature level 13.
   */
  otherValues: added(only(true), 'otherValues'),
  /**
   * Set if a trigger or a webhook started the run on a day with several times. The run, like its copies, is for none of
   * those times, so no step waits for it. Available since feature level 14.
   */
  noTime: added(only(true), 'noTime'),
  /**
   * Set for a run of a repair: the slot at which the repair was planned, or the run was last retried. Only a later
   * cancellation upstream cancels the run. Available since feature level 15.
   */
  repairSlot: added(count, 'repairSlot'),
  /** Set if the run was started under the overlap policy `cancelOther`. Available since feature level 17. */
  cancelsOthers: added(only(true), 'cancelsOthers'),
  /** Set if the timer catches up on a missed time, whose run waits as a backfill does. Available since feature level 19. */
  missed: added(only(true), 'missed'),
  /** Set if an outage or a make-up run has delayed a punctual run. Available since feature level 19. */
  heldUp: added(only(true), 'heldUp'),
});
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
  /**
   * True once the worker has been asked to stop this attempt. That happens when the worker is being drained (emptied of
   * jobs).
   */
  evicting: optional(only(true)),
  /** The indexes (from 0) of the worker's GPUs that are reserved for this attempt. Available since feature level 8. */
  gpus: added(list(count)),
  choice: added(workerChoice),
  /** True if the worker was full when it got the attempt. Available since feature level 10. */
  prefetched: added(only(true)),
  /** The digest of the container image that the attempt ran in. Available since feature level 10. */
  imageDigest: added(text),
  /** Set if the attempt was given to a launcher of pods. Available since feature level 16. */
  pod: added(attemptPod, 'pod'),
  /** Set if no output but the tails in `end` may be read. Available since feature level 17. */
  outputCleared: added(only(true), 'outputCleared'),
});
export type AttemptRecord = ValueOf<typeof attemptRecord>;

export const jobRecord = record({
  jobId: text,
  spec: jobSpec,
  state: jobState,
  /**
   * A version number that increases with each change to the job. An assignment to a worker is refused if it was planned
   * for an older version of the job.
   */
  revision: count,
  submittedAtMs: count,
  finishedAtMs: orUndefined(count),
  cancelRequested: flag,
  cancelReason: text,
  lostAttempts: count,
  /** How many attempts were lost to a drain or to their host. They don't count towards `maxLostAttempts`. */
  drainedAttempts: count,
  /** The name of the authenticated caller who submitted the job. Empty if the caller was not authenticated. */
  principal: text,
  /** The last attempts, oldest first; at most 16 are kept. */
  attempts: list(attemptRecord),
  /**
   * The number of failed or timed-out attempts that count towards the retry policy's limit. A manual retry resets the
   * number. Absent means 0.
   */
  failedAttempts: optional(count),
  /** The reason why the job is waiting. Set only while the job is in the state `waiting`. */
  waitReason: optional(waitReason),
  /**
   * The time until which the job stays in the state `waiting`. The value is 0 if the job is instead waiting for earlier
   * jobs of its schedule to finish (`waitReason` is `overlap`), for its unique key, for the jobs that it has called, or
   * for a signal without a timeout.
   */
  waitsUntilMs: optional(count),
  /**
   * When the job was last retried manually. After a manual retry, the job no longer expires for failing to start in
   * time.
   */
  retriedAtMs: optional(count),
  /** The scheduled run that submitted this job. Absent if no schedule submitted the job. */
  firing: optional(firing),
  /** True once the job has been asked to stop immediately, without a grace period. */
  terminated: optional(only(true)),
  /** Where the job comes from, if the submitter reported that. Available since feature level 7. */
  source: added(jobSource),
  /**
   * For a child job of a workflow or an array: the child's position within its parent job. Available since feature
   * level 8.
   */
  part: added(childPlace),
  /** The progress of this job's child jobs. Set only for jobs that have children: workflows, arrays and broadcasts. */
  parts: added(childrenRecord),
  /** The signal that ended a `wait` step. Available since feature level 10. */
  signal: added(signalRecord),
  /** The number of snoozed attempts. A manual retry resets it. Absent means 0. Available since feature level 11. */
  snoozedAttempts: added(count),
  /** Set once a check has answered "not yet". A manual retry removes it. Available since feature level 13. */
  polling: added(pollProgress, 'polling'),
  /** The durable steps and waits of the job's handler. Available since feature level 13. */
  journal: added(journal, 'journal'),
  /** Set if the handler of another job has created this job. Available since feature level 13. */
  calledBy: added(calledBy, 'calledBy'),
  /**
   * Set if the job has ended under a keep policy or a queue's limit on jobs: how long it is kept at most. Such a job is
   * removed once `KeptJobs` no longer has it. Available since feature level 16.
   */
  keptForMs: added(count, 'keptForMs'),
  /**
   * How far waits for stopped handlers have put off the job's deadlines for starting. It includes all of a wait that is
   * not over. Absent means 0. Available since feature level 17.
   */
  postponedMs: added(count, 'postponedMs'),
  /**
   * The first job that stopped waiting for this job's handler while that handler was still running. A manual retry
   * removes it. Available since feature level 17.
   */
  overtakenBy: added(text, 'overtakenBy'),
});
/** A job as queries return it. The record is immutable: each change to the job produces a new record. */
export type JobRecord = ValueOf<typeof jobRecord>;
