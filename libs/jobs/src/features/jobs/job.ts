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

/** Bytes as base64 text: opaque to the state machine, encoded and decoded at the edges. */
export type Base64 = string;
const base64 = text;

/** Identity of a job, minted when its submission is applied: ids sort by creation. See `mintJobId`. */
export type JobId = string;

export const fencingToken = record({
  generation: count,
  counter: count,
});
/**
 * Fencing token of an assignment: unique for each, rising within a group. On the wire it is one 64-bit number,
 * generation * 2^48 + counter. Restoring a backup raises the generation.
 */
export type FencingToken = ValueOf<typeof fencingToken>;

const ulimitName = word('as', 'core', 'cpu', 'fsize', 'nofile', 'nproc', 'stack');
export type UlimitName = ValueOf<typeof ulimitName>;

const ulimit = record({ name: ulimitName, soft: integer, hard: integer });
/** A resource limit of POSIX, in the kernel's own unit (bytes, seconds, a count); -1 is unlimited. */
export type Ulimit = ValueOf<typeof ulimit>;

const limitsPolicy = word('require', 'prefer');
/** What happens where the host can't enforce a limit of a control group: the attempt fails, or runs with a warning. */
export type LimitsPolicy = ValueOf<typeof limitsPolicy>;

const execLimits = record({
  /** File mode bits to clear, 0 to 0o777; absent means the agent's own. */
  umask: optional(count),
  /** Sorted by name, each once. */
  ulimits: list(ulimit),
  memoryMaxBytes: count,
  /** Of one processor: 150 is one and a half. */
  cpuMaxPercent: count,
  pidsMax: count,
  policy: limitsPolicy,
});
/** Limits of an exec task. 0 of a control group's limit means none. */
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
  /** What the process may use; absent means the agent's own limits. */
  limits: optional(execLimits),
  /** Variables, each with the name of the agent's file that has its value. This and the next two: from feature level 7. */
  secrets: added(labels),
  /** Names in `env` whose values no reader gets; sorted, at least one. */
  secretEnv: added(secretMark(texts)),
  secretStdin: added(secretMark(only(true))),
});
/** A process: started by the guard as the leader of a process group of its own. */
export type ExecTask = ValueOf<typeof execTask>;

const statusRange = record({ from: count, to: count });
/** An inclusive range of statuses. */
export type StatusRange = ValueOf<typeof statusRange>;

const httpTask = record({
  kind: only('http'),
  method: text,
  /** Absolute, http or https. */
  url: text,
  headers: labels,
  body: base64,
  /** At least one. */
  expectedStatuses: list(statusRange),
  /** From the first connection to the end of the last answer, redirects included. */
  requestTimeoutMs: count,
  /** Redirects that are followed; 0: an answer that redirects is an answer like any other. */
  maxRedirects: count,
  /** Headers, each with the name of the agent's file that has its value. This and the next two: from feature level 7. */
  secrets: added(labels),
  /** Names in `headers` whose values no reader gets; sorted, at least one. */
  secretHeaders: added(secretMark(texts)),
  secretBody: added(secretMark(only(true))),
});
/** A request over HTTP, made by the worker's guard. It fails unless the status is one of those expected. */
export type HttpTask = ValueOf<typeof httpTask>;

const handlerTask = record({
  kind: only('handler'),
  handler: text,
  payload: base64,
  /** There, and true, when no reader gets the payload. From feature level 7. */
  secretPayload: added(secretMark(only(true))),
});
/** A function that a handler worker registered under a name. */
export type HandlerTask = ValueOf<typeof handlerTask>;

const WORKER_TASKS = { exec: execTask, handler: handlerTask, http: httpTask };

const executionMode = word('oneLiveHolder', 'atLeastOnce', 'atMostOnce');
/** What happens to an attempt whose worker can't be reached. */
export type ExecutionMode = ValueOf<typeof executionMode>;

