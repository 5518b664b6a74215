import { unreachable } from '@synod/base';
import { FINAL_JOB_STATES } from '@synod/jobs';
import type { CommandRefusal } from '@synod/jobs';
import type { GrpcErrorCode, StatusDescription } from '@synod/wire';
import { describeBacklogRefusal, describeMemoryRefusal } from './describe-backlog-refusal.js';
import { describeBundleRefusal } from './describe-bundle-refusal.js';
import { describeCapRefusal } from './describe-cap-refusal.js';
import { describeDeletionRefusal } from './describe-deletion-refusal.js';
import { describeKeyRefusal } from './describe-key-refusal.js';
import { describeLimitRefusal } from './describe-limit-refusal.js';
import { describeFullMailbox, describeUndeliverable } from './describe-message-refusal.js';
import { describeRetryRefusal } from './describe-retry-refusal.js';
import { describeSecretRefusal } from './describe-secret-refusal.js';
import { conflictText } from './definition-conflicts.js';
import { CommandRefusedError, ContractError, RequestRefusedError } from './errors.js';
import type { ContractFacts, RequestRefusal } from './errors.js';
import { describeUpstreamRefusal } from './describe-upstream-refusal.js';
import { describeValueRefusal } from './describe-value-refusal.js';
import { status } from './status.js';
import { describeUnchangeablePayload } from './describe-payload-refusal.js';

/** How long a client should wait when the number of active jobs is at its limit, in milliseconds. */
const TOO_MANY_JOBS_RETRY_MS = 1_000;

/**
 * Maps an error to the status that the caller receives, for both gRPC and HTTP. Returns undefined for errors that
 * aren't meant for callers; those are logged and reported as INTERNAL.
 */
export function describeError(error: unknown): StatusDescription | undefined {
  if (error instanceof ContractError) return describeContract(error.facts, error.message);
  if (error instanceof CommandRefusedError) return describeRefusal(error.facts);
  if (error instanceof RequestRefusedError) return describeRequestRefusal(error.facts);
  return undefined;
}

function describeContract(facts: ContractFacts, message: string): StatusDescription | undefined {
  switch (facts.code) {
    case 'invalidRequest':
      return status('INVALID_REQUEST', message, { violations: facts.violations });
    case 'unsafeInteger':
      return status('INTEGER_OUT_OF_RANGE', message, {
        violations: [{ field: facts.field, description: 'is beyond 2^53 - 1, or no integer' }],
      });
    case 'fencingTokenInvalid':
      return status('FENCING_TOKEN_INVALID', message, {
        violations: [{ field: 'fencing_token', description: 'is not a fencing token' }],
      });
    case 'cursorInvalid':
      return status('CURSOR_INVALID', message, {
        violations: [{ field: 'cursor', description: 'is not a cursor of WatchEvents' }],
      });
    case 'commandTooLarge':
      return status('REQUEST_TOO_LARGE', message, {
        metadata: { sizeBytes: String(facts.sizeBytes), limitBytes: String(facts.limitBytes) },
      });
    case 'damagedMessage':
      return status('MESSAGE_DAMAGED', message, { metadata: { part: facts.part } });
    case 'unknownCommand':
    case 'damagedCommand':
    case 'unknownRecord':
    case 'damagedRecord':
      return undefined;
    default:
      return unreachable(facts);
  }
}

function keyReused(idempotencyKey: string): StatusDescription {
  const message = `The idempotency key ${idempotencyKey} was used for another request: choose a new key for a new request.`;
  return status('IDEMPOTENCY_KEY_REUSED', message, { metadata: { idempotencyKey } });
}

