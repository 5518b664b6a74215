import { journal } from '../records/journals/journal.js';
import { accessMode, commandCaller, newToken } from '../records/cluster/tokens.js';
import { commitBundleCommand, stageBundleCommand } from '../records/values/bundle.js';
import { confirmPurgeCommand, deleteJobCommand, forgetDeletionsCommand } from '../records/jobs/deletion.js';
import { dayTimes } from '../records/schedules/day-times.js';
import { applyTerms } from '../records/cluster/definition.js';
import { attemptEnd, base64, fencingToken, jobRecord, jobSource, jobSpec, retryAdvice } from '../records/jobs/job.js';
import { writeJournalCommand } from './journal-commands.js';
import { deleteSecretCommand, rekeySecretCommand, setSecretCommand } from '../records/secrets/named-secret.js';
import { LIMIT_COMMANDS } from './limit-commands.js';
import { NOTIFICATION_COMMANDS } from './notification-commands.js';
import { POD_COMMANDS } from './pod-commands.js';
import { QUEUE_KEY_COMMANDS } from './queue-key-commands.js';
import { SSO_COMMANDS } from './sso-commands.js';
import { workerChoice } from '../records/workers/placement.js';
import { queueSettings } from '../records/queues/queue.js';
import {
  added,
  count,
  flag,
  integer,
  labels,
  only,
  optional,
  orUndefined,
  text,
  texts,
  word,
} from '../../record-declarations/cells.js';
import { choice, list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { fromCluster, since } from '../../record-declarations/since.js';
import { neededLevel } from '../../record-declarations/levels.js';
import { FIRST_FEATURE_LEVEL } from '../records/feature-levels.js';
import { overlapPolicy, scheduleSpec } from '../records/schedules/schedule.js';
import { recordRefusedDeliveriesCommand } from '../records/schedules/refused-deliveries.js';
import { deliverWebhookCommand } from '../records/schedules/webhook.js';
import { signalHandlerCommand, signalJobCommand } from '../records/workflows/signal.js';
import { setBacklogBudgetCommand, setMemoryLimitsCommand } from '../records/queues/backlog.js';
import { setWorkerHoldsCommand } from '../records/workers/worker-hold.js';
import { deleteWorkdaysCommand, setWorkdaysCommand } from '../records/schedules/workdays.js';
import { nodeRecord, workerDescription, workerScheduling } from '../records/workers/worker.js';
import {
  abortValueUploadCommand,
  beginValueUploadCommand,
  commitValueCommand,
  commitValuesCommand,
  renewValueUploadCommand,
  reviseAdoptionCommand,
  setValueStoreCommand,
} from '../records/values/value-store.js';
import { valueRef } from '../records/values/value-ref.js';
import { submissionKey, writeTry } from '../records/cluster/write-try.js';
import { stoppedHandler } from '../records/workers/stopped-handler.js';

// All commands, as they are stored in the log. A new field must be optional, go at the end of its record, and
// declare its feature level with `since`.

const proposedWorker = record({
  workerId: text,
  workerIncarnation: count,
  choice: optional(workerChoice),
  /** If true, the job may be assigned even though the worker is full. */
  prefetch: optional(only(true)),
});
/** The worker that the leader has chosen for a job that doesn't exist yet. */
export type ProposedWorker = ValueOf<typeof proposedWorker>;

const submitJobs = record({
  type: only('submitJobs'),
  /** The jobs to submit, 1 to 10,000. Either all are accepted or none. */
  specs: list(jobSpec),
  /**
   * Makes a submission safe to repeat: a second submission with the same key creates no jobs, and gets the first one's
   * reply. Empty means no key.
   */
  idempotencyKey: text,
  /** How long the idempotency key is remembered. Defaults to `JobsOptions.idempotencyKeyLifetimeMs`. */
  idempotencyKeyLifetimeMs: optional(count),
  /** Who submitted these jobs, and from which job file. */
  source: optional(since(7, jobSource)),
  /**
   * Set for a submission that is too large for one command. Refers to the jobs that earlier `stageJobs` commands
   * uploaded, which follow the jobs in `specs`. The two hash fields together hash all jobs of the submission. With that
   * hash and the idempotency key, a repeated submission is recognized without a second upload.
   */
  staged: optional(since(9, record({ stagingId: text, jobCount: count, specsHashA: integer, specsHashB: integer }))),
  /**
   * Set if the job is an exact copy of an earlier job with bundles or values, which the caller need not have uploaded.
   */
  isCopy: optional(since(10, only(true))),
  /** Set if the only job is the copy of a schedule's run. It becomes a run of the schedule that its inputs name. */
  isRun: added(since(13, only(true))),
  /** Set with `staged` if the jobs have trace context. It hashes all jobs of the submission without that context. */
  untracedHash: added(since(13, record({ specsHashA: integer, specsHashB: integer }))),
  /**
   * Added by the leader to the submission of a single job. The job is assigned to this worker in the same log entry,
   * unless it would pass another job (ADR 0069).
   */
  proposedWorker: added(since(13, proposedWorker)),
  /** Set after a recall has got no answer. A prefetched job that the submission duplicates then counts as started. */
  skipsRecall: added(since(17, only(true)), 'skipsRecall'),
  /** Set if a job has inherited its limit key. It hashes all jobs without such keys and without trace context. */
  contextFreeHash: added(since(19, record({ specsHashA: integer, specsHashB: integer }))),
});
export type SubmitJobs = ValueOf<typeof submitJobs>;

const stageJobs = record({ type: only('stageJobs'), stagingId: text, specs: list(jobSpec) });
/**
 * Uploads one chunk of the jobs of a submission that is too large for one command. No job is created until a
 * `SubmitJobs` command refers to the upload. Available since feature level 9.
 */
export type StageJobs = ValueOf<typeof stageJobs>;

const cancelJob = record({
  type: only('cancelJob'),
  jobId: text,
  reason: text,
  /** If set, the command is refused unless the job has this revision. */
  ifRevision: optional(count),
  /**
   * If set, only one child job of this workflow or array is cancelled: the child with this index. The child need not
   * have been created yet.
   */
  part: optional(since(8, count)),
  /** If set, the job doesn't clean up, and its attempt gets no grace period. */
  force: added(since(14, only(true)), 'force'),
  /** If set, the command is refused unless the child `part` still waits for its turn, and has this revision. */
  ifPartRevision: added(since(19, count), 'ifPartRevision'),
});
export type CancelJob = ValueOf<typeof cancelJob>;

const sendMessage = record({
  type: only('sendMessage'),
  /** The job that gets the message. Empty if `job` is set. */
  jobId: text,
  /** A handler job with a unique key. It is created only if its key has no job that can take the message. */
  job: optional(jobSpec),
  topic: text,
  /** JSON text. May be empty. */
  data: text,
  /** Works as in `SubmitJobs`, and shares the keys of submissions. Empty means no key. */
  idempotencyKey: text,
  idempotencyKeyLifetimeMs: optional(count),
  /** Who submits the job, if one is created. */
  source: optional(jobSource),
  /** Set if the data is in the value store. `data` is then empty. */
  dataRef: added(since(15, valueRef), 'dataRef'),
  /** Set if the coordinator can store the data. If the job is short of room, the reply is then `valueNotUploaded`. */
  storable: added(since(15, only(true)), 'storable'),
  /** With `dataRef`, the hash that the message has with its data inline. Its idempotency key remembers that hash. */
  inlineHash: added(since(15, record({ a: integer, b: integer })), 'inlineHash'),
});
/** Appends a message to the mailbox of a handler job. */
export type SendMessage = ValueOf<typeof sendMessage>;

const retryJob = record({
  type: only('retryJob'),
  jobId: text,
  ifRevision: orUndefined(count),
  /**
   * A copy of the finished job's record, read from the job history. The state machine may already have dropped the job,
   * and then recreates the job from this copy.
   */
  ended: optional(since(4, fromCluster(jobRecord))),
  /**
   * If set, only one child job of this workflow or array is retried, along with the steps that depend on that child.
   * The value is the child's index.
   */
  part: optional(since(8, count)),
  /** If set, the step `part` leaves out the items or array tasks that succeeded. */
  failedItemsOnly: optional(since(10, only(true))),
  /** If set, the step `part` retries only the item or array task with this index. */
  item: optional(since(10, count)),
  /**
   * A spec with the same queue that replaces the job's own. A workflow must keep its steps and their order. From feature
   * level 14, any other run of a schedule can be corrected too.
   */
  corrected: optional(since(10, jobSpec)),
  /** Who wrote the `corrected` spec, and in which job file. */
  source: optional(since(7, jobSource)),
  /**
   * The `order` of the newest deletion that was applied before `ended` was read, if any job was ever deleted. The copy is
   * refused if a later deletion, which may have named the job, is already forgotten.
   */
  lastDeletion: optional(since(13, count)),
  /**
   * The indexes of further steps that are decided again and start afresh, with the steps that depend on them. The user
   * named these steps, or the `corrected` spec has outdated them.
   */
  extraSteps: optional(since(13, list(count))),
  /** Removes this entry and all later ones from the journal of the job, or of the child job that the command names. */
  fromEntry: optional(since(13, text)),
  /** If set, the job and its retried child jobs start with empty journals. */
  fresh: optional(since(13, only(true))),
  /** The journal of the named child's last job. It is used if the parent hasn't kept that journal. */
  childJournal: optional(since(13, journal)),
  /** The records of the called jobs that the retry concerns, read from the job history like `ended`. */
  calledJobs: optional(since(13, fromCluster(list(jobRecord)))),
  /** The ids of the called jobs that the retry concerns, and that are no longer kept anywhere. */
  missingCalledJobs: optional(since(13, list(text))),
  /**
   * The indexes of failed or cancelled steps that count as succeeded from now on. The steps that depend on them run
   * again. A marked step must not depend on a step that runs again.
   */
  markedSteps: optional(since(14, list(count))),
  /**
   * The indexes of the steps and items that lead to a nested workflow. If set, `part`, `item`, `extraSteps` and
   * `markedSteps` refer to that workflow. The retry runs only the steps on the way there, and those downstream of them.
   */
  within: optional(since(18, list(count))),
  /**
   * The indexes of nested steps of the outermost workflow. Each resumes, and its answered approvals run again with the
   * steps that depend on them. A retry that marks inner steps can't have this field.
   */
  reaskedSteps: added(since(19, list(count)), 'reaskedSteps'),
});
/**
 * Runs a finished job again under the same job id. Attempt numbers continue from the job's last attempt. If the job is
 * still waiting to run, the command ends that wait instead.
 */
export type RetryJob = ValueOf<typeof retryJob>;

const payloadCorrection = record({
  /** Empty if `payloadRef` is set. */
  payload: base64,
  payloadRef: optional(valueRef),
  /** If set, the job's journal loses its entries. */
  fresh: optional(only(true)),
  /** If set, the change comes from this attempt of the job, and is refused unless the attempt is active. */
  fencingToken: optional(fencingToken),
});
/** A new payload for a handler job. */
export type PayloadCorrection = ValueOf<typeof payloadCorrection>;

const keptOutput = record({ attempt: count, stdout: base64, stderr: base64 });
/** The output that an attempt has after its job's output was cleared. */
export type KeptOutput = ValueOf<typeof keptOutput>;

const changeJob = record({
  type: only('changeJob'),
  jobId: text,
  ifRevision: orUndefined(count),
  priority: orUndefined(integer),
  queue: orUndefined(text),
  /** The job's new delay, counted from the time of this command. */
  delayMs: optional(since(10, count)),
  /**
   * The index of a step that has no job yet. If set, `jobId` names a workflow, and only this step's priority or queue
   * is changed.
   */
  part: optional(since(10, count)),
  correction: optional(since(16, payloadCorrection)),
  /** The job's record from the history. This field and the next work as they do in a retry. */
  ended: optional(since(16, fromCluster(jobRecord))),
  lastDeletion: optional(since(16, count)),
  /** If true, the job gives up its unique key. The command then has no other change. */
  releaseKey: optional(since(16, only(true))),
  /** If set, the job's finished attempts lose all output but this. The command then has no other change. */
  clearOutput: optional(since(17, record({ kept: list(keptOutput) }))),
  /** Works as it does in a cancellation. */
  ifPartRevision: added(since(19, count), 'ifPartRevision'),
});
/**
 * Changes the priority or queue of a job that is waiting or ready, or of an unfinished workflow or array. Only a job that
 * is waiting or ready can get a new delay.
 */
export type ChangeJob = ValueOf<typeof changeJob>;

const setQueue = record({
  type: only('setQueue'),
  queue: text,
  settings: queueSettings,
  /**
   * If set, the command is refused unless the queue's settings have this revision. With 0, the queue must have no
   * settings yet.
   */
  ifRevision: orUndefined(count),
  apply: optional(applyTerms),
});
/** Replaces all settings of a queue. Does not change whether the queue is paused. */
export type SetQueue = ValueOf<typeof setQueue>;

const pauseQueue = record({
  type: only('pauseQueue'),
  queue: text,
  paused: flag,
  reason: text,
  /** If set, the command changes only the queue's timed pause. 0 ends that pause. */
  forMs: optional(since(16, count)),
});
export type PauseQueue = ValueOf<typeof pauseQueue>;

const resetQueue = record({
  type: only('resetQueue'),
  queue: text,
  ifRevision: orUndefined(count),
  apply: optional(applyTerms),
});
/** Removes a queue's settings and resumes the queue. Its jobs stay. */
export type ResetQueue = ValueOf<typeof resetQueue>;

const redriveQueue = record({
  type: only('redriveQueue'),
  queue: text,
  /** The most jobs to retry, 1 to 1,000. */
  limit: count,
});
/**
 * Retries a queue's failed and expired jobs, in the order in which they finished. Each job is treated as by a
 * `RetryJob` command.
 */
export type RedriveQueue = ValueOf<typeof redriveQueue>;

const attemptRef = record({ jobId: text, attempt: count, fencingToken });
/**
 * Identifies one attempt (one run of a job). The fencing token alone is unique. The job id and attempt number are
 * included so that the attempt can be looked up quickly.
 */
export type AttemptRef = ValueOf<typeof attemptRef>;

const openAgentSession = record({
  type: only('openAgentSession'),
  worker: workerDescription,
  /**
   * The attempts that the worker is running, or has finished but not yet had acknowledged. After a worker restart, any
   * attempt from before the restart that is missing here is marked as lost. An attempt assigned after the restart is
   * not marked as lost, because its assignment may still be on its way to the worker.
   */
  held: list(attemptRef),
  /** Replaces the list of the worker's previous session. Absent if there are none. */
  stoppedHandlers: added(since(16, list(stoppedHandler)), 'stoppedHandlers'),
  /** Set if the worker asks to get no jobs from the start. */
  drainingReason: added(since(16, text), 'drainingReason'),
});
/**
 * Records that a worker has connected to the cluster: for the first time, after a lost connection, or after a restart.
 */
export type OpenAgentSession = ValueOf<typeof openAgentSession>;

const closeWorker = record({
  type: only('closeWorker'),
  workerId: text,
  incarnation: count,
  cause: word('left', 'lost', 'guardEnded'),
});
/**
 * Marks a worker as offline. `cause` says why: `left` means an orderly shutdown, and `lost` means that heartbeats
 * stopped. `guardEnded` means that the worker agent died, and its watchdog process then stopped all attempts.
 */
export type CloseWorker = ValueOf<typeof closeWorker>;

const loseAttempts = record({ type: only('loseAttempts'), attempts: list(attemptRef), reason: text });
/**
 * Marks attempts as lost. The leader proposes it when their worker has sent no heartbeat for the job's `lostAfterMs`.
 */
export type LoseAttempts = ValueOf<typeof loseAttempts>;

const proposedAssignment = record({
  jobId: text,
  jobRevision: integer,
  workerId: text,
  workerIncarnation: count,
  choice: optional(workerChoice),
  /** If true, the job may be assigned even though the worker is full. */
  prefetch: optional(since(10, only(true))),
});
/**
 * A proposal to run one job on one worker. The state machine checks the proposal when applying it, and may refuse it.
 */
export type ProposedAssignment = ValueOf<typeof proposedAssignment>;

const assignJobs = record({ type: only('assignJobs'), assignments: list(proposedAssignment) });
export type AssignJobs = ValueOf<typeof assignJobs>;

const attemptReport = record({
  ...attemptRef.fields,
  startedAtMs: orUndefined(integer),
  finishedAtMs: orUndefined(integer),
  end: orUndefined(attemptEnd),
  /** The digest of the container image that the attempt runs in. */
  imageDigest: added(since(10, text)),
  /** Set if the attempt is lost because its host or container engine stopped it, or couldn't start it. */
  causedByHost: added(since(13, only(true))),
  /** Applies only if the attempt has failed or timed out. */
  retryAdvice: added(since(13, retryAdvice)),
  /** Set if the report is not from the worker, but from this coordinator, which could not send it the assignment. */
  undeliveredBy: added(since(13, text)),
  /** With `end.restarted`, the payload of the job's next attempts. If absent, the payload stays. */
  restartPayload: added(since(14, base64), 'restartPayload'),
  /** Set if that payload is in the value store. `restartPayload` is then empty. */
  restartPayloadRef: added(since(14, valueRef), 'restartPayloadRef'),
});
/**
 * A worker's report that an attempt has started or finished. `end` is set once the attempt has finished. A single
 * report may announce both events.
 */
export type AttemptReport = ValueOf<typeof attemptReport>;

const refill = record({ assignments: list(proposedAssignment), rivalsHash: integer });
/** Assignments for the slots that reports free. They count only if `hashRivals` still returns `rivalsHash`. */
export type Refill = ValueOf<typeof refill>;

const reportAttempts = record({
  type: only('reportAttempts'),
  workerId: text,
  incarnation: count,
  reports: list(attemptReport),
  /** Added by the leader (ADR 0069). */
  refill: added(since(15, refill), 'refill'),
});
export type ReportAttempts = ValueOf<typeof reportAttempts>;

/** Returns the assignments that a command proposes for jobs that already exist. */
export function assignmentsOf(command: Command): readonly ProposedAssignment[] {
  if (command.type === 'reportAttempts') return command.refill?.assignments ?? [];
  return command.type === 'assignJobs' ? command.assignments : [];
}

const registerNode = record({ type: only('registerNode'), node: nodeRecord });
/** Adds or updates the registration of a Synod process in the cluster's built-in service discovery. */
export type RegisterNode = ValueOf<typeof registerNode>;

const deregisterNode = record({
  type: only('deregisterNode'),
  nodeId: text,
  /**
   * The restart number of the process to remove. If the node has restarted and registered with a higher number, the new
   * registration stays.
   */
  incarnation: count,
  cause: word('asked', 'expired'),
});
export type DeregisterNode = ValueOf<typeof deregisterNode>;

const setWorkerScheduling = record({
  type: only('setWorkerScheduling'),
  workerId: text,
  scheduling: workerScheduling,
  /**
   * When to stop the attempts that still run on a draining worker, so that they can run elsewhere. Undefined means
   * never. Used only if `scheduling` is `draining`.
   */
  evictAtMs: orUndefined(integer),
  /**
   * The worker's restart number, if the worker itself asks for the change. Undefined if an operator asks.
   *
   * A worker's request is refused if the number is outdated, and never overrides an operator's setting. A worker's
   * own setting ends when the worker restarts. An operator's setting lasts until it is changed again.
   */
  incarnation: orUndefined(count),
  reason: text,
});
/** Sets whether a worker may be given new attempts. */
export type SetWorkerScheduling = ValueOf<typeof setWorkerScheduling>;

const evictWorker = record({ type: only('evictWorker'), workerId: text });
/**
 * Stops the attempts on a worker that is being drained (emptied of jobs), so that they can run elsewhere. The leader
 * proposes this command when the drain's deadline has passed. Attempts of `atMostOnce` jobs keep running.
 */
export type EvictWorker = ValueOf<typeof evictWorker>;

const setFeatureLevel = record({ type: only('setFeatureLevel'), level: count });
/**
 * Raises the cluster's feature level, which enables newer commands and fields. The command is proposed once all members
 * support the new level, and never lowers the level. A coordinator that doesn't support the new level shuts down rather
 * than apply the command.
 */
export type SetFeatureLevel = ValueOf<typeof setFeatureLevel>;

/**
 * Advances the state machine's clock, so that timers that are due fire. The leader proposes this command. The new time
 * needs no field of its own, because every command carries a timestamp.
 */
const advanceTime = record({ type: only('advanceTime') });

const judgedWaits = record({
  /** The other schedules that this one waits for, with the revisions that the coordinator found fit for that. */
  upstreams: list(record({ scheduleId: text, revision: count })),
  /** If true, no step can wait for the new definition, for example because it runs too often. */
  isUnfit: flag,
  /** Which of this schedule and its upstreams run several times a day. */
  runSeveralTimes: added(since(14, texts), 'runSeveralTimes'),
});

const setSchedule = record({
  type: only('setSchedule'),
  scheduleId: text,
  spec: scheduleSpec,
  /** If true, a new schedule starts out paused. Has no effect on a schedule that already exists. */
  paused: flag,
  /** If set, the command is refused unless the schedule has this revision. With 0, the schedule must not exist yet. */
  ifRevision: optional(count),
  /** Who defined the schedule, and from which file. Also recorded on each job that the schedule submits. */
  source: optional(since(7, jobSource)),
  apply: optional(applyTerms),
  /** What the coordinator's check of waits relied on. The command is refused if that no longer holds. */
  judged: optional(since(13, judgedWaits)),
});
/** Creates a schedule, or replaces its definition. */
export type SetSchedule = ValueOf<typeof setSchedule>;

const deleteSchedule = record({
  type: only('deleteSchedule'),
  scheduleId: text,
  ifRevision: optional(count),
  apply: optional(applyTerms),
});
export type DeleteSchedule = ValueOf<typeof deleteSchedule>;

const pauseSchedule = record({
  type: only('pauseSchedule'),
  scheduleId: text,
  /** True pauses the schedule, and false resumes it. */
  paused: flag,
  reason: text,
  ifRevision: optional(count),
});
export type PauseSchedule = ValueOf<typeof pauseSchedule>;

const triggerSchedule = record({
  type: only('triggerSchedule'),
  scheduleId: text,
  /**
   * If set, replaces the schedule's overlap policy for this run only. That policy says what to do when an earlier job
   * of the schedule is unfinished.
   */
  overlap: optional(overlapPolicy),
  /** If the schedule has already submitted a job for this key, none is submitted. */
  idempotencyKey: added(since(10, text)),
  /**
   * The revision of the schedule against which `params` were checked and `today` was computed. The command is refused
   * if the schedule has changed since.
   */
  revision: added(since(10, count)),
  /** The values that the caller gave for the schedule's parameters. The others get their defaults. */
  params: added(since(10, labels)),
  /** The day to run for, if the caller gave one. */
  date: added(since(10, text)),
  /** The current day in the schedule's time zone, which the run is for unless it has a `date`. */
  today: added(since(10, text)),
  /** The times of the run's day, unless they are fixed already. */
  dayTimes: added(since(14, dayTimes), 'dayTimes'),
});
/** Submits a schedule's job right now, in addition to the schedule's regular runs. */
export type TriggerSchedule = ValueOf<typeof triggerSchedule>;

const backfillKey = record({
  /** The schedule that the call has named. A repair also fires others under its key. */
  scheduleId: text,
  idempotencyKey: text,
  /** Stands for the rest of the call's request. A call with the same key and another request is refused. */
  request: text,
});
export type BackfillKey = ValueOf<typeof backfillKey>;

const backfillSize = record({ scheduleId: text, runs: count });
/** How many runs a backfill creates for one schedule, in all of its commands. */
export type BackfillSize = ValueOf<typeof backfillSize>;

const backfillSchedule = record({
  type: only('backfillSchedule'),
  scheduleId: text,
  /** The revision of the schedule's definition that was used to compute the run times in `nominalMs`. */
  revision: count,
  /** The scheduled times to run the job for, in this order. At most `MAX_FIRINGS_PER_COMMAND`. */
  nominalMs: list(integer),
  overlap: overlapPolicy,
  /** Those times in `nominalMs` that fall on days off, and are skipped. */
  dayOffMs: optional(since(10, list(integer))),
  /** The day of each time in `nominalMs`, in the schedule's time zone. */
  dates: added(since(10, texts)),
  /** The values that the caller gave for the schedule's parameters. */
  params: added(since(10, labels)),
  /** How many of the runs may be active at once, if more than one. Only for the policy `bufferAll`. */
  maxRunning: added(since(13, count)),
  /** If the schedule moves its runs, the day on which its timing has each time in `nominalMs`. */
  originalDates: added(since(13, texts), 'originalDates'),
  /** The times of those days in `dates` whose times are not fixed yet. */
  dayTimes: added(since(14, dayTimes), 'dayTimes'),
  /** If set, a time that has fired under this key doesn't fire again. */
  key: added(since(14, backfillKey), 'key'),
  /** Below feature level 19, only the runs of a command with this mark may wait for their turn in any number. */
  isRepair: added(since(14, only(true)), 'isRepair'),
  /** The last applied slot when the repair was planned. Its earlier runs may be cancelled before this command arrives. */
  repairSlot: added(since(15, count), 'repairSlot'),
  /** Set in a backfill's first command, which is refused unless all of these runs can fire. */
  admits: added(since(19, list(backfillSize)), 'admits'),
  /** Set in a backfill's later commands. Their runs have been accepted, so only a lack of memory refuses them. */
  isAdmitted: added(since(19, only(true)), 'isAdmitted'),
  /** If set, the command is refused unless the schedule has this `backfillCount`, so no other backfill has fired since. */
  ifBackfillCount: added(since(19, count), 'ifBackfillCount'),
});
/** Runs a schedule's job for scheduled times in the past, whether or not it has run for them before. */
export type BackfillSchedule = ValueOf<typeof backfillSchedule>;

const dueSchedule = record({
  scheduleId: text,
  revision: count,
  /**
   * The schedule's progress as the leader saw it: all runs scheduled up to this time had been started or skipped.
   * `nominalMs` lists the run times that follow.
   */
  afterMs: integer,
  /** The scheduled times that are due, in ascending order and with none left out. */
  nominalMs: list(integer),
  /** True if more scheduled times are due than fit into this command. Times on days off don't count. */
  more: flag,
  /** Those times in `nominalMs` that fall on days off, and are skipped. */
  dayOffMs: optional(since(10, list(integer))),
  /** The day of each time in `nominalMs`, in the schedule's time zone. */
  dates: added(since(10, texts)),
  /** If the schedule moves its runs, the day on which its timing has each time in `nominalMs`. */
  originalDates: added(since(13, texts), 'originalDates'),
  /** The times of those days in `dates` whose times are not fixed yet. */
  dayTimes: added(since(14, dayTimes), 'dayTimes'),
});
/** The runs of one schedule that are due, as the leader computed them from its view of the state. */
export type DueSchedule = ValueOf<typeof dueSchedule>;

const fireSchedules = record({ type: only('fireSchedules'), due: list(dueSchedule) });
/**
 * Starts or skips the runs of schedules that have become due. The leader proposes this command. One command covers at
 * most `MAX_FIRINGS_PER_COMMAND` runs.
 */
export type FireSchedules = ValueOf<typeof fireSchedules>;

const release = record({
  type: only('release'),
  /**
   * The leader's wall-clock time when it created this command. The state machine's clock stands still after a restore
   * from a backup, and continues from this time.
   */
  decidedAtMs: count,
});
/**
 * Lets a cluster that was restored from a backup start jobs again. A restored cluster starts no jobs until this command
 * is applied.
 */
export type Release = ValueOf<typeof release>;

/** Sets the state machine's time to the command's timestamp, even if that is earlier. */
const resetTime = record({ type: only('resetTime') });

const setAccess = record({
  type: only('setAccess'),
  mode: accessMode,
  /**
   * If true, the command does nothing when the cluster already has an access mode. A new cluster sets its initial mode
   * with this flag, so that a delayed command can't overwrite a mode that an operator has chosen.
   */
  unlessSet: flag,
});
export type SetAccess = ValueOf<typeof setAccess>;

const createToken = record({ type: only('createToken'), token: newToken });
export type CreateToken = ValueOf<typeof createToken>;

const revokeToken = record({ type: only('revokeToken'), tokenId: text });
export type RevokeToken = ValueOf<typeof revokeToken>;

/** Writes an audit record for a request that is not itself a command, such as a backup. */
const noteRequest = record({ type: only('noteRequest'), request: text, target: text });

const fenceWrite = record({
  type: only('fenceWrite'),
  /** Set if the write is a submission. */
  key: optional(submissionKey),
});
/** Has the state machine refuse all later commands from the earlier tries of the write that the envelope names. */
export type FenceWrite = ValueOf<typeof fenceWrite>;

export const COMMANDS = {
  submitJobs,
  stageJobs: since(9, stageJobs),
  cancelJob,
  retryJob,
  changeJob,
  setQueue,
  pauseQueue,
  resetQueue,
  redriveQueue,
  openAgentSession,
  closeWorker,
  setWorkerScheduling,
  evictWorker,
  assignJobs,
  reportAttempts,
  loseAttempts,
  registerNode,
  deregisterNode,
  setFeatureLevel,
  advanceTime,
  release: since(5, release),
  setSchedule,
  deleteSchedule,
  pauseSchedule,
  triggerSchedule,
  backfillSchedule,
  fireSchedules,
  setAccess: since(7, setAccess),
  createToken: since(7, createToken),
  revokeToken: since(7, revokeToken),
  noteRequest: since(7, noteRequest),
  ...NOTIFICATION_COMMANDS,
  setWorkdays: since(10, setWorkdaysCommand),
  deleteWorkdays: since(10, deleteWorkdaysCommand),
  stageBundle: since(10, stageBundleCommand),
  commitBundle: since(10, commitBundleCommand),
  deliverWebhook: since(10, deliverWebhookCommand),
  signalJob: since(10, signalJobCommand),
  setWorkerHolds: since(11, setWorkerHoldsCommand),
  setBacklogBudget: since(12, setBacklogBudgetCommand),
  setMemoryLimits: since(13, setMemoryLimitsCommand),
  deleteJob: since(13, deleteJobCommand),
  confirmPurge: since(13, confirmPurgeCommand),
  forgetDeletions: since(13, forgetDeletionsCommand),
  recordRefusedDeliveries: since(13, recordRefusedDeliveriesCommand),
  setSecret: since(13, setSecretCommand),
  deleteSecret: since(13, deleteSecretCommand),
  rekeySecret: since(13, rekeySecretCommand),
  signalHandler: since(13, signalHandlerCommand),
  writeJournal: since(13, writeJournalCommand),
  resetTime: since(14, resetTime),
  sendMessage: since(14, sendMessage),
  setValueStore: since(14, setValueStoreCommand),
  beginValueUpload: since(14, beginValueUploadCommand),
  renewValueUpload: since(14, renewValueUploadCommand),
  abortValueUpload: since(14, abortValueUploadCommand),
  commitValue: since(14, commitValueCommand),
  commitValues: since(17, commitValuesCommand),
  reviseAdoption: since(15, reviseAdoptionCommand),
  ...SSO_COMMANDS,
  ...POD_COMMANDS,
  fenceWrite: since(18, fenceWrite),
  ...QUEUE_KEY_COMMANDS,
  ...LIMIT_COMMANDS,
};

export const command = choice('type', COMMANDS);
export type Command = ValueOf<typeof command>;
export type CommandType = Command['type'];

export const COMMAND_TYPES = Object.keys(COMMANDS) as readonly CommandType[];

const KNOWN_TYPES: ReadonlySet<unknown> = new Set(COMMAND_TYPES);

export function isCommandType(type: unknown): type is CommandType {
  return KNOWN_TYPES.has(type);
}

/**
 * Returns the feature level that a command needs. Below that level the command is refused, and it should not even be
 * proposed, because an older member cannot decode it.
 */
export function neededFeatureLevel(body: Command): number {
  return Math.max(FIRST_FEATURE_LEVEL, neededLevel(command.levels, body));
}

const commandOrigin = record({
  nodeId: text,
  incarnation: count,
  /** The command's sequence number. The sending node counts its commands from 1, and starts over when it restarts. */
  sequence: count,
  /**
   * A sequence number. The sender has received the replies to all its commands numbered below this value, so the state
   * machine may discard those stored replies.
   */
  acknowledgedBelow: count,
});
/**
 * Identifies a command by its sender and sequence number. A command that reaches the log twice, for example after a
 * retry, is thus applied only once (pitfall P9).
 */
export type CommandOrigin = ValueOf<typeof commandOrigin>;

/**
 * The stored format of a command and its metadata, without the timestamp. The leader adds the timestamp later, when it
 * proposes the command.
 */
export const unstampedEnvelope = record({
  groupId: count,
  /**
   * The format version of the command in `body`, starting at 1. A replica that meets an unknown command type or version
   * shuts down rather than apply the command.
   */
  version: count,
  /** The name of the authenticated caller. Empty if the caller was not authenticated. */
  principal: text,
  /** The caller's W3C `traceparent` value, for distributed tracing. Empty if the caller sent none. */
  traceContext: text,
  origin: commandOrigin,
  body: command,
  /**
   * The caller's network address and the id of its access token, used for access checks and the audit log. Available
   * since feature level 7.
   */
  caller: optional(commandCaller),
  /** Set if the caller's write has an identity. Available since feature level 18. */
  write: optional(writeTry),
});

/**
 * A command together with its metadata, such as sender and timestamp. Every command is sent and logged in this form.
 */
export interface CommandEnvelope<Body extends Command = Command> extends Omit<
  ValueOf<typeof unstampedEnvelope>,
  'body'
> {
  /**
   * The leader's wall-clock time when it proposed the command. The state machine uses the highest `stampMs` that it has
   * applied since the last `resetTime` as its current time.
   */
  readonly stampMs: number;
  readonly body: Body;
}

/** The format version that this program writes and accepts. It is the same for all command types. */
export const COMMAND_VERSION = 1;