const backoffKind = word('fixed', 'linear', 'exponential');
export type BackoffKind = ValueOf<typeof backoffKind>;

const retryPolicy = record({
  /** Attempts that may fail before the job does, the first one included; 1 to 1,000. */
  maxAttempts: count,
  backoff: backoffKind,
  /** Wait after the first failure. `linear` adds as much with each further one, `exponential` doubles it. */
  initialMs: count,
  /** The longest wait. */
  maxMs: count,
  /** So much of a wait, 0 to 100 per cent, may be taken off it, so that jobs that failed together don't return together. */
  jitterPercent: count,
  /** Exit statuses after which the job fails at once; rising. */
  notRetriedExitCodes: list(integer),
  /** Types of errors after which it fails at once (`AttemptEnd.errorType`, or `timedOut`); sorted. */
  notRetriedErrors: texts,
});
/** When a job whose attempt failed or timed out runs again. Lost attempts are another matter: see `maxLostAttempts`. */
export type RetryPolicy = ValueOf<typeof retryPolicy>;

const releasedSpec = record({
  task: choice('kind', WORKER_TASKS),
  queue: text,
  labels,
  /** Labels that a worker must have, with these values. */
  workerLabels: labels,
  placement: placementPolicy,
  /** Key of `consistentHash` and `boundedHash`: equal keys go to the same worker while it can take them. */
  placementKey: text,
  mode: executionMode,
  /** How long a worker may be unheard before its attempts count as lost; 3 s to 24 h. */
  lostAfterMs: count,
  /** Time from start to forced end; 0 means none. */
  startToCloseTimeoutMs: count,
  /** Time between SIGTERM and SIGKILL. */
  killGraceMs: count,
  /** After so many lost attempts the job fails rather than run again; 1 to 1,000. */
  maxLostAttempts: count,
  /** What the policy goes by; absent: its defaults. */
  placementOptions: optional(placementOptions),
  /** There, and true, where the job itself asks for `leastLoaded`, so that its queue's default does not count. */
  ownPlacement: optional(only(true)),
  /** Higher ones are assigned first; absent means 0. -1,000 to 1,000. */
  priority: optional(integer),
  /** The job waits so long from its submission; not together with `runAtMs`. */
  delayMs: optional(count),
  /** The job waits until this time; one that has passed means no wait. */
  runAtMs: optional(integer),
  /** A job that no worker has started by then expires. */
  expiresAtMs: optional(integer),
  /** The same, counted from the submission, or from the end of its delay. */
  scheduleToStartTimeoutMs: optional(count),
  /** Absent: an attempt that failed ends the job. */
  retry: optional(retryPolicy),
  /** Jobs of a queue with equal keys share the queue's `maxRunningPerKey`. */
  limitKey: optional(text),
});

/** From feature level 8. */
const laterFields = {
  array: added(arraySpec),
  /** One part on each worker that fits when it begins. */
  broadcast: added(only(true)),
  /** What an attempt holds of its worker; at least one. */
  resources: added(amounts),
  /** On labels of workers, as `parseConstraint` reads them; at least one. */
  constraints: added(texts),
  /** It is accepted although no known worker could hold it. */
  waitForWorker: added(flag),
};

const innerSpec = record({ ...releasedSpec.fields, ...laterFields });
/** The job of a step: it is no workflow, and has no `onFailure`. */
export type InnerSpec = ValueOf<typeof innerSpec>;

const step = record({
  name: text,
  job: innerSpec,
  /** By step: `succeeded`, `failed` or `finished`. Those that `when` and `forEach` read are among them. */
  needs: labels,
  /** As `parseCondition` reads it. */
  when: optional(text),
  /** As `parseResultPath` reads it; not together with `items`. */
  forEach: optional(text),
  items: optional(texts),
});
export type Step = ValueOf<typeof step>;

const workflowTask = record({ kind: only('workflow'), steps: hashedOnce(list(step)) });
/** At least one step, and no cycle. From feature level 8. */
export type WorkflowTask = ValueOf<typeof workflowTask>;