function describeRefusal(refusal: CommandRefusal): StatusDescription {
  switch (refusal.code) {
    case 'jobUnknown':
      return jobUnknown(refusal.jobId);
    case 'workerUnknown':
      return workerUnknown(refusal.workerId);
    case 'incarnationOutdated':
      return incarnationOutdated(refusal.newest);
    case 'claimRefused':
      return status(
        'CLAIM_REFUSED',
        'This pod must not start its attempt: it was claimed before, was cancelled, or has passed its deadline.',
      );
    case 'workerClosing':
      return status(
        'WORKER_CLOSING',
        `Worker ${refusal.workerId} was offline, and the cluster is still taking back its jobs: connect again in a moment.`,
        { metadata: { workerId: refusal.workerId } },
      );
    case 'keyNotReleasable':
      return status(
        'KEY_NOT_RELEASABLE',
        `Job ${refusal.jobId} can't give up its unique key, because it has reserved the key, is a consumer, a workflow or an array, or has durable steps or messages: cancel and delete it instead.`,
        { metadata: { jobId: refusal.jobId } },
      );
    case 'parentChanging':
      return status(
        'JOB_STATE_UNFIT',
        `Job ${refusal.jobId} belongs to ${refusal.parentId}, whose own change has not reached all of its jobs yet: try again in a few seconds.`,
        { metadata: { jobId: refusal.jobId, parentId: refusal.parentId } },
      );
    case 'scheduleUnknown':
      return status(
        'SCHEDULE_UNKNOWN',
        `There is no schedule ${refusal.scheduleId}; \`synod schedule list\` shows them.`,
        { metadata: { scheduleId: refusal.scheduleId } },
      );
    case 'workdaysUnknown':
    case 'workdaysInUse':
    case 'tooManyWorkdays':
      return describeWorkdays(refusal);
    case 'upstreamUnknown':
    case 'upstreamCycle':
    case 'upstreamInUse':
    case 'waitsChanged':
      return describeUpstreamRefusal(refusal);
    case 'bundleNotUploaded':
    case 'bundleExpired':
    case 'bundleUploadLost':
    case 'bundleBudgetExceeded':
      return describeBundleRefusal(refusal);
    case 'noValueStore':
    case 'valueStoreUnavailable':
    case 'valueBudgetExceeded':
    case 'valuesFull':
    case 'valueUploadsFull':
    case 'valueUploadLost':
    case 'valueNotUploaded':
    case 'valueExpired':
      return describeValueRefusal(refusal);
    case 'secretUnknown':
    case 'secretIncomplete':
    case 'secretUnavailable':
    case 'secretUnfit':
    case 'tooManySecrets':
    case 'secretsFull':
      return describeSecretRefusal(refusal);
    case 'definitionConflict': {
      const { cause, kind, name } = refusal.conflict;
      const message = `The ${kind} ${name} ${conflictText(refusal.conflict)}: look at the difference, then decide.`;
      return status('DEFINITION_CONFLICT', message, { metadata: { cause } });
    }
    case 'tooManySchedules':
      return tooMany(
        'TOO_MANY_SCHEDULES',
        refusal.limit,
        `The cluster has ${refusal.limit} schedules, its limit: delete some that are no longer needed.`,
      );
    case 'writeSuperseded':
      return status(
        'WRITE_SUPERSEDED',
        'Another try of this write has overtaken this one: repeat the write with a higher try number to get its answer.',
      );
    case 'writeExpired':
      return status(
        'WRITE_EXPIRED',
        "The write's stamp is too old, or is from another cluster, so this try has had no effect. An earlier try may have had one: check that, and then send the write with a new id and a new stamp.",
      );
    case 'sessionEvicted':
      return status(
        'SESSION_EVICTED',
        'The coordinator lost its place in the log: whether an earlier try took effect is unknown. Look at the state, or repeat with an idempotency key.',
      );
    case 'tooManyJobs':
    case 'stagedJobsLost':
    case 'idempotencyKeyReused':
      return describeSubmission(refusal);
    case 'backlogFull':
    case 'backlogOverBudget':
      return describeBacklogRefusal(refusal);
    case 'memoryFull':
    case 'definitionsFull':
      return describeMemoryRefusal(refusal);
    case 'queueCapReached':
    case 'queueCapTooSmall':
      return describeCapRefusal(refusal);
    case 'revisionMismatch':
      return status(
        'REVISION_MISMATCH',
        `It was changed meanwhile, its revision is ${refusal.revision}: look at it again, then decide.`,
        { metadata: { revision: String(refusal.revision) } },
      );
    case 'jobStateUnfit':
      return status(
        'JOB_STATE_UNFIT',
        FINAL_JOB_STATES.has(refusal.state)
          ? `Job ${refusal.jobId} is ${refusal.state}: a job that has ended can't be changed, and a child job is retried through its parent.`
          : `Job ${refusal.jobId} is ${refusal.state}: only a job that has ended or waits can be retried, only one that no worker has can be changed, and only one that waits or is ready can be delayed.`,
        { metadata: { jobId: refusal.jobId, state: refusal.state } },
      );
    case 'jobUnfinished':
    case 'tooManyDeletions':
      return describeDeletionRefusal(refusal);
    case 'jobAwaitsSignal':
      return status(
        'JOB_STATE_UNFIT',
        `Job ${refusal.jobId} waits for ${refusal.scheduleId === undefined ? 'a signal' : `a run of ${refusal.scheduleId}`}, so it can't be retried or delayed. To end its wait, run: synod job signal ${refusal.jobId}${refusal.signalName === undefined ? '' : `.${refusal.signalName}`}`,
        { metadata: { jobId: refusal.jobId, state: 'waiting' } },
      );
    case 'jobAwaitsCall':
      return status(
        'JOB_STATE_UNFIT',
        `Job ${refusal.jobId} waits for the jobs of its call "${refusal.name}", so it can't be retried or delayed. Retry or cancel those jobs instead. To see them, run: synod job show ${refusal.jobId}`,
        { metadata: { jobId: refusal.jobId, state: 'waiting' } },
      );
    case 'jobAwaitsHandler':
      return status(
        'JOB_STATE_UNFIT',
        `Job ${refusal.jobId} waits for a stopped handler that is still running, so it can't be retried or delayed. To see how to end that wait, run: synod job explain ${refusal.jobId}`,
        { metadata: { jobId: refusal.jobId, state: 'waiting' } },
      );
    case 'jobAwaitsMessage':
      return status(
        'JOB_STATE_UNFIT',
        `Job ${refusal.jobId} waits for a message in "${refusal.name}", so it can't be retried or delayed. To end its wait, run: synod job send ${refusal.jobId} TOPIC`,
        { metadata: { jobId: refusal.jobId, state: 'waiting' } },
      );
    case 'jobAwaitsSelect':
      return status(
        'JOB_STATE_UNFIT',
        `Job ${refusal.jobId} waits in the select "${refusal.name}", so it can't be retried or delayed. To see what ends that wait, run: synod job explain ${refusal.jobId}`,
        { metadata: { jobId: refusal.jobId, state: 'waiting' } },
      );
    case 'mailboxFull':
      return describeFullMailbox(refusal);
    case 'messageUndeliverable':
      return describeUndeliverable(refusal);
    case 'payloadUnchangeable':
      return describeUnchangeablePayload(refusal);
    case 'retryRefused':
      return describeRetryRefusal(refusal);
    case 'keyNotCancellable':
      return describeUncancellableKey(refusal);
    case 'uniqueKeyTaken':
      return status(
        'UNIQUE_KEY_TAKEN',
        `Job ${refusal.jobId} in queue ${refusal.queue} has the same unique key and has not finished. Wait for it, or run: synod job cancel ${refusal.jobId}`,
        { metadata: { jobId: refusal.jobId, queue: refusal.queue } },
      );
    case 'uniqueKeyReserved':
      return status(
        'UNIQUE_KEY_TAKEN',
        `The unique key is reserved for job ${refusal.jobId} in queue ${refusal.queue}, so no other job can have it. To repeat that job after its end, run: synod job retry ${refusal.jobId}`,
        { metadata: { jobId: refusal.jobId, queue: refusal.queue } },
      );
    case 'aliasTaken':
      return status(
        'UNIQUE_KEY_TAKEN',
        `Another job in queue ${refusal.queue} has the alias or unique key ${refusal.alias}, so nothing was submitted. Give the step another alias, or delete that job.`,
        { metadata: { queue: refusal.queue } },
      );
    case 'keyOfOtherHandler':
      return describeKeyOfOtherHandler(refusal);
    case 'backfillOverlaps':
      return describeOverlappingBackfill(refusal);
    case 'tooManyWaitingRuns':
      return tooMany(
        'TOO_MANY_JOBS',
        refusal.limit,
        `${refusal.limit} runs of ${refusal.scheduleId} are waiting, so it was not triggered. Try again when some have finished.`,
      );
    case 'uniqueKeysFull':
      return describeFullReservations(refusal);
    case 'idempotencyKeysFull':
      return describeFullIdempotencyKeys(refusal);
    case 'keysNotTracked':
    case 'keysHaveSettings':
    case 'tooManyKeySettings':
      return describeKeyRefusal(refusal);
    case 'limitUnknown':
    case 'tooManyLimits':
    case 'queueInTooManyLimits':
    case 'limitHasKeySettings':
    case 'limitIsPaused':
    case 'limitNotCovered':
      return describeLimitRefusal(refusal);
    case 'tooManyQueues':
      return tooMany(
        'TOO_MANY_QUEUES',
        refusal.limit,
        `Settings of ${refusal.limit} queues are kept, and no more: reset one that is no longer needed.`,
      );
    case 'featureLevelTooLow':
      return levelTooLow(refusal.needed, refusal.level);
    case 'notificationUnknown':
    case 'tooManyNotifications':
      return describeNotification(refusal);
    case 'ssoRuleChanged':
      return status('SSO_RULE_CHANGED', 'The rules of single sign-on have just changed: sign in again.');
    case 'sessionEnded':
      return status(
        'SESSION_ENDED',
        'This session was revoked, or is not for this issuer, subject and rule: start a new one.',
      );
    case 'sessionsUnknown':
      return status('SESSION_UNKNOWN', 'No session has this subject or name; `synod sso sessions` shows them.');
    case 'tooManySessions':
      return tooMany(
        'TOO_MANY_SESSIONS',
        refusal.limit,
        `${refusal.perSubject ? 'This subject' : 'The cluster'} has ${refusal.limit} valid sessions, the limit: give the rule a shorter ttl, or end sessions with \`synod sso revoke\`.`,
      );
    case 'held':
    case 'heldUntil':
      return describeHold(refusal);
    default:
      return describeAccess(refusal);
  }
}

