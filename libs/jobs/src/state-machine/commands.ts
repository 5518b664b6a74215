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
   * Refers to further jobs that `stageJobs` commands have uploaded; they follow `specs`. The hash covers both `specs`
   * and the uploaded jobs, so a retry with a known idempotency key need not upload them again. From feature level 9.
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
   * The job's record from history, used to bring the job back if it has left the active state. From feature level 4.
   */
  ended: optional(jobRecord),
  /** Retries only the child with this index and the steps that depend on it. From feature level 8. */
  part: optional(count),
});
/** Runs a finished job again under the same id, continuing its attempt numbers, or ends the wait of a waiting job. */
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
/** Identifies one attempt. The fencing token alone is unique; the other fields save a search. */
export type AttemptRef = ValueOf<typeof attemptRef>;

const openAgentSession = record({
  type: only('openAgentSession'),
  worker: workerDescription,
  /**
   * The attempts that the worker still holds: those that are running or have unacknowledged reports. An attempt that
   * was assigned before the worker's last restart continues if it is listed here, and is lost otherwise. An attempt
   * assigned since that restart is left unchanged, because its assignment may still be in transit.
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
 * The leader's decision that these attempts are lost, because their worker sent no heartbeat for their `lostAfterMs`.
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
  /** The node is removed only if the restart number that it registered with is at most this. */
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
   * The worker's restart number, set when the worker itself makes the request. The request is then refused unless the
   * number is current, never overrides an operator's setting, and lasts only until the worker restarts. If undefined,
   * the setting lasts until it is changed again.
   */
  incarnation: orUndefined(count),
  reason: text,
});
/** Sets whether a worker may be given new attempts. */
export type SetWorkerScheduling = ValueOf<typeof setWorkerScheduling>;

const evictWorker = record({ type: only('evictWorker'), workerId: text });
/**
 * Proposed by the leader when a draining worker's deadline has passed. The worker's attempts are to be stopped and run
 * elsewhere, except for those of `atMostOnce` jobs.
 */
export type EvictWorker = ValueOf<typeof evictWorker>;

const setFeatureLevel = record({ type: only('setFeatureLevel'), level: count });
/**
 * Raises the feature level once all members support it. Levels never fall, so a lower level changes nothing. A program
 * that does not support the level stops before it applies any of the entry.
 */
export type SetFeatureLevel = ValueOf<typeof setFeatureLevel>;

const advanceTime = record({ type: only('advanceTime') });
/** Proposed by the leader to fire due timers. The command carries nothing but the timestamp in its envelope. */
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
  /** The revision of the schedule that the times were computed from. */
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
   * The time up to which the schedule was already handled, as the leader saw it. `nominalMs[0]` is the next scheduled
   * time after it.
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
   * The leader's wall-clock time. The state machine's clock stands still after a restore, and now jumps to this value.
   */
  decidedAtMs: count,
});
/** Lets a cluster that was restored from a backup start jobs again. Until this command, it starts none. */
export type Release = ValueOf<typeof release>;

const setAccess = record({
  type: only('setAccess'),
  mode: accessMode,
  /** Applies the mode only if none is set yet, so that a group's initial mode never overrides a later change. */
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
  /** Replies below this sequence have been received and may be forgotten. */
  acknowledgedBelow: count,
});
/**
 * Identifies a command within a coordinator's client session, so that a forwarded or repeated command applies once
 * (P9).
 */
export type CommandOrigin = ValueOf<typeof commandOrigin>;

/** The fields of an envelope that are encoded as a record. The leader writes the timestamp separately. */
export const unstampedEnvelope = record({
  groupId: count,
  /** Version of the body's type, from 1. An unknown type or version stops a replica before it applies. */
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

/** The version of every command type that this program writes and applies. */
export const COMMAND_VERSION = 1;
