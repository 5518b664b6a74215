import { accessMode, commandCaller, newToken } from '../features/access/tokens.js';
import { attemptEnd, fencingToken, jobRecord, jobSource, jobSpec } from '../features/jobs/job.js';
import { NOTIFICATION_COMMANDS } from '../features/notifications/commands.js';
import { workerChoice } from '../features/placement/placement.js';
import { queueSettings } from '../features/queues/queue.js';
import { count, flag, integer, only, optional, orUndefined, text, word } from '../record-declarations/cells.js';
import { choice, list, record } from '../record-declarations/records.js';
import type { ValueOf } from '../record-declarations/shape.js';
import { overlapPolicy, scheduleSpec } from '../features/schedules/schedule.js';
import { nodeRecord, workerDescription, workerScheduling } from '../features/workers/worker.js';

// All commands, as they are stored in the log. A new field must be optional and go at the end of its record.

const submitJobs = record({
  type: only('submitJobs'),
  /** The jobs to submit, 1 to 10,000. Either all are accepted or none. */
  specs: list(jobSpec),
  /** If this key was used before, the original reply is returned again. Empty means no key. */
  idempotencyKey: text,
  /** How long the idempotency key is remembered. Defaults to `JobsOptions.idempotencyKeyLifetimeMs`. */
  idempotencyKeyLifetimeMs: optional(count),
  /** The submitter and job file, shared by all of the jobs. From feature level 7. */
  source: optional(jobSource),
  /**
   * Set for a large submission, whose remaining jobs were uploaded beforehand by `stageJobs` commands. Those jobs come
   * after the ones in `specs`. The hash covers all of the jobs, so a repeated submission can be recognized by its
   * idempotency key and hash without a second upload. From feature level 9.
   */
  staged: optional(record({ stagingId: text, jobCount: count, specsHashA: integer, specsHashB: integer })),
});
export type SubmitJobs = ValueOf<typeof submitJobs>;

const stageJobs = record({ type: only('stageJobs'), stagingId: text, specs: list(jobSpec) });
/**
 * Uploads the next chunk of jobs of a large submission. No job is created until a `SubmitJobs` command refers to the
 * upload. From feature level 9.
 */
export type StageJobs = ValueOf<typeof stageJobs>;

const cancelJob = record({
  type: only('cancelJob'),
  jobId: text,
  reason: text,
  /** If set, the command is refused unless the job has this revision. */
  ifRevision: optional(count),
  /** Cancels only the child with this index, which may not have been created yet. From feature level 8. */
  part: optional(count),
});
export type CancelJob = ValueOf<typeof cancelJob>;

const retryJob = record({
  type: only('retryJob'),
  jobId: text,
  ifRevision: orUndefined(count),
  /**
   * The job's record from the history of finished jobs. If the state machine no longer holds the job, it restores the
   * job from this record. From feature level 4.
   */
  ended: optional(jobRecord),
  /** Retries only the child with this index and the steps that depend on it. From feature level 8. */
  part: optional(count),
});
/**
 * Runs a finished job again under the same id; its attempt numbers continue. For a waiting job, ends the wait instead.
 */
export type RetryJob = ValueOf<typeof retryJob>;

const changeJob = record({
  type: only('changeJob'),
  jobId: text,
  ifRevision: orUndefined(count),
  priority: orUndefined(integer),
  queue: orUndefined(text),
});
/** Changes the priority or queue of a job that is waiting or ready. */
export type ChangeJob = ValueOf<typeof changeJob>;

const setQueue = record({
  type: only('setQueue'),
  queue: text,
  settings: queueSettings,
  /** If set, the command is refused unless the queue has this revision. 0 requires a queue without settings. */
  ifRevision: orUndefined(count),
});
/** Replaces all settings of a queue. Does not change whether the queue is paused. */
export type SetQueue = ValueOf<typeof setQueue>;

const pauseQueue = record({ type: only('pauseQueue'), queue: text, paused: flag, reason: text });
export type PauseQueue = ValueOf<typeof pauseQueue>;

const resetQueue = record({ type: only('resetQueue'), queue: text, ifRevision: orUndefined(count) });
/** Removes a queue's settings and resumes the queue. Its jobs stay. */
export type ResetQueue = ValueOf<typeof resetQueue>;

const redriveQueue = record({
  type: only('redriveQueue'),
  queue: text,
  /** The most jobs to retry, 1 to 1,000. */
  limit: count,
});
/** Retries a queue's failed and expired jobs in the order in which they finished, as `RetryJob` would. */
export type RedriveQueue = ValueOf<typeof redriveQueue>;

const attemptRef = record({ jobId: text, attempt: count, fencingToken });
/**
 * Identifies one attempt. The fencing token alone would be unique, but the other fields make the attempt quick to find.
 */
export type AttemptRef = ValueOf<typeof attemptRef>;