type SubmissionCode = 'tooManyJobs' | 'stagedJobsLost' | 'idempotencyKeyReused';

function describeSubmission(refusal: Extract<CommandRefusal, { readonly code: SubmissionCode }>): StatusDescription {
  switch (refusal.code) {
    case 'tooManyJobs':
      return tooMany(
        'TOO_MANY_JOBS',
        refusal.limit,
        `That would be more than ${refusal.limit} jobs at once, the cluster's limit: try again later.`,
        TOO_MANY_JOBS_RETRY_MS,
      );
    case 'stagedJobsLost':
      return status(
        'SUBMISSION_INTERRUPTED',
        'The submission was interrupted, and none of its jobs was accepted: send it again.',
      );
    case 'idempotencyKeyReused':
      return keyReused(refusal.idempotencyKey);
    default:
      return unreachable(refusal);
  }
}

type AccessCode = 'tokenInvalid' | 'wrongQueue' | 'workerIdTaken' | 'tokenUnknown' | 'tooManyTokens';

function describeAccess(refusal: Extract<CommandRefusal, { readonly code: AccessCode }>): StatusDescription {
  switch (refusal.code) {
    case 'tokenInvalid':
      return status(
        'TOKEN_INVALID',
        'This needs a valid token, and the request had none when it was applied: ask an admin for one.',
      );
    case 'wrongQueue':
      return status(
        'WRONG_QUEUE',
        `This token is not for the queue ${refusal.queue}: \`synod whoami\` names its queues.`,
        { metadata: { queue: refusal.queue } },
      );
    case 'workerIdTaken':
      return status(
        'OTHER_NAME',
        `${refusal.workerId} is an agent, or a worker with another token: choose another worker id.`,
      );
    case 'tokenUnknown':
      return status('TOKEN_UNKNOWN', `There is no token ${refusal.tokenId}; \`synod token list\` shows them.`);
    case 'tooManyTokens':
      return tooMany(
        'TOO_MANY_TOKENS',
        refusal.limit,
        `There are ${refusal.limit} valid tokens, the limit: revoke some.`,
      );
    default:
      return unreachable(refusal);
  }
}

