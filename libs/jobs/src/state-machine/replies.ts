import { jobState } from '../features/jobs/job.js';
import type { JobId } from '../features/jobs/job.js';
import { count, flag, integer, only, orUndefined, text, word } from '../record-declarations/cells.js';
import { choice, list, record } from '../record-declarations/records.js';
import type { ValueOf } from '../record-declarations/shape.js';
import { firingOutcome, firingReason } from '../features/schedules/schedule.js';

const assignmentRefusal = word(
  ...([
    'jobChanged',
    'jobUnknown',
    'workerGone',
    'workerFull',
    'workerUnfit',
    'workerNotActive',
    'jobExpired',
  ] as const),
  ...(['keyFull', 'queuePaused', 'queueFull', 'rateLimited'] as const),
);
export type AssignmentRefusal = ValueOf<typeof assignmentRefusal>;

const reportOutcome = word('applied', 'duplicate', 'stale');
/** `stale`: the token is not the current one of the job, or the attempt has ended; the report was recorded as refused. */
export type ReportOutcome = ValueOf<typeof reportOutcome>;

const fireRefusal = word('scheduleUnknown', 'scheduleChanged', 'notDue');
/** `scheduleChanged`: its definition, or the time through which it is decided, isn't what the leader saw. Nothing was decided. */
export type FireRefusal = ValueOf<typeof fireRefusal>;

const scheduleChange = word('created', 'updated', 'unchanged', 'paused', 'resumed', 'deleted');
export type ScheduleChange = ValueOf<typeof scheduleChange>;

const commandRefusal = choice('code', {
  jobUnknown: record({ code: only('jobUnknown'), jobId: text }),
  /** A newer incarnation of this worker has registered: the older must stop. */
  incarnationOutdated: record({ code: only('incarnationOutdated'), newest: integer }),
  workerUnknown: record({ code: only('workerUnknown'), workerId: text }),
  /** Somebody changed the job, the queue or the schedule since the caller looked: `revision` is what it has. */
  revisionMismatch: record({ code: only('revisionMismatch'), revision: count }),
  /** What is asked isn't possible in this state of the job. */
  jobStateUnfit: record({ code: only('jobStateUnfit'), jobId: text, state: jobState }),
  tooManyQueues: record({ code: only('tooManyQueues'), limit: count }),
  /** The client session was evicted, or the reply is already forgotten: the command was NOT applied again. */
  sessionEvicted: record({ code: only('sessionEvicted') }),
  scheduleUnknown: record({ code: only('scheduleUnknown'), scheduleId: text }),
  tooManySchedules: record({ code: only('tooManySchedules'), limit: count }),
  tooManyJobs: record({ code: only('tooManyJobs'), limit: count }),
  /** Slices of the submission were dropped before it came. Nothing was submitted. */
  stagedJobsLost: record({ code: only('stagedJobsLost') }),
  idempotencyKeyReused: record({ code: only('idempotencyKeyReused'), idempotencyKey: text }),
  /** What is asked begins with a feature level that the group hasn't reached: some member runs an older program. */
  featureLevelTooLow: record({ code: only('featureLevelTooLow'), needed: count, level: count }),
  /** The group was made from a backup, and starts nothing before it is released. */
  held: record({ code: only('held') }),
  /** Workers may still run what nobody here knows of. */
  heldUntil: record({ code: only('heldUntil'), untilMs: count }),
  /** The caller has no token, or one that has ended. */
  tokenInvalid: record({ code: only('tokenInvalid') }),
  wrongQueue: record({ code: only('wrongQueue'), queue: text }),
  workerIdTaken: record({ code: only('workerIdTaken'), workerId: text }),
  tokenUnknown: record({ code: only('tokenUnknown'), tokenId: text }),
  notificationUnknown: record({ code: only('notificationUnknown'), name: text }),
  tooManyNotifications: record({ code: only('tooManyNotifications'), limit: count }),
  tooManyTokens: record({ code: only('tooManyTokens'), limit: count }),
});
export type CommandRefusal = ValueOf<typeof commandRefusal>;

/** A reply as it is kept. Job ids are kept as a range and minted again when asked for: 10,000 of them are 400 KB as texts. */
export const storedReply = choice('type', {
  /** The jobs of one submission: those of `slot` from `firstIndex` on. */
  submittedRange: record({ type: only('submittedRange'), slot: count, firstIndex: count, count, replayed: flag }),
  jobsStaged: record({ type: only('jobsStaged') }),
  jobCancelled: record({ type: only('jobCancelled'), jobId: text, alreadyFinal: flag }),
  agentSessionOpened: record({ type: only('agentSessionOpened') }),
  workerClosed: record({ type: only('workerClosed') }),
  attemptsLost: record({ type: only('attemptsLost'), lost: count }),
  /** Per assignment, in order: undefined when it was made. */
  jobsAssigned: record({ type: only('jobsAssigned'), refusals: list(orUndefined(assignmentRefusal)) }),
  attemptsReported: record({ type: only('attemptsReported'), outcomes: list(reportOutcome) }),
  nodeRegistered: record({ type: only('nodeRegistered') }),
  nodeDeregistered: record({ type: only('nodeDeregistered') }),
  /** The level from here on. */
  featureLevelSet: record({ type: only('featureLevelSet'), level: count }),
  workerSchedulingSet: record({ type: only('workerSchedulingSet') }),
  /** How many attempts are to end; 0 also when the worker is no longer to be evicted. */
  workerEvicted: record({ type: only('workerEvicted'), evicting: count }),
  /** How many timers fired. `moreDue`: what is due didn't fit in one command; another is to follow at once. */
  timeAdvanced: record({ type: only('timeAdvanced'), fired: count, moreDue: flag }),
  /** The job, as it is from here on. */
  jobChanged: record({ type: only('jobChanged'), jobId: text, revision: count }),
  /** Of the queue from here on; 0: nothing is set of it. */
  queueChanged: record({ type: only('queueChanged'), revision: count }),
  /** `more`: there are further ones. */
  queueRedriven: record({ type: only('queueRedriven'), redriven: count, more: flag }),
  scheduleChanged: record({ type: only('scheduleChanged'), revision: count, change: scheduleChange }),
  scheduleTriggered: record({
    type: only('scheduleTriggered'),
    outcome: firingOutcome,
    reason: firingReason,
    jobId: orUndefined(text),
  }),
  scheduleBackfilled: record({ type: only('scheduleBackfilled'), fired: count, skipped: count }),
  /** Per schedule, in order: undefined when its times were decided. */
  schedulesFired: record({ type: only('schedulesFired'), refusals: list(orUndefined(fireRefusal)) }),
  /** `failedJobs`: those that may run at most once and may have started; `schedules`: those that go on from now. */
  released: record({ type: only('released'), failedJobs: count, schedules: count }),
  accessChanged: record({ type: only('accessChanged'), changed: flag }),
  notificationChanged: record({ type: only('notificationChanged'), change: scheduleChange }),
  notificationRedriven: record({ type: only('notificationRedriven'), redriven: count }),
  requestNoted: record({ type: only('requestNoted') }),
  refused: record({ type: only('refused'), refusal: commandRefusal }),
});
export type StoredReply = ValueOf<typeof storedReply>;

export type CommandReply =
  | Exclude<StoredReply, { readonly type: 'submittedRange' }>
  | { readonly type: 'jobsSubmitted'; readonly jobIds: readonly JobId[]; readonly replayed: boolean };
