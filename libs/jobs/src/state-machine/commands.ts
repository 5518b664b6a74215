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

// All commands, as they lie in the log. A field that is added goes to the end of its record, and is optional.

const submitJobs = record({
  type: only('submitJobs'),
  /** All or none. 1 to 10,000. */
  specs: list(jobSpec),
  /** Replays the original answer when it was used before; empty means none. */
  idempotencyKey: text,
  /** For how long the key is remembered; absent: as the group's options say. */
  idempotencyKeyLifetimeMs: optional(count),
  /** Of all of them. From feature level 7. */
  source: optional(jobSource),
  /**
   * Further jobs, behind `specs`, that `stageJobs` has brought. The hash is of all specs, these and those: under a key that is known, no slice
   * needs to be there. From feature level 9.
   */
  staged: optional(record({ stagingId: text, jobCount: count, specsHashA: integer, specsHashB: integer })),
});
export type SubmitJobs = ValueOf<typeof submitJobs>;

const stageJobs = record({ type: only('stageJobs'), stagingId: text, specs: list(jobSpec) });
/** The next slice of a large submission. Nothing comes of it unless a `SubmitJobs` names it. From feature level 9. */
export type StageJobs = ValueOf<typeof stageJobs>;

const cancelJob = record({
  type: only('cancelJob'),
  jobId: text,
  reason: text,
  /** Refused unless the job has this revision; absent: whatever it has. */
  ifRevision: optional(count),
  /** Only the part with this index, which may be no job yet. From feature level 8. */
  part: optional(count),
});
export type CancelJob = ValueOf<typeof cancelJob>;

const retryJob = record({
  type: only('retryJob'),
  jobId: text,
  ifRevision: orUndefined(count),
  /** The job as history has it: it comes back where it has left the active state. From feature level 4. */
  ended: optional(jobRecord),
  /** Only the part with this index, and the steps behind it. From feature level 8. */
  part: optional(count),
});
/** The job runs again: one that has ended, under its old id, its attempts go on; one that waits waits no longer. */
export type RetryJob = ValueOf<typeof retryJob>;

const changeJob = record({
  type: only('changeJob'),
  jobId: text,
  ifRevision: orUndefined(count),
  priority: orUndefined(integer),
  queue: orUndefined(text),
});
/** A job that waits or is ready gets another priority or queue. */
export type ChangeJob = ValueOf<typeof changeJob>;

const setQueue = record({
  type: only('setQueue'),
  queue: text,
  settings: queueSettings,
  /** Refused unless the queue has this revision; 0: unless nothing is set of it; undefined: whatever it has. */
  ifRevision: orUndefined(count),
});
/** What is set of a queue, whole, but for whether it is paused. */
export type SetQueue = ValueOf<typeof setQueue>;

const pauseQueue = record({ type: only('pauseQueue'), queue: text, paused: flag, reason: text });
export type PauseQueue = ValueOf<typeof pauseQueue>;

const resetQueue = record({ type: only('resetQueue'), queue: text, ifRevision: orUndefined(count) });
/** Nothing is set of the queue any more: no limits, not paused. Its jobs stay. */
export type ResetQueue = ValueOf<typeof resetQueue>;

const redriveQueue = record({
  type: only('redriveQueue'),
  queue: text,
  /** At most so many, 1 to 1,000. */
  limit: count,
});
/** Runs failed and expired jobs of the queue again, those that ended first, as `RetryJob` does one by one. */
export type RedriveQueue = ValueOf<typeof redriveQueue>;

const attemptRef = record({ jobId: text, attempt: count, fencingToken });
/** Identity of one attempt; the token alone is unique, the rest saves a search. */
export type AttemptRef = ValueOf<typeof attemptRef>;