function describeNotification(
  refusal: Extract<CommandRefusal, { readonly code: 'notificationUnknown' | 'tooManyNotifications' }>,
): StatusDescription {
  if (refusal.code === 'notificationUnknown')
    return status(
      'NOTIFICATION_UNKNOWN',
      `There is no notification ${refusal.name}; \`synod notify list\` shows them.`,
    );
  return tooMany(
    'TOO_MANY_NOTIFICATIONS',
    refusal.limit,
    `There are ${refusal.limit} notifications, the limit: delete some, or let one choose its jobs by a label.`,
  );
}

function describeWorkdays(
  refusal: Extract<CommandRefusal, { readonly code: 'workdaysUnknown' | 'workdaysInUse' | 'tooManyWorkdays' }>,
): StatusDescription {
  switch (refusal.code) {
    case 'workdaysUnknown': {
      const advice =
        refusal.known.length === 0
          ? 'define it under `workdays:` at the top of a job file, or with `synod workdays set`'
          : `known are ${someNames(refusal.known, refusal.known.length)}`;
      return status('WORKDAYS_UNKNOWN', `There is no set of working days ${refusal.name}; ${advice}.`);
    }
    case 'workdaysInUse':
      return status(
        'WORKDAYS_IN_USE',
        `The set of working days ${refusal.name} is used by these schedules: ${someNames(refusal.scheduleIds, refusal.count)}. Change or delete them first.`,
      );
    case 'tooManyWorkdays':
      return tooMany(
        'TOO_MANY_WORKDAYS',
        refusal.limit,
        `There are ${refusal.limit} sets of working days, the limit: delete some.`,
      );
    default:
      return unreachable(refusal);
  }
}