const task = choice('kind', { ...WORKER_TASKS, workflow: workflowTask });
export type Task = ValueOf<typeof task>;

export const jobSpec = record({
  ...releasedSpec.fields,
  task,
  /** Submitted when this job has failed or expired. Without an `onFailure` of its own. */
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
  /** Why, for people; empty on success. */
  message: text,
  /** Result of a handler; at most 64 KiB. */
  result: base64,
  /** The last part of the output of an exec task. */
  stdoutTail: base64,
  stderrTail: base64,
  /** What kind of error a failed attempt met, for `notRetriedErrors`; absent when its worker doesn't say. */
  errorType: optional(text),
});
/** How an attempt ended, as its worker saw it. */
export type AttemptEnd = ValueOf<typeof attemptEnd>;

export const FIRING_ORIGINS = ['timer', 'trigger', 'backfill'] as const;
export const firingOrigin = word(...FIRING_ORIGINS);
/** Where a firing comes from: its time, somebody who wanted one now, or somebody who wanted past times again. */
export type FiringOrigin = ValueOf<typeof firingOrigin>;

const firing = record({ scheduleId: text, nominalMs: integer, origin: firingOrigin });
/** The firing of a schedule that submitted a job. */
export type Firing = ValueOf<typeof firing>;

export const jobSource = record({
  /** Such as `anna@web1`. */
  submitter: text,
  /** The file that it stood in. */
  file: text,
});
/** Where a job comes from, as whoever submitted it said. What wasn't said is empty. */
export type JobSource = ValueOf<typeof jobSource>;

const attemptRecord = record({
  /** From 1. */
  attempt: count,
  fencingToken,
  workerId: text,
  workerIncarnation: count,
  state: attemptState,
  assignedAtMs: count,
  startedAtMs: orUndefined(integer),
  finishedAtMs: orUndefined(integer),
  end: orUndefined(attemptEnd),
  /** There, and true, once its worker was drained and told to end it. */
  evicting: optional(only(true)),
  /** Which of its worker's GPUs it has, from 0. This and the next: from feature level 8. */
  gpus: added(list(count)),
  choice: added(workerChoice),
});
export type AttemptRecord = ValueOf<typeof attemptRecord>;

export const jobRecord = record({
  jobId: text,
  spec: jobSpec,
  state: jobState,
  /** Rises with each change of the job: an assignment that was planned on an older one is refused. */
  revision: count,
  submittedAtMs: count,
  finishedAtMs: orUndefined(count),
  cancelRequested: flag,
  cancelReason: text,
  lostAttempts: count,
  /** Attempts that were ended because their worker was drained; they don't count towards `maxLostAttempts`. */
  drainedAttempts: count,
  /** Who submitted it; empty without authentication. */
  principal: text,
  /** The last attempts, oldest first; at most 16 are kept. */
  attempts: list(attemptRecord),
  /** Attempts that failed or timed out, since the job was last retried by hand. Absent: none that a retry policy counted. */
  failedAttempts: optional(count),
  /** There while the job waits. */
  waitReason: optional(waitReason),
  /** With `waitReason`: when the wait ends; 0 with `overlap`, whose end no clock knows. */
  waitsUntilMs: optional(count),
  /** When it was last retried by hand; from then on no deadline for its start holds. */
  retriedAtMs: optional(count),
  /** There for a job that a schedule submitted. */
  firing: optional(firing),
  /** There, and true, once it was told to end without grace. */
  terminated: optional(only(true)),
  /** There where something was said. From feature level 7. */
  source: added(jobSource),
  /** There for a part of a workflow or an array. This and the next: from feature level 8. */
  part: added(childPlace),
  /** There for a workflow, an array or a broadcast. */
  parts: added(childrenRecord),
});
/** A job, as readers see it. It never changes: the next state of the job is another record. */
export type JobRecord = ValueOf<typeof jobRecord>;