const openAgentSession = record({
  type: only('openAgentSession'),
  worker: workerDescription,
  /**
   * What the worker still holds: attempts that run or whose reports are unacknowledged. Attempts of an OLDER incarnation of
   * this worker that are not among them are lost; those that are go over to the new incarnation. (Attempts of the same
   * incarnation stay as they are: their assignment may still be on its way.)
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
/** Ends of workers. `left`: goodbye after its work ended. `lost`: unheard. `guardEnded`: its guard ended all that ran. */
export type CloseWorker = ValueOf<typeof closeWorker>;

const loseAttempts = record({ type: only('loseAttempts'), attempts: list(attemptRef), reason: text });
/** The leader's decision that these attempts are lost, because their worker was unheard for their `lostAfterMs`. */
export type LoseAttempts = ValueOf<typeof loseAttempts>;

const proposedAssignment = record({
  jobId: text,
  jobRevision: integer,
  workerId: text,
  workerIncarnation: count,
  choice: optional(workerChoice),
});
/** A proposal of the planner, item by item: apply checks everything again and may refuse. */
export type ProposedAssignment = ValueOf<typeof proposedAssignment>;

const assignJobs = record({ type: only('assignJobs'), assignments: list(proposedAssignment) });
export type AssignJobs = ValueOf<typeof assignJobs>;

const attemptReport = record({
  ...attemptRef.fields,
  startedAtMs: orUndefined(integer),
  finishedAtMs: orUndefined(integer),
  end: orUndefined(attemptEnd),
});
/** What a worker reports of an attempt. `end` undefined: it started. A report may say both in one. */
export type AttemptReport = ValueOf<typeof attemptReport>;

const reportAttempts = record({
  type: only('reportAttempts'),
  workerId: text,
  incarnation: count,
  reports: list(attemptReport),
});
export type ReportAttempts = ValueOf<typeof reportAttempts>;

const registerNode = record({ type: only('registerNode'), node: nodeRecord });
/** Embedded node store. */
export type RegisterNode = ValueOf<typeof registerNode>;

const deregisterNode = record({
  type: only('deregisterNode'),
  nodeId: text,
  /** Only this incarnation or an older one is removed. */
  incarnation: count,
  cause: word('asked', 'expired'),
});
export type DeregisterNode = ValueOf<typeof deregisterNode>;

const setWorkerScheduling = record({
  type: only('setWorkerScheduling'),
  workerId: text,
  scheduling: workerScheduling,
  /** With `draining`: when what still runs there is evicted; undefined: never. */
  evictAtMs: orUndefined(integer),
  /**
   * Asked by the worker itself, for this incarnation only: the next one is active again. Such a command is refused for another
   * incarnation and leaves alone what an operator said. Undefined: until changed.
   */
  incarnation: orUndefined(count),
  reason: text,
});
/** Whether a worker may be given new attempts, from here on. */
export type SetWorkerScheduling = ValueOf<typeof setWorkerScheduling>;

const evictWorker = record({ type: only('evictWorker'), workerId: text });
/**
 * The leader's look found that the deadline of a draining worker has passed: its attempts are to end and to run elsewhere,
 * but for those that may run at most once.
 */
export type EvictWorker = ValueOf<typeof evictWorker>;

const setFeatureLevel = record({ type: only('setFeatureLevel'), level: count });
/**
 * All members support this level: what it starts, starts here. Levels never fall; a lower one changes nothing. A level that a
 * program doesn't support stops it before it applies anything.
 */
export type SetFeatureLevel = ValueOf<typeof setFeatureLevel>;

const advanceTime = record({ type: only('advanceTime') });
/** The leader's word that time has passed, in its stamp alone: what is due happens. */
export type AdvanceTime = ValueOf<typeof advanceTime>;

const setSchedule = record({
  type: only('setSchedule'),
  scheduleId: text,
  spec: scheduleSpec,
  /** Only where it makes the schedule: it begins paused. */
  paused: flag,
  /** The revision that it must have; 0: it must not exist. Absent: whatever it has. */
  ifRevision: optional(count),
  /** Of the schedule, and of each job that it submits. From feature level 7. */
  source: optional(jobSource),
});
/** Makes a schedule, or replaces its definition. */
export type SetSchedule = ValueOf<typeof setSchedule>;

const deleteSchedule = record({ type: only('deleteSchedule'), scheduleId: text, ifRevision: optional(count) });
export type DeleteSchedule = ValueOf<typeof deleteSchedule>;

const pauseSchedule = record({
  type: only('pauseSchedule'),
  scheduleId: text,
  /** False: it goes on. */
  paused: flag,
  reason: text,
  ifRevision: optional(count),
});
export type PauseSchedule = ValueOf<typeof pauseSchedule>;

const triggerSchedule = record({
  type: only('triggerSchedule'),
  scheduleId: text,
  /** In place of the schedule's own. */
  overlap: optional(overlapPolicy),
});
/** Fires now. */
export type TriggerSchedule = ValueOf<typeof triggerSchedule>;

const backfillSchedule = record({
  type: only('backfillSchedule'),
  scheduleId: text,
  /** Of the definition that the times were computed from. */
  revision: count,
  /** In this order; at most `MAX_FIRINGS_PER_COMMAND`. */
  nominalMs: list(integer),
  overlap: overlapPolicy,
});
/** Fires for past times once more, or for the first time. */
export type BackfillSchedule = ValueOf<typeof backfillSchedule>;

const dueSchedule = record({
  scheduleId: text,
  revision: count,
  /** The time through which the schedule was decided: nothing lies between it and the first of these. */
  afterMs: integer,
  /** Rising, without gaps. */
  nominalMs: list(integer),
  /** More are due, which didn't fit in. */
  more: flag,
});
/** Nominal times of one schedule that are due, as the leader computed them from what it saw. */
export type DueSchedule = ValueOf<typeof dueSchedule>;

const fireSchedules = record({ type: only('fireSchedules'), due: list(dueSchedule) });
/** The leader's proposal to decide what is due; at most `MAX_FIRINGS_PER_COMMAND` nominal times. */
export type FireSchedules = ValueOf<typeof fireSchedules>;

const release = record({
  type: only('release'),
  /** Wall time of the leader: applied time stands still until then. */
  decidedAtMs: count,
});
/** A group that was made from a backup goes on. */
export type Release = ValueOf<typeof release>;

const setAccess = record({
  type: only('setAccess'),
  mode: accessMode,
  /** For what the group was founded with: it never undoes what somebody has set since. */
  unlessSet: flag,
});
export type SetAccess = ValueOf<typeof setAccess>;

const createToken = record({ type: only('createToken'), token: newToken });
export type CreateToken = ValueOf<typeof createToken>;

const revokeToken = record({ type: only('revokeToken'), tokenId: text });
export type RevokeToken = ValueOf<typeof revokeToken>;

/** For the audit alone: somebody asks for something that is no command, such as a backup. */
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
  /** From 1, one for each command of this incarnation. */
  sequence: count,
  /** Replies below this sequence have been received and may be forgotten. */
  acknowledgedBelow: count,
});
/** The client session of a coordinator incarnation: it makes a forwarded or repeated command apply once (P9). */
export type CommandOrigin = ValueOf<typeof commandOrigin>;

/** What of an envelope is encoded as a record; its stamp is written apart, by the leader. */
export const unstampedEnvelope = record({
  groupId: count,
  /** Version of the body's type, from 1. An unknown type or version stops a replica before it applies. */
  version: count,
  /** Who asked; empty without authentication. */
  principal: text,
  /** W3C traceparent; empty when none. */
  traceContext: text,
  origin: commandOrigin,
  body: command,
  /** From feature level 7. */
  caller: optional(commandCaller),
});

/** Envelope in which every command travels and lies in the log. */
export interface CommandEnvelope<Body extends Command = Command> extends Omit<
  ValueOf<typeof unstampedEnvelope>,
  'body'
> {
  /** Wall time of the leader when it proposed; applied time is the maximum of all so far. */
  readonly stampMs: number;
  readonly body: Body;
}

/** The version of every command type that this program writes and applies. */
export const COMMAND_VERSION = 1;