/** The most names in one message. The message travels in a gRPC header, whose size is limited. */
const MAX_LISTED_NAMES = 20;

/** Lists the first of `total` names, and says how many more there are. */
function someNames(names: readonly string[], total: number): string {
  const listed = names.slice(0, MAX_LISTED_NAMES);
  return total > listed.length ? `${listed.join(', ')} and ${total - listed.length} more` : listed.join(', ');
}

function levelTooLow(needed: number, level: number): StatusDescription {
  return status(
    'FEATURE_LEVEL_TOO_LOW',
    `This needs feature level ${needed}, and the cluster is at ${level}: update all members; the level rises by itself seconds later.`,
    { metadata: { needed: String(needed), level: String(level) } },
  );
}

function describeHold(refusal: Extract<CommandRefusal, { readonly code: 'held' | 'heldUntil' }>): StatusDescription {
  if (refusal.code === 'held') {
    const message =
      'This cluster was restored or recovered, and starts nothing yet: `synod cluster release` lets it go on.';
    return status('CLUSTER_HELD', message);
  }
  const until = new Date(refusal.untilMs).toISOString();
  const message = `Workers of the previous cluster may still run jobs until ${until}: release it then.`;
  return status('HELD_UNTIL', message, { metadata: { untilMs: String(refusal.untilMs) } });
}