const openAgentSession = record({
  type: only('openAgentSession'),
  worker: workerDescription,
  /**
   * The attempts that the worker still has: those that are running or have unacknowledged reports. If the worker has
   * restarted, its attempts from before the restart are marked as lost unless they are listed here. An attempt assigned
   * after the restart may be missing from the list without being lost, because its assignment may still be in transit.
   */
  held: list(attemptRef),
});
/** A worker opened an agent session: first contact, reconnection or restart. */
export type OpenAgentSession = ValueOf<typeof openAgentSession>;

const closeWorker = record({
  type: only('closeWorker'),
  workerId: text,
  incarnation: count,
  cause: word('left', 'lost', 'guardEnded'),
});
/**
 * Takes a worker offline. The cause is `left` (orderly shutdown), `lost` (no heartbeats) or `guardEnded` (the agent
 * died, and its watchdog process stopped all attempts).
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
});
/** One assignment proposed by the planner. The state machine checks it again and may refuse it. */
export type ProposedAssignment = ValueOf<typeof proposedAssignment>;

const assignJobs = record({ type: only('assignJobs'), assignments: list(proposedAssignment) });
export type AssignJobs = ValueOf<typeof assignJobs>;

const attemptReport = record({
  ...attemptRef.fields,
  startedAtMs: orUndefined(integer),
  finishedAtMs: orUndefined(integer),
  end: orUndefined(attemptEnd),
});
/** A worker's report on an attempt. Without `end` it reports the start. One report may carry both start and end. */
export type AttemptReport = ValueOf<typeof attemptReport>;

const reportAttempts = record({
  type: only('reportAttempts'),
  workerId: text,
  incarnation: count,
  reports: list(attemptReport),
});
export type ReportAttempts = ValueOf<typeof reportAttempts>;

const registerNode = record({ type: only('registerNode'), node: nodeRecord });
/** Adds a node to the embedded node store, or updates it. */
export type RegisterNode = ValueOf<typeof registerNode>;

const deregisterNode = record({
  type: only('deregisterNode'),
  nodeId: text,
  /** The node's restart number. If the node has since registered with a higher number, it is not removed. */
  incarnation: count,
  cause: word('asked', 'expired'),
});
export type DeregisterNode = ValueOf<typeof deregisterNode>;

const setWorkerScheduling = record({
  type: only('setWorkerScheduling'),
  workerId: text,
  scheduling: workerScheduling,
  /** For `draining`: when attempts that are still running are evicted. Undefined means never. */
  evictAtMs: orUndefined(integer),
  /**
   * Set only if the worker itself makes the request: the worker's restart number. Such a request is refused if the
   * number is outdated. It never overrides an operator's setting, and it lasts only until the worker restarts. If
   * undefined, the setting lasts until it is changed again.
   */
  incarnation: orUndefined(count),
  reason: text,
});
/** Sets whether a worker may be given new attempts. */
export type SetWorkerScheduling = ValueOf<typeof setWorkerScheduling>;

const evictWorker = record({ type: only('evictWorker'), workerId: text });
/**
 * Stops a draining worker's attempts so that they run elsewhere. The leader proposes it when the drain's deadline has
 * passed. Attempts of `atMostOnce` jobs keep running.
 */
export type EvictWorker = ValueOf<typeof evictWorker>;

const setFeatureLevel = record({ type: only('setFeatureLevel'), level: count });
/**
 * Raises the cluster's feature level, which enables newer commands and fields. It is proposed once all members support
 * the level. A level below the current one changes nothing. A coordinator that doesn't support the level stops instead
 * of applying this log entry.
 */
export type SetFeatureLevel = ValueOf<typeof setFeatureLevel>;

const advanceTime = record({ type: only('advanceTime') });
/**
 * Advances the state machine's clock, so that due timers fire. The leader proposes it. It needs no fields, because
 * every command carries a timestamp.
 */
export type AdvanceTime = ValueOf<typeof advanceTime>;

const setSchedule = record({
  type: only('setSchedule'),
  scheduleId: text,
  spec: scheduleSpec,
  /** Creates the schedule paused. Ignored if the schedule already exists. */
  paused: flag,
  /** If set, the revision that the schedule must have. 0 requires that the schedule does not exist. */
  ifRevision: optional(count),
  /** The submitter and file, recorded on the schedule and on each job that it submits. From feature level 7. */
  source: optional(jobSource),
});
/** Creates a schedule, or replaces its definition. */
export type SetSchedule = ValueOf<typeof setSchedule>;

const deleteSchedule = record({ type: only('deleteSchedule'), scheduleId: text, ifRevision: optional(count) });
export type DeleteSchedule = ValueOf<typeof deleteSchedule>;

