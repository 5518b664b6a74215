import { definitionConflict } from '../records/cluster/definition.js';
import { memoryKind } from '../records/queues/backlog.js';
import { jobState } from '../records/jobs/job.js';
import type { JobId } from '../records/jobs/job.js';
import {
  added,
  count,
  flag,
  integer,
  only,
  optional,
  orUndefined,
  text,
  texts,
  word,
} from '../../record-declarations/cells.js';
import { choice, list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { firingOutcome, firingReason, overlapPolicy } from '../records/schedules/schedule.js';
import { duplicateJobs, handlerConflict } from '../records/jobs/unique-job.js';
import type { HandlerConflict } from '../records/jobs/unique-job.js';
import { journalWriteResult } from './journal-commands.js';

const retryRefusalCause = word(
  'unfinished',
  'entryUnknown',
  'noOwnJournal',
  'journalLost',
  'calledJobStopping',
  'calledJobsTooLarge',
  'calledJobsChanged',
  'cleanedUp',
  'progressLost',
);
/** Why a retry can't cut or continue a journal, or can't resume a nested workflow. */
export type RetryRefusalCause = ValueOf<typeof retryRefusalCause>;

const assignmentRefusal = word(
  'jobChanged',
  'jobUnknown',
  'workerGone',
  'workerFull',
  'workerUnfit',
  'workerNotActive',
  'jobExpired',
  'keyFull',
  'queuePaused',
  'queueFull',
  'rateLimited',
  'queueReindexing',
  'limitPaused',
  'limitFull',
  'limitRateLimited',
);
export type AssignmentRefusal = ValueOf<typeof assignmentRefusal>;

const reportOutcome = word('applied', 'duplicate', 'stale');
/**
 * What became of a worker's report about an attempt. The report is refused as `stale` if the attempt has already ended,
 * or if its fencing token is not the job's current one.
 */
export type ReportOutcome = ValueOf<typeof reportOutcome>;

const fireRefusal = word('scheduleUnknown', 'scheduleChanged', 'notDue');
/**
 * Why the state machine refused the leader's command to fire a schedule. `scheduleChanged` means that the command was
 * out of date: after the leader built it, the schedule was edited or fired by another command.
 */
export type FireRefusal = ValueOf<typeof fireRefusal>;

const scheduleChange = word('created', 'updated', 'unchanged', 'paused', 'resumed', 'deleted');
export type ScheduleChange = ValueOf<typeof scheduleChange>;

const signalOutcome = word(
  'delivered',
  'kept',
  'repeated',
  'conflict',
  'ended',
  'noRoom',
  'tooLarge',
  'nameTaken',
  'usedBefore',
);
/**
 * What became of a signal. Only a `delivered` or `kept` signal was accepted. With `repeated` or `conflict`, the step
 * already had the same signal or a different one. With `ended`, the step has ended, with or without a signal. With
 * `noRoom`, the workflow or job can keep no more early signals. The last three are only for handlers: the data is
 * `tooLarge` for what is left of the journal, the journal has a step, sleep or call with that name (`nameTaken`), or an
 * earlier round has had the same signal (`usedBefore`).
 */
export type SignalOutcome = ValueOf<typeof signalOutcome>;

const undeliverableCause = word('finished', 'noHandler', 'atMostOnce', 'otherHandler', 'secretPayload');
/**
 * Why a job can't get a message. With `otherHandler`, a job of another handler holds the unique key. With
 * `secretPayload`, the message's data needs the value store, which takes no messages for such a job.
 */
export type UndeliverableCause = ValueOf<typeof undeliverableCause>;

const expiredValueUse = word('payload', 'journal', 'step');
/** What an expired value is for the job: a payload, a result in a journal, or an earlier step's result or output. */
export type ExpiredValueUse = ValueOf<typeof expiredValueUse>;

const commandRefusal = choice('code', {
  jobUnknown: record({ code: only('jobUnknown'), jobId: text }),
  /** A newer process has registered with this worker's id, so the older process must stop. */
  incarnationOutdated: record({ code: only('incarnationOutdated'), newest: integer }),
  workerUnknown: record({ code: only('workerUnknown'), workerId: text }),
  /** The worker went offline, and its attempts are still being lost. Available since feature level 14. */
  workerClosing: record({ code: only('workerClosing'), workerId: text }),
  /** The pod's attempt was claimed before, was cancelled, or has passed its deadline. */
  claimRefused: record({ code: only('claimRefused') }),
  /** The job's workflow or array `parentId` is still changing its child jobs. Available since feature level 14. */
  keyNotReleasable: record({ code: only('keyNotReleasable'), jobId: text }),
  parentChanging: record({ code: only('parentChanging'), jobId: text, parentId: text }),
  /** The job, queue or schedule changed after the caller read it. `revision` is the current revision. */
  revisionMismatch: record({ code: only('revisionMismatch'), revision: count }),
  /** The job's current state does not allow the requested action. */
  jobStateUnfit: record({ code: only('jobStateUnfit'), jobId: text, state: jobState }),
  /** The job can't be deleted, because the job `unfinishedId` has not finished. That is the job itself or a parent. */
  jobUnfinished: record({ code: only('jobUnfinished'), jobId: text, unfinishedId: text, state: jobState }),
  /** As many deletions as `limit` have not been purged by every member yet. */
  tooManyDeletions: record({ code: only('tooManyDeletions'), limit: count }),
  /**
   * The job is a `wait` step, or its handler waits for a signal. Neither a retry nor a new delay can end that wait.
   * `scheduleId` is set if it waits for a run of that schedule.
   */
  jobAwaitsSignal: record({
    code: only('jobAwaitsSignal'),
    jobId: text,
    scheduleId: added(text),
    /** Set if the job's handler waits. Available since feature level 13. */
    signalName: added(text, 'signalName'),
  }),
  /** The job's handler waits for the jobs of its call `name`. Available since feature level 13. */
  jobAwaitsCall: record({ code: only('jobAwaitsCall'), jobId: text, name: text }),
  /** The job waits for a stopped handler. Available since feature level 17. */
  jobAwaitsHandler: record({ code: only('jobAwaitsHandler'), jobId: text }),
  /** `names` has the first of `nameCount` entries, steps or called jobs that the cause refers to. */
  retryRefused: record({
    code: only('retryRefused'),
    jobId: text,
    cause: retryRefusalCause,
    names: texts,
    nameCount: count,
  }),
  /** A job can't be retried or moved, because the unfinished job `jobId` has the same unique key in `queue`. */
  uniqueKeyTaken: record({ code: only('uniqueKeyTaken'), jobId: text, queue: text }),
  /** A job can't be retried or moved, because its unique key in `queue` is reserved for the job `jobId`. */
  uniqueKeyReserved: record({ code: only('uniqueKeyReserved'), jobId: text, queue: text }),
  /**
   * A job of `handler`, which is empty for other kinds of job, would be merged into the job `jobId` of another handler.
   * `jobId` is undefined if that job is part of the same submission. Available since feature level 19.
   */
  keyOfOtherHandler: record({
    code: only('keyOfOtherHandler'),
    uniqueKey: text,
    queue: text,
    handler: text,
    jobId: orUndefined(text),
  }),
  /** The overlap policy would skip or cancel some of a backfill's `runs`. Available since feature level 19. */
  backfillOverlaps: record({ code: only('backfillOverlaps'), scheduleId: text, overlap: overlapPolicy, runs: count }),
  /** A trigger's run can't wait, because `limit` runs of its schedule do. Available since feature level 19. */
  tooManyWaitingRuns: record({ code: only('tooManyWaitingRuns'), scheduleId: text, limit: count }),
  /** A step's alias belongs to another job, or appears twice in the submission. */
  aliasTaken: record({ code: only('aliasTaken'), alias: text, queue: text }),
  /**
   * A submission with the policy `cancel` has a key that is reserved for the job `jobId`, or held by that consumer.
   * `jobId` is unset if that job is part of the same submission. Available since feature level 17.
   */
  keyNotCancellable: record({
    code: only('keyNotCancellable'),
    queue: text,
    cause: word('reserved', 'consumer'),
    jobId: optional(text),
  }),
  /** `queue` is set if there is still room, but only for other queues. That is available since feature level 17. */
  uniqueKeysFull: record({ code: only('uniqueKeysFull'), limit: count, queue: added(text) }),
  /** `queue` is set if there is still room, but only for other queues. Available since feature level 19. */
  idempotencyKeysFull: record({ code: only('idempotencyKeysFull'), limit: count, queue: optional(text) }),
  /** Applying or pruning the definition would overwrite somebody else's work. */
  definitionConflict: record({ code: only('definitionConflict'), conflict: definitionConflict }),
  tooManyQueues: record({ code: only('tooManyQueues'), limit: count }),
  /** A key can't have settings, because its queue lacks `maxRunningPerKey`. */
  keysNotTracked: record({ code: only('keysNotTracked'), queue: text }),
  /** The queue can't lose `maxRunningPerKey`, because `count` of its keys have settings. */
  keysHaveSettings: record({ code: only('keysHaveSettings'), queue: text, count }),
  /** The cluster, or the queue or named limit if one is given, already has `limit` keys with settings. */
  tooManyKeySettings: record({
    code: only('tooManyKeySettings'),
    limit: count,
    queue: added(text),
    limitName: added(text, 'limitName'),
  }),
  limitUnknown: record({ code: only('limitUnknown'), name: text }),
  tooManyLimits: record({ code: only('tooManyLimits'), limit: count }),
  /** The queue is already in `limit` other named limits. */
  queueInTooManyLimits: record({ code: only('queueInTooManyLimits'), queue: text, limit: count }),
  /** The named limit can't be deleted without force, because `count` of its keys have settings. */
  limitHasKeySettings: record({ code: only('limitHasKeySettings'), name: text, count }),
  /** The named limit can't be pruned, because that would end its pause. */
  limitIsPaused: record({ code: only('limitIsPaused'), name: text }),
  /** The named limit has a queue that the caller's token doesn't cover. That queue's name is not revealed. */
  limitNotCovered: record({ code: only('limitNotCovered'), name: text }),
  /** The queue has `unfinished` jobs, and `adding` more would exceed its `maxUnfinished`, which is `limit`. */
  queueCapReached: record({
    code: only('queueCapReached'),
    queue: text,
    limit: count,
    unfinished: count,
    adding: count,
    retryAfterMs: count,
  }),
  /** The submission has more jobs for the queue than its `maxUnfinished`, so it wouldn't fit even an empty queue. */
  queueCapTooSmall: record({ code: only('queueCapTooSmall'), queue: text, limit: count, adding: count }),
  /** The state machine no longer remembers whether it already applied this command, so it did not apply it now. */
  sessionEvicted: record({ code: only('sessionEvicted') }),
  scheduleUnknown: record({ code: only('scheduleUnknown'), scheduleId: text }),
  /** A step of the schedule waits for `upstreamId`, and there is no such schedule. */
  upstreamUnknown: record({ code: only('upstreamUnknown'), scheduleId: text, upstreamId: text }),
  /** `count` schedules would wait for each other. `scheduleIds` names the first few, each of which waits for the next. */
  upstreamCycle: record({ code: only('upstreamCycle'), scheduleIds: texts, count }),
  /** A schedule can't be deleted, because `count` schedules wait for it. `dependentIds` names the first few. */
  upstreamInUse: record({ code: only('upstreamInUse'), scheduleId: text, dependentIds: texts, count }),
  /** Since the coordinator checked the schedule, one of its upstreams has changed, or it has got a dependent. */
  waitsChanged: record({ code: only('waitsChanged'), scheduleId: text }),
  tooManySchedules: record({ code: only('tooManySchedules'), limit: count }),
  tooManyJobs: record({ code: only('tooManyJobs'), limit: count }),
  /** The cluster has `unfinished` jobs, and `adding` more would exceed its `limit`. Available since feature level 12. */
  backlogFull: record({ code: only('backlogFull'), limit: count, unfinished: count, adding: count }),
  backlogOverBudget: record({
    code: only('backlogOverBudget'),
    budgetBytes: count,
    usedBytes: count,
    addingBytes: count,
  }),
  /** A voter has no memory for `addingBytes` more. Schedules and bundles take `definitionBytes` of `usedBytes`. */
  memoryFull: record({
    code: only('memoryFull'),
    kind: memoryKind,
    memberId: text,
    limitBytes: count,
    usedBytes: count,
    definitionBytes: count,
    addingBytes: count,
  }),
  /** Schedules and bundles would exceed their share of a voter's memory. */
  definitionsFull: record({
    code: only('definitionsFull'),
    kind: memoryKind,
    memberId: text,
    limitBytes: count,
    usedBytes: count,
    addingBytes: count,
  }),
  /**
   * The submission failed, and no job was created. It was a large submission that is uploaded in chunks, and the
   * cluster discarded the earlier chunks before the upload was complete.
   */
  stagedJobsLost: record({ code: only('stagedJobsLost') }),
  idempotencyKeyReused: record({ code: only('idempotencyKeyReused'), idempotencyKey: text }),
  /** The command needs a feature level that the group has not reached, because some member runs an older version. */
  featureLevelTooLow: record({ code: only('featureLevelTooLow'), needed: count, level: count }),
  /** The cluster was restored from a backup, and starts no jobs until an operator releases it. */
  held: record({ code: only('held') }),
  /**
   * A cluster restored from a backup can't resume before `untilMs`. Until then, workers may still be running attempts
   * that started after the backup was taken.
   */
  heldUntil: record({ code: only('heldUntil'), untilMs: count }),
  /** The caller's token is missing, expired or revoked. */
  tokenInvalid: record({ code: only('tokenInvalid') }),
  wrongQueue: record({ code: only('wrongQueue'), queue: text }),
  workerIdTaken: record({ code: only('workerIdTaken'), workerId: text }),
  tokenUnknown: record({ code: only('tokenUnknown'), tokenId: text }),
  notificationUnknown: record({ code: only('notificationUnknown'), name: text }),
  tooManyNotifications: record({ code: only('tooManyNotifications'), limit: count }),
  tooManyTokens: record({ code: only('tooManyTokens'), limit: count }),
  /** The rule that a sign-in had matched was changed before the command was applied. */
  ssoRuleChanged: record({ code: only('ssoRuleChanged') }),
  sessionEnded: record({ code: only('sessionEnded') }),
  sessionsUnknown: record({ code: only('sessionsUnknown') }),
  tooManySessions: record({ code: only('tooManySessions'), limit: count, perSubject: flag }),
  /** There is no set of working days with this name. `known` names the sets that exist. */
  workdaysUnknown: record({ code: only('workdaysUnknown'), name: text, known: texts }),
  /** A set of working days can't be deleted, because `count` schedules use it. `scheduleIds` names the first few. */
  workdaysInUse: record({ code: only('workdaysInUse'), name: text, scheduleIds: texts, count }),
  tooManyWorkdays: record({ code: only('tooManyWorkdays'), limit: count }),
  secretUnknown: record({ code: only('secretUnknown'), name: text }),
  /** The secret doesn't exist yet, and the command lacks something that a new secret needs. */
  secretIncomplete: record({ code: only('secretIncomplete'), name: text, missing: word('value', 'queues') }),
  /** A job in `queue` refers to a secret that doesn't exist, or that is not granted to that queue. */
  secretUnavailable: record({ code: only('secretUnavailable'), name: text, queue: text, exists: flag }),
  /** No header can hold the secret's value, or it makes the secrets of one task too large together. */
  secretUnfit: record({ code: only('secretUnfit'), name: text, problem: word('header', 'size') }),
  tooManySecrets: record({ code: only('tooManySecrets'), limit: count }),
  secretsFull: record({ code: only('secretsFull'), limitBytes: count }),
  /** The caller has not uploaded this bundle, or not recently. `paths` are the first paths that the job shows for it. */
  bundleNotUploaded: record({ code: only('bundleNotUploaded'), sha256: text, paths: texts }),
  /** A finished job can't run again, because this bundle is no longer stored. */
  bundleExpired: record({ code: only('bundleExpired'), sha256: text, paths: texts }),
  /** The earlier chunks of an upload were dropped, because the next one came too late. */
  bundleUploadLost: record({ code: only('bundleUploadLost') }),
  bundleBudgetExceeded: record({
    code: only('bundleBudgetExceeded'),
    sizeBytes: count,
    usedBytes: count,
    budgetBytes: count,
  }),
  /** The job's handler waits for a message in its `receive` called `name`. Available since feature level 14. */
  jobAwaitsMessage: record({ code: only('jobAwaitsMessage'), jobId: text, name: text }),
  /** The job's handler waits in its `select` called `name`. Available since feature level 18. */
  jobAwaitsSelect: record({ code: only('jobAwaitsSelect'), jobId: text, name: text }),
  /** The job has `messages` unread messages that take `bytes`, and no room for this one. */
  mailboxFull: record({ code: only('mailboxFull'), jobId: text, messages: count, bytes: count }),
  /** `jobId` is empty if the job would have been created for the message. */
  messageUndeliverable: record({ code: only('messageUndeliverable'), jobId: text, cause: undeliverableCause }),
  /** The payload of this job can't be corrected. */
  payloadUnchangeable: record({
    code: only('payloadUnchangeable'),
    jobId: text,
    cause: word(
      'noHandler',
      'childJob',
      'running',
      'staleAttempt',
      'cancelling',
      'journal',
      'ownJournal',
      'secretPayload',
      'valuesExpired',
    ),
  }),
  /** A spec has a stored payload or outputs, or a value is uploaded, and the cluster has no value store. */
  noValueStore: record({ code: only('noValueStore') }),
  /** The cluster was restored or recovered, and its leader has not yet given it a folder to write to. */
  valueStoreUnavailable: record({ code: only('valueStoreUnavailable') }),
  /** `unusedBytes` of `usedBytes` belong to values that only wait for the end of `keepForMs`. */
  valueBudgetExceeded: record({
    code: only('valueBudgetExceeded'),
    sizeBytes: count,
    usedBytes: count,
    unusedBytes: count,
    budgetBytes: count,
  }),
  /** The voter `memberId` has no memory to keep track of more than the `count` values that are stored. */
  valuesFull: record({ code: only('valuesFull'), memberId: text, count }),
  valueUploadsFull: record({ code: only('valueUploadsFull'), limit: count }),
  /** The upload was dropped, for example because it was not renewed in time. */
  valueUploadLost: record({ code: only('valueUploadLost') }),
  /** The caller has not uploaded a value with this hash and size, or not recently. */
  valueNotUploaded: record({ code: only('valueNotUploaded'), sha256: text }),
  /**
   * A finished job can't run again, because it needs a value that is no longer stored. `name` is the journal entry or
   * the workflow step that the value belongs to, and is empty for the job's payload.
   */
  valueExpired: record({ code: only('valueExpired'), sha256: text, use: expiredValueUse, name: text }),
  /** Another try of the write has had an effect, or a later try has fenced this one. */
  writeSuperseded: record({ code: only('writeSuperseded') }),
  /** The write's stamp is so old that an earlier try may have been forgotten, or it is not from this cluster's log. */
  writeExpired: record({ code: only('writeExpired') }),
});
export type CommandRefusal = ValueOf<typeof commandRefusal>;

/**
 * A command's reply in the compact form in which the state machine keeps it, in case the command is resent. Job ids are
 * kept as a range and regenerated on demand, because 10,000 ids take 400 KB as strings.
 */
export const storedReply = choice('type', {
  /**
   * The reply to a submission. It stands for the ids of `count` jobs that the log entry in `slot` created. `firstIndex`
   * is the index of the first of them among that entry's jobs. `count` includes the `duplicates`, which got no new id.
   */
  submittedRange: record({
    type: only('submittedRange'),
    slot: count,
    firstIndex: count,
    count,
    replayed: flag,
    duplicates: added(duplicateJobs),
    /** The first conflict among the duplicates. Available since feature level 13. */
    handlerConflict: added(handlerConflict),
  }),
  jobsStaged: record({ type: only('jobsStaged') }),
  jobCancelled: record({
    type: only('jobCancelled'),
    jobId: text,
    alreadyFinal: flag,
    /** Set if `force` has ended the waits for a finished job's stopped handlers. Available since feature level 17. */
    endedWaits: added(only(true)),
  }),
  jobSignalled: record({
    type: only('jobSignalled'),
    outcome: signalOutcome,
    /** The signal that the handler waits for, if this one is only kept. Available since feature level 13. */
    waitsFor: added(text),
  }),
  agentSessionOpened: record({ type: only('agentSessionOpened') }),
  workerClosed: record({ type: only('workerClosed') }),
  podsRecorded: record({ type: only('podsRecorded') }),
  attemptsLost: record({ type: only('attemptsLost'), lost: count }),
  /**
   * The reply to a command that assigns jobs to workers. `refusals` has one element per assignment, in the command's
   * order: the reason why it was refused, or undefined if the job was assigned.
   */
  jobsAssigned: record({ type: only('jobsAssigned'), refusals: list(orUndefined(assignmentRefusal)) }),
  attemptsReported: record({ type: only('attemptsReported'), outcomes: list(reportOutcome) }),
  /** `results` has one element per write, in the command's order. The entries themselves are read from the state. */
  journalWritten: record({ type: only('journalWritten'), results: list(journalWriteResult) }),
  nodeRegistered: record({ type: only('nodeRegistered') }),
  nodeDeregistered: record({ type: only('nodeDeregistered') }),
  /** The reply to a command that sets the cluster's feature level. `level` is the feature level after the command. */
  featureLevelSet: record({ type: only('featureLevelSet'), level: count }),
  workerSchedulingSet: record({ type: only('workerSchedulingSet') }),
  /**
   * The reply to a command that stops a draining worker's attempts after its deadline. `evicting` is the number of
   * attempts that must stop. It is 0 if the command no longer applies, for example because the drain was cancelled.
   */
  workerEvicted: record({ type: only('workerEvicted'), evicting: count }),
  /**
   * The reply to an `advanceTime` command. `fired` is the number of timers that fired. If `moreDue` is true, more
   * timers are due, and the leader should propose another `advanceTime` at once.
   */
  timeAdvanced: record({ type: only('timeAdvanced'), fired: count, moreDue: flag }),
  /** The reply to a command that changed a job. `revision` is the job's revision after the change. */
  jobChanged: record({ type: only('jobChanged'), jobId: text, revision: count }),
  /**
   * The reply to a command that changed a queue. `revision` is the queue's revision after the change, or 0 if the queue
   * has no settings.
   */
  queueChanged: record({ type: only('queueChanged'), revision: count }),
  /**
   * The reply to a command that retries a queue's failed jobs. `redriven` is the number of jobs that were retried.
   * `more` is true if the queue still has such failed jobs. `filesExpired` counts the jobs that were left out because
   * their bundles are no longer stored, and `duplicates` those whose unique key is taken.
   */
  queueRedriven: record({
    type: only('queueRedriven'),
    redriven: count,
    more: flag,
    filesExpired: added(count),
    duplicates: added(count),
    /** How many jobs were left out because each needs a retry of its own. Available since feature level 13. */
    needOwnRetry: added(count, 'needOwnRetry'),
    /** How many of those have lost the progress of a nested workflow. Available since feature level 19. */
    progressLost: added(count, 'progressLost'),
    /** How many of those need a stored value that has expired. Available since feature level 19. */
    valuesExpired: added(count, 'valuesExpired'),
  }),
  scheduleChanged: record({ type: only('scheduleChanged'), revision: count, change: scheduleChange }),
  scheduleTriggered: record({
    type: only('scheduleTriggered'),
    outcome: firingOutcome,
    reason: firingReason,
    jobId: orUndefined(text),
    /** True if an earlier command with the same idempotency key submitted the job. */
    replayed: added(flag),
  }),
  scheduleBackfilled: record({
    type: only('scheduleBackfilled'),
    /** Includes the times that had already fired under the command's key. */
    fired: count,
    skipped: count,
    /** For a repair or a command with a key, the run of each time. It is empty for a time that was skipped. */
    jobIds: added(texts),
  }),
  /**
   * The reply to a command that starts the due runs of several schedules. `refusals` has one element per schedule, in
   * the command's order: the reason why the schedule was refused, or undefined if it was not.
   */
  schedulesFired: record({ type: only('schedulesFired'), refusals: list(orUndefined(fireRefusal)) }),
  /**
   * The reply to the command that resumes a cluster after a restore from a backup. `failedJobs` is the number of
   * `atMostOnce` jobs that were marked failed, because they may have run after the backup was taken. `schedules` is the
   * number of schedules that continue from the current time. If `more` is set, the cluster is still on hold, and
   * another `release` command must continue the work. `failedJobs` includes the jobs of the earlier commands.
   */
  released: record({ type: only('released'), failedJobs: count, schedules: count, more: added(only(true)) }),
  /** The reply to a command that sets or deletes a definition as part of an apply. */
  definitionApplied: record({
    type: only('definitionApplied'),
    change: word('created', 'updated', 'adopted', 'deleted', 'unchanged'),
  }),
  accessChanged: record({ type: only('accessChanged'), changed: flag }),
  sessionsEnded: record({ type: only('sessionsEnded'), count }),
  notificationChanged: record({ type: only('notificationChanged'), change: scheduleChange }),
  notificationRedriven: record({ type: only('notificationRedriven'), redriven: count }),
  backlogBudgetSet: record({ type: only('backlogBudgetSet') }),
  workdaysChanged: record({ type: only('workdaysChanged'), change: scheduleChange }),
  secretChanged: record({ type: only('secretChanged'), change: word('created', 'updated', 'deleted') }),
  /** The reply to a chunk of a bundle's archive. The upload continues at the offset `receivedBytes`. */
  bundleStaged: record({ type: only('bundleStaged'), receivedBytes: count }),
  bundleCommitted: record({ type: only('bundleCommitted'), keptUntilMs: count }),
  jobDeleted: record({ type: only('jobDeleted') }),
  purgeNoted: record({ type: only('purgeNoted') }),
  workerHoldsSet: record({ type: only('workerHoldsSet') }),
  requestNoted: record({ type: only('requestNoted') }),
  /** `schedules` is the number of schedules that were ahead of the new time, and continue from it. */
  timeReset: record({ type: only('timeReset'), schedules: count }),
  refused: record({ type: only('refused'), refusal: commandRefusal }),
  messageSent: record({ type: only('messageSent'), jobId: text, created: flag, replayed: flag }),
  valueStoreSet: record({ type: only('valueStoreSet') }),
  /** `object` is the name under which the coordinator writes the value to the store. */
  valueUploadBegun: record({ type: only('valueUploadBegun'), object: text }),
  valueUploadRenewed: record({ type: only('valueUploadRenewed') }),
  valueUploadAborted: record({ type: only('valueUploadAborted') }),
  /** `object` now holds the value. It is an earlier object if the cluster already had the value. */
  valueCommitted: record({ type: only('valueCommitted'), object: text }),
  /** `tookEffect` says whether a try of the write has had an effect. If none has, no earlier try ever will. */
  writeFenced: record({ type: only('writeFenced'), tookEffect: flag }),
});
export type StoredReply = ValueOf<typeof storedReply>;

export type CommandReply =
  | Exclude<StoredReply, { readonly type: 'submittedRange' }>
  | {
      readonly type: 'jobsSubmitted';
      readonly jobIds: readonly JobId[];
      readonly replayed: boolean;
      /** The positions of the specs that were duplicates, in ascending order. Absent if there were none. */
      readonly duplicates?: readonly number[];
      readonly handlerConflict?: HandlerConflict;
    };

export function refused(refusal: CommandRefusal): StoredReply {
  return { type: 'refused', refusal };
}