function tooMany(reason: GrpcErrorCode, limit: number, text: string, retryAfterMs?: number): StatusDescription {
  return status(reason, text, {
    metadata: { limit: String(limit) },
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  });
}

function describeRequestRefusal(refusal: RequestRefusal): StatusDescription {
  switch (refusal.code) {
    case 'jobUnknown':
      return jobUnknown(refusal.jobId);
    case 'workerUnknown':
      return workerUnknown(refusal.workerId);
    case 'incarnationOutdated':
      return incarnationOutdated(refusal.newest);
    case 'queueUnknown':
      return status(
        'QUEUE_UNKNOWN',
        `Queue ${refusal.queue} has no jobs and no settings: look for its name with "synod queue list".`,
        { metadata: { queue: refusal.queue } },
      );
    case 'jobRetired':
      return status(
        'JOB_RETIRED',
        `Job ${refusal.jobId} is ${refusal.state}, and a job that has ended can't be changed: retry it, or submit it again.`,
        { metadata: { jobId: refusal.jobId, state: refusal.state } },
      );
    case 'cursorOutdated':
      return status('CURSOR_OUTDATED', 'Events after this cursor are no longer kept: continue from oldestCursor.', {
        metadata: { oldestCursor: refusal.oldestCursor },
      });
    default:
      return describeUnready(refusal);
  }
}

type Unready = Exclude<
  RequestRefusal,
  {
    code: 'jobUnknown' | 'workerUnknown' | 'queueUnknown' | 'jobRetired' | 'incarnationOutdated' | 'cursorOutdated';
  }
>;

/** Describes refusals caused by the state of the coordinator or cluster rather than by the request. */
function describeUnready(refusal: Unready): StatusDescription {
  switch (refusal.code) {
    case 'overloaded':
      return status('OVERLOADED', 'The cluster has more work than it can take now: try again later.', {
        retryAfterMs: refusal.retryAfterMs,
      });
    case 'noLeader':
      return noLeader(refusal.retryAfterMs, refusal.unfit ?? {});
    case 'notLeader':
      return status('NOT_LEADER', 'This coordinator does not lead: ask the leader.', {
        metadata: refusal.leaderId === '' ? {} : { leaderId: refusal.leaderId },
      });
    case 'outcomeUnknown':
      return status(
        'OUTCOME_UNKNOWN',
        'No majority has confirmed it in time: it may have been done. Repeat it unchanged.',
      );
    case 'recallUnanswered':
      return status(
        'RECALL_UNANSWERED',
        `Nothing was changed, because the worker that has prefetched job ${refusal.jobId} has not said whether the job has started: try again, or see synod job explain ${refusal.jobId}`,
        { metadata: { jobId: refusal.jobId } },
      );
    case 'shuttingDown':
      return status('SHUTTING_DOWN', 'This coordinator is stopping: ask another one.');
    case 'catchingUp':
      return status('CATCHING_UP', 'This coordinator is still joining its cluster: ask another one.');
    case 'diskFull':
      return status('DISK_FULL', 'The disk of this coordinator is full: ask another one, and free some space there.');
    case 'checkpointFailing':
      return status(
        'CHECKPOINT_FAILING',
        `This coordinator refuses large requests until it can write checkpoints again (${refusal.cause}): ask another one, and run synod cluster status.`,
      );
    case 'deadlineExceeded':
      return status('DEADLINE_EXCEEDED', 'It took longer than the deadline: it may still be done.');
    case 'wrongCluster':
      return status('WRONG_CLUSTER', `This is cluster ${refusal.clusterId}: check the addresses.`, {
        metadata: { clusterId: refusal.clusterId },
      });
    default:
      return describeMembership(refusal);
  }
}

type MembershipRefusal = Extract<
  RequestRefusal,
  { code: 'storageIdRefused' | 'snapshotUnavailable' | 'transferRefused' | 'transferTimedOut' }
>;