const pauseSchedule = record({
  type: only('pauseSchedule'),
  scheduleId: text,
  /** False resumes the schedule. */
  paused: flag,
  reason: text,
  ifRevision: optional(count),
});
export type PauseSchedule = ValueOf<typeof pauseSchedule>;

const triggerSchedule = record({
  type: only('triggerSchedule'),
  scheduleId: text,
  /** Overrides the schedule's overlap policy for this run only. */
  overlap: optional(overlapPolicy),
});
/** Fires a schedule immediately. */
export type TriggerSchedule = ValueOf<typeof triggerSchedule>;

const backfillSchedule = record({
  type: only('backfillSchedule'),
  scheduleId: text,
  /** The schedule's revision at the time when the times in `nominalMs` were computed. */
  revision: count,
  /** The scheduled times to run the job for, in this order. At most `MAX_FIRINGS_PER_COMMAND`. */
  nominalMs: list(integer),
  overlap: overlapPolicy,
});
/** Runs a schedule's job for scheduled times in the past, whether or not it has run for them before. */
export type BackfillSchedule = ValueOf<typeof backfillSchedule>;

const dueSchedule = record({
  scheduleId: text,
  revision: count,
  /**
   * The time up to which the schedule's runs had been handled when the leader built this command. `nominalMs` starts
   * with the first scheduled time after it.
   */
  afterMs: integer,
  /** The scheduled times that are due, in ascending order and with none left out. */
  nominalMs: list(integer),
  /** True if more scheduled times are due than fit into this command. */
  more: flag,
});
/** The runs of one schedule that are due, as the leader computed them from its view of the state. */
export type DueSchedule = ValueOf<typeof dueSchedule>;

const fireSchedules = record({ type: only('fireSchedules'), due: list(dueSchedule) });
/**
 * Proposed by the leader to start or skip the scheduled runs that are due. Holds at most `MAX_FIRINGS_PER_COMMAND`
 * runs.
 */
export type FireSchedules = ValueOf<typeof fireSchedules>;

const release = record({
  type: only('release'),
  /**
   * The leader's wall-clock time. The state machine's clock is frozen after a restore from backup, and this command
   * restarts it at this time.
   */
  decidedAtMs: count,
});
/** Lets a cluster that was restored from a backup start jobs again. Until this command, it starts none. */
export type Release = ValueOf<typeof release>;

const setAccess = record({
  type: only('setAccess'),
  mode: accessMode,
  /**
   * If true, the command has no effect when a mode is already set. A new cluster sets its initial mode this way, so
   * that it can't undo an operator's later change.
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

export const COMMANDS = {
  submitJobs,
  stageJobs,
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
  release,
  setSchedule,
  deleteSchedule,
  pauseSchedule,
  triggerSchedule,
  backfillSchedule,
  fireSchedules,
  setAccess,
  createToken,
  revokeToken,
  noteRequest,
  ...NOTIFICATION_COMMANDS,
};

export const command = choice('type', COMMANDS);
export type Command = ValueOf<typeof command>;
export type CommandType = Command['type'];

export const COMMAND_TYPES = Object.keys(COMMANDS) as readonly CommandType[];

export function isCommandType(type: unknown): type is CommandType {
  return typeof type === 'string' && Object.hasOwn(COMMANDS, type);
}

const commandOrigin = record({
  nodeId: text,
  incarnation: count,
  /** Numbers the commands that the node has sent since it last started, from 1. */
  sequence: count,
  /**
   * The sender has received the replies to all its commands with a lower `sequence`, so those replies may be forgotten.
   */
  acknowledgedBelow: count,
});
/**
 * Identifies a command by its sender and sequence number. A command that reaches the log twice, for example after a
 * retry, is thus applied only once (pitfall P9).
 */
export type CommandOrigin = ValueOf<typeof commandOrigin>;

/**
 * The encoding of a command and its metadata, except for the timestamp. The leader adds the timestamp separately when
 * it proposes the command.
 */
export const unstampedEnvelope = record({
  groupId: count,
  /**
   * The format version of the command in `body`, from 1. A replica that doesn't know the command's type or version
   * stops instead of applying it.
   */
  version: count,
  /** The authenticated caller. Empty without authentication. */
  principal: text,
  /** W3C traceparent; empty when none. */
  traceContext: text,
  origin: commandOrigin,
  body: command,
  /** The caller's address and token, for access checks and the audit log. From feature level 7. */
  caller: optional(commandCaller),
});

/** The envelope in which every command is sent and stored in the log. */
export interface CommandEnvelope<Body extends Command = Command> extends Omit<
  ValueOf<typeof unstampedEnvelope>,
  'body'
> {
  /**
   * The leader's wall-clock time when it proposed the command. The state machine's clock is the highest such time so
   * far.
   */
  readonly stampMs: number;
  readonly body: Body;
}

/** The format version that this program writes and accepts. It is the same for all command types. */
export const COMMAND_VERSION = 1;