/** Describes refusals about cluster membership, snapshots and leadership transfer. */
function describeMembership(refusal: MembershipRefusal): StatusDescription {
  switch (refusal.code) {
    case 'storageIdRefused':
      return status(
        'STORAGE_ID_REFUSED',
        `Coordinator ${refusal.nodeId} is known with other data than this: give back its own data directory. If that is lost, leave it stopped, and let another one join in its place (see \`synod cluster invite\`).`,
        { metadata: { nodeId: refusal.nodeId } },
      );
    case 'snapshotUnavailable':
      return status(
        'SNAPSHOT_UNAVAILABLE',
        `This coordinator has no snapshot above slot ${refusal.aboveSlot}: ask another one.`,
        { metadata: { aboveSlot: String(refusal.aboveSlot) } },
      );
    case 'transferRefused':
      return transferRefused(refusal);
    case 'transferTimedOut':
      return status(
        'TRANSFER_TIMED_OUT',
        `Coordinator ${refusal.targetId} did not take over in time, and the leader goes on: see \`synod cluster status\`, then try again.`,
        { metadata: { targetId: refusal.targetId } },
      );
    default:
      return unreachable(refusal);
  }
}

function transferRefused({
  because,
  targetId,
  why,
}: Extract<RequestRefusal, { code: 'transferRefused' }>): StatusDescription {
  const texts: Readonly<Record<typeof because, string>> = {
    unknownTarget: `There is no coordinator ${targetId} with a vote: \`synod cluster status\` lists them.`,
    unfitTarget: `Coordinator ${targetId} can't lead now${why === '' ? '' : ` (${unfitText(why)})`}: fix that, or choose another one.`,
    busy: 'Another transfer of leadership is under way: wait for its end.',
  };
  const metadata = { because, targetId, ...(why === '' ? {} : { why }) };
  return status('TRANSFER_REFUSED', texts[because], { metadata });
}

function noLeader(retryAfterMs: number, unfit: Readonly<Record<string, string>>): StatusDescription {
  const members = Object.keys(unfit).sort();
  const reasons = members.map((id) => `${id}: ${unfitText(unfit[id] as string)}`).join('; ');
  const because = reasons === '' ? '' : ` (${reasons})`;
  return status(
    'NO_LEADER',
    `No coordinator leads at the moment${because}: try again, and see \`synod cluster status\`.`,
    // Put all members that are too unhealthy to lead into one metadata value, as `id=reason` pairs. One metadata key
    // per member wouldn't work, because member ids may contain characters that keys don't allow.
    { retryAfterMs, metadata: reasons === '' ? {} : { unfit: members.map((id) => `${id}=${unfit[id]}`).join(',') } },
  );
}

/**
 * Maps each reason code for why a coordinator can't lead to a text that states the problem and its remedy. A code that
 * is missing here is shown to the user unchanged.
 */
const UNFIT_TEXTS: Readonly<Record<string, string>> = {
  disk: 'its disk is too slow or fails, look at the disk',
  diskFull: 'its disk is full, free some space',
  eventLoop: 'its process gets too little CPU time, lighten the load of that host',
  clock: 'its clock is off, fix the time synchronisation of that host',
};

function unfitText(reason: string): string {
  return Object.hasOwn(UNFIT_TEXTS, reason) ? (UNFIT_TEXTS[reason] as string) : reason;
}

function jobUnknown(jobId: string): StatusDescription {
  const dot = jobId.lastIndexOf('.');
  const why =
    dot > 0
      ? `its parent is unknown or has no such child job. Items exist once their step has started. See: synod jobs --parent ${jobId.slice(0, dot)}`
      : 'it never existed, or its record is no longer kept.';
  return status('JOB_UNKNOWN', `There is no job ${jobId}: ${why}`, { metadata: { jobId } });
}

function workerUnknown(workerId: string): StatusDescription {
  return status('WORKER_UNKNOWN', `There is no worker ${workerId}; \`synod worker list\` lists them.`, {
    metadata: { workerId },
  });
}

function incarnationOutdated(newest: number): StatusDescription {
  return status(
    'INCARNATION_OUTDATED',
    'A newer process with the same id has registered: this one must stop. Give each process an id of its own.',
    { metadata: { newest: String(newest) } },
  );
}

function describeFullReservations({
  limit,
  queue,
}: Extract<CommandRefusal, { code: 'uniqueKeysFull' }>): StatusDescription {
  return tooMany(
    'UNIQUE_KEYS_FULL',
    limit,
    `The cluster has room for ${limit} reserved unique keys, and forgets none early.${shareText(queue)} Try again when some have expired, or delete finished jobs that have uniqueForMs. A shorter uniqueForMs needs less room.`,
  );
}

function describeFullIdempotencyKeys({
  limit,
  queue,
}: Extract<CommandRefusal, { code: 'idempotencyKeysFull' }>): StatusDescription {
  return tooMany(
    'IDEMPOTENCY_KEYS_FULL',
    limit,
    `The cluster has room for ${limit} idempotency keys, and forgets none early.${shareText(queue)} Try again when some have expired, or make room with: synod cluster backlog --budget SIZE. Keys with a shorter lifetime need less room.`,
  );
}

function shareText(queue: string | undefined): string {
  return queue === undefined ? '' : ` Queue ${queue} has the most, and the last tenth stays for other queues.`;
}

function describeUncancellableKey({
  queue,
  cause,
  jobId,
}: Extract<CommandRefusal, { code: 'keyNotCancellable' }>): StatusDescription {
  const option = cause === 'reserved' ? 'uniqueForMs' : 'consumer';
  if (jobId === undefined) {
    const text = `The submission has two jobs with one unique key in queue ${queue}: one with onDuplicate cancel, and one with ${option}. Give them different keys, or remove one of those options.`;
    return status('UNIQUE_KEY_TAKEN', text, { metadata: { queue } });
  }
  const text =
    cause === 'reserved'
      ? `The unique key is reserved for job ${jobId} in queue ${queue}, so onDuplicate cancel can't give it to a newer job. Use another key, or free this one after that job's end: synod job delete ${jobId}`
      : `Job ${jobId} in queue ${queue} consumes the messages for the unique key, which onDuplicate cancel could leave unread. Use another key, or first run: synod job cancel ${jobId}`;
  return status('UNIQUE_KEY_TAKEN', text, { metadata: { jobId, queue } });
}

function describeKeyOfOtherHandler({
  uniqueKey,
  queue,
  handler,
  jobId,
}: Extract<CommandRefusal, { code: 'keyOfOtherHandler' }>): StatusDescription {
  const holder = jobId === undefined ? 'An earlier job of this submission' : `Job ${jobId}`;
  const difference = handler === '' ? 'runs a handler, unlike this job' : `doesn't run the handler ${handler}`;
  const example = JSON.stringify(`${handler || 'command'}:${uniqueKey}`);
  return status(
    'HANDLER_CONFLICT',
    `${holder} has the key ${JSON.stringify(uniqueKey)} in queue ${queue}, but ${difference}, so nothing was submitted. A unique key applies to its whole queue: give each handler its own keys, such as ${example}.`,
    { metadata: { queue, ...(jobId !== undefined && { jobId }) } },
  );
}

function describeOverlappingBackfill({
  scheduleId,
  overlap,
  runs,
}: Extract<CommandRefusal, { code: 'backfillOverlaps' }>): StatusDescription {
  const problem =
    runs === 1
      ? `would skip this time, because another backfilled or retried run of ${scheduleId} is unfinished`
      : `skips or cancels runs that are due together, as the ${runs} runs of this backfill are`;
  return status(
    'BACKFILL_OVERLAPS',
    `The overlap policy ${overlap} ${problem}. Nothing was fired. Leave out the policy, so that the runs go one after another. To cancel earlier runs first: synod bulk cancel --schedule ${scheduleId}`,
  );
}
