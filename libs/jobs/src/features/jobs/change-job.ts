import type {
  ChangeJob,
  CommandEnvelope,
  KeptOutput,
  PayloadCorrection,
  RetryJob,
} from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import { emitJobEvent } from '../../model/entry-context.js';
import { refuseReopening } from '../backlog/limits.js';
import { refuseExpiredBundles, refuseForeignBundles } from '../bundles/check-bundles.js';
import { refuseOverCap, refuseOverCaps } from '../queues/unfinished-cap.js';
import { changeDelay } from '../../life-cycle/change-delay.js';
import { moveSleep } from '../../life-cycle/journal-waits.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobId, JobRecord, JobSpec } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { JobsState } from '../../model/jobs-state.js';
import { redefineJob } from '../../life-cycle/redefine-job.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { WORKFLOW_CORRECTIONS_LEVEL } from '../../model/records/feature-levels.js';
import { changeParent, changeWaitingStep, hasPendingChildren, isWaitingStep } from '../workflows/change-parent.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import { changedSpec } from '../../life-cycle/changed-spec.js';
import { mayShareKey } from '../../life-cycle/shared-keys.js';
import { isRetryAwaitingTurn } from '../../life-cycle/turns.js';
import { correctJob, isCorrectionOf } from '../workflows/correct-workflow.js';
import { problemOfMarks, recordAuthorOfMarks } from '../workflows/mark-steps.js';
import { ChildrenEntry } from '../../model/storage/children-entry.js';
import { cutsJournal } from '../durable-steps/retry/cut-journal.js';
import { retryRefusal } from '../durable-steps/retry/plan-journal-retry.js';
import { prepareRetry } from '../durable-steps/retry/prepare-retry.js';
import type { PreparedRetry } from '../durable-steps/retry/prepare-retry.js';
import { correctRound } from '../durable-steps/retry/retry-rounds.js';
import { reopenWithJournals } from '../durable-steps/retry/reopen-with-journals.js';
import { retryStamp } from '../durable-steps/retry-stamp.js';
import { keepBundlesOfRun } from '../schedules/keep-runs.js';
import { refusalOfMove, refusalOfSpec, refusalOfTask } from '../../services/secrets/grants.js';
import { giveUpKey, mayGiveUpKey } from '../unique-jobs/give-up-key.js';
import { refuseTakenKey } from '../unique-jobs/refuse-taken-key.js';
import { refuseOtherRevision } from '../workflows/child-revisions.js';
import { changeProgressAt, progressAt } from '../workflows/inner-progress.js';
import { waitProperties } from '../../model/records/jobs/wait-reasons.js';
import { releaseUses } from '../../services/used-days/take-uses.js';
import { clearOutput } from './clear-output.js';
import { correctPayload, isDeadLetterWithoutValues, refuseCorrection } from './correct-payload.js';
import { refusalOfDelay, refusalToEndWait } from './unskippable-waits.js';
import { refuseExpiredValues, refuseForeignValues } from '../../services/values/check-specs.js';
import { makeRoomForReservations } from '../unique-jobs/room-for-reservations.js';
import { reserveKey } from '../../life-cycle/reserved-keys.js';
import { isRemoved } from '../../life-cycle/keep-jobs.js';
import { endWait, releaseUniqueKey } from '../../life-cycle/end-wait.js';

/** Runs a finished job again, or ends the wait of a waiting job. A job in any other state is refused. */
export function retryJob(
  state: JobsState,
  entry: EntryContext,
  command: RetryJob,
  envelope: CommandEnvelope,
): StoredReply {
  const { ended } = command;
  if (ended !== undefined && state.jobs.find(command.jobId) === undefined)
    return runAgain(state, entry, command, ended, envelope);
  const job = findJob(state, command);
  if ('type' in job) return job;
  if (isRemoved(state, job)) return jobUnknown(job.jobId);
  if (cutsJournal(command) && !FINAL_JOB_STATES.has(job.state)) {
    return { type: 'refused', refusal: retryRefusal(job.jobId, 'unfinished') };
  }
  const unskippable = refusalToEndWait(job);
  if (unskippable !== undefined) return { type: 'refused', refusal: unskippable };
  if (!mayRunAgain(job.toRecord(), command, state.featureLevel)) return unfit(job);
  if (isRetryAwaitingTurn(job)) return changed(job);
  if (job.waitReason === 'sleep' || job.waitReason === 'stepBackOff') {
    moveSleep(state, entry, job, 0);
  } else if (job.state === 'waiting') {
    const refused = waitProperties(job.waitReason).waitsOnlyForKey
      ? refuseTakenKey(state, job.terms, job.jobId)
      : undefined;
    if (refused !== undefined) return refused;
    endWait(state, entry, job);
  } else if (FINAL_JOB_STATES.has(job.state)) {
    const refused =
      refuseReopening(state, job.toRecord(), command.corrected) ??
      refuseByBundlesAndValues(state, job.spec, command, envelope) ??
      refuseBySecrets(state, job.spec, command) ??
      refuseRetryOnTakenKey(state, job, command) ??
      refuseOverCaps(state, [command.corrected ?? job.spec]);
    if (refused !== undefined) return refused;
    const prepared = prepareRetry(state, job.toRecord(), command);
    if ('type' in prepared) return prepared;
    reopen(state, entry, job, command, envelope.principal, prepared);
  } else {
    return unfit(job);
  }
  return changed(job);
}

/**
 * Retries a finished job that has moved to the on-disk history, by adding the job back to the replicated state. `ended`
 * is the job's record from the history. That record can't be made outdated by an earlier retry: a retried job stays in
 * the replicated state, and this function is called only for jobs that aren't there.
 */
function runAgain(
  state: JobsState,
  entry: EntryContext,
  command: RetryJob,
  ended: JobRecord,
  envelope: CommandEnvelope,
): StoredReply {
  const { jobId } = command;
  const outdated = refuseOutdatedRecord(state, command, ended);
  if (outdated !== undefined) return outdated;
  if (!mayRunAgain(ended, command, state.featureLevel)) return unfit(ended);
  const refused =
    refuseReopening(state, ended, command.corrected) ??
    refuseByBundlesAndValues(state, ended.spec, command, envelope) ??
    refuseBySecrets(state, ended.spec, command) ??
    refuseRetryOnTakenKey(state, ended, command) ??
    refuseOverCaps(state, [command.corrected ?? ended.spec]);
  if (refused !== undefined) return refused;
  const prepared = prepareRetry(state, ended, command);
  if ('type' in prepared) return prepared;
  const job = state.jobs.bringBack(ended, state.specs.share(ended.spec), state.nextOrder());
  if (job === undefined) return jobUnknown(jobId);
  reopen(state, entry, job, command, envelope.principal, prepared);
  return changed(job);
}

/** Refuses a record from the history if its job may have been deleted, or has another revision than the caller's. */
function refuseOutdatedRecord(
  state: JobsState,
  command: RetryJob | ChangeJob,
  ended: JobRecord,
): StoredReply | undefined {
  const { jobId, ifRevision } = command;
  if (ended.jobId !== jobId || !FINAL_JOB_STATES.has(ended.state)) return jobUnknown(jobId);
  // A removed job can still be read for a while, so its output can be cleared too.
  const clearsOutput = command.type === 'changeJob' && command.clearOutput !== undefined;
  if (state.deletions.covers(ended) || (!clearsOutput && isRemoved(state, ended))) return jobUnknown(jobId);
  const mayBeDeleted = (command.lastDeletion ?? 0) < state.deletions.forgottenThroughOrder;
  if (mayBeDeleted || (ifRevision !== undefined && ifRevision !== ended.revision))
    return revisionMismatch(ended.revision);
  return undefined;
}

function refuseRetryOnTakenKey(
  state: JobsState,
  job: JobRecord | JobEntry,
  { corrected }: RetryJob,
): StoredReply | undefined {
  if (mayShareKey(state, job)) return undefined;
  const spec = corrected ?? job.spec;
  return refuseTakenKey(state, spec, job.jobId) ?? makeRoomForReservations(state, [spec]);
}

function refuseByBundlesAndValues(
  state: JobsState,
  spec: JobSpec,
  { corrected }: RetryJob,
  envelope: CommandEnvelope,
): StoredReply | undefined {
  return corrected === undefined
    ? (refuseExpiredBundles(state, spec) ?? refuseExpiredValues(state, spec))
    : (refuseForeignBundles(state, corrected, envelope, spec) ?? refuseForeignValues(state, corrected, envelope, spec));
}

/** The steps of an unchanged workflow are checked only at their assignment, because most of them may not run again. */
function refuseBySecrets(state: JobsState, spec: JobSpec, { corrected }: RetryJob): StoredReply | undefined {
  const refusal = corrected ? refusalOfSpec(state, corrected) : refusalOfTask(state, spec.task, spec.queue);
  return refusal && { type: 'refused', refusal };
}

function reopen(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  command: RetryJob,
  principal: string,
  prepared: PreparedRetry,
): void {
  const { corrected, source, markedSteps } = command;
  const uncorrected = corrected && job.toRecord();
  if (corrected !== undefined) correctJob(state, job, corrected, { principal, source }, retryStamp(state, entry));
  keepBundlesOfRun(state, job);
  reopenWithJournals(state, entry, job, command, prepared);
  if (uncorrected !== undefined) correctRound(state, job, uncorrected);
  if (!hasChildren(job)) return;
  if (markedSteps !== undefined) {
    changeProgressAt(job, command.within ?? [], (parts) =>
      recordAuthorOfMarks(parts, markedSteps, principal, entry.timeMs),
    );
  }
  releaseUses(job.parts);
}

/** Changes a job's priority, queue, delay or payload. If one of the changes is refused, nothing changes. */
export function changeJob(
  state: JobsState,
  entry: EntryContext,
  command: ChangeJob,
  envelope: CommandEnvelope,
): StoredReply {
  if (command.clearOutput !== undefined) return changeOutput(state, entry, command, command.clearOutput.kept);
  const { delayMs, correction } = command;
  const job =
    correction === undefined ? findJob(state, command) : findCorrectable(state, command, correction, envelope);
  if ('type' in job) return job;
  if (command.releaseKey) {
    if (FINAL_JOB_STATES.has(job.state)) return unfit(job);
    if (!mayGiveUpKey(state, job)) return { type: 'refused', refusal: { code: 'keyNotReleasable', jobId: job.jobId } };
    giveUpKey(state, entry, job);
    return changed(job);
  }
  if (correction !== undefined && changesOnlyPayload(command)) {
    correctPayload(state, entry, job, correction);
    return changed(job);
  }
  const unskippable = delayMs === undefined ? undefined : refusalOfDelay(state, job);
  if (unskippable !== undefined) return { type: 'refused', refusal: unskippable };
  if (delayMs !== undefined && job.state !== 'waiting' && job.state !== 'ready') return unfit(job);
  const { terms: before } = job;
  const reply =
    refuseDuringParentsChange(state, job) ??
    refuseMoveToTakenKey(state, job, command) ??
    refuseMove(state, job, command) ??
    changePriorityOrQueue(state, entry, job, command);
  if (reply.type === 'refused') return reply;
  // The key stays reserved in the earlier queue too, because the application still submits its duplicates there.
  if (job.terms.queue !== before.queue) reserveKey(state, job, job.terms.uniqueForMs);
  if (correction !== undefined) correctPayload(state, entry, job, correction);
  if (delayMs !== undefined) changeDelay(state, entry, job, delayMs);
  // A move separates the two jobs of a unique key, and either of them may be the one that was waiting.
  releaseUniqueKey(state, entry, before);
  releaseUniqueKey(state, entry, job.terms);
  if (job.waitReason === 'stoppedHandler' && job.terms.queue !== before.queue) endWait(state, entry, job);
  return changed(job);
}

/**
 * Clears a job's output. A job from the history then stays in the state, so that a concurrent change can't bring its
 * earlier record back. A job that can't get such a change returns to the history.
 */
function changeOutput(
  state: JobsState,
  entry: EntryContext,
  command: ChangeJob,
  kept: readonly KeptOutput[],
): StoredReply {
  const { jobs, specs } = state;
  const ended = jobs.peek(command.jobId) === undefined ? command.ended : undefined;
  const job =
    ended === undefined
      ? findJob(state, command)
      : (refuseOutdatedRecord(state, command, ended) ??
        jobs.bringBack(ended, specs.share(ended.spec), state.nextOrder()) ??
        jobUnknown(command.jobId));
  if ('type' in job) return job;
  const refusal = clearOutput(state, entry, job, kept);
  if (ended && ((ended.part ?? ended.calledBy) || isRemoved(state, ended) || isDeadLetterWithoutValues(state, ended)))
    jobs.letLeave(job);
  return refusal ?? changed(job);
}

/** Returns the job if it can get the new payload. A job that has moved to the history is added to the state again. */
function findCorrectable(
  state: JobsState,
  command: ChangeJob,
  correction: PayloadCorrection,
  envelope: CommandEnvelope,
): JobEntry | StoredReply {
  const { jobId, ended } = command;
  if (ended === undefined || state.jobs.find(jobId) !== undefined) {
    const job = findJob(state, command);
    return 'type' in job ? job : (refuseCorrection(state, job.toRecord(), correction, envelope) ?? job);
  }
  if (!changesOnlyPayload(command)) return unfit(ended);
  return (
    refuseOutdatedRecord(state, command, ended) ??
    refuseCorrection(state, ended, correction, envelope) ??
    state.jobs.bringBack(ended, state.specs.share(ended.spec), state.nextOrder()) ??
    jobUnknown(jobId)
  );
}

function changesOnlyPayload({ priority, queue, delayMs }: ChangeJob): boolean {
  return (priority ?? queue ?? delayMs) === undefined;
}

/** The earlier change of a workflow or array would overwrite this one when it reaches the job. */
function refuseDuringParentsChange({ parents }: JobsState, job: JobEntry): StoredReply | undefined {
  const parent = FINAL_JOB_STATES.has(job.state) ? undefined : parents.changingAncestor(job);
  return parent && { type: 'refused', refusal: { code: 'parentChanging', jobId: job.jobId, parentId: parent.jobId } };
}

/** Refuses to move a job or a step into a queue that is not granted its named secrets, or that is at its cap. */
function refuseMove(state: JobsState, job: JobEntry, { queue, part }: ChangeJob): StoredReply | undefined {
  // A job that can't move at all gets a refusal that says so, and no advice to try again.
  if (FINAL_JOB_STATES.has(job.state) || job.activeAttempt !== undefined) return undefined;
  const moved = part === undefined ? job.spec : job.parts?.steps[part]?.job;
  if (queue === undefined || moved === undefined || queue === moved.queue) return undefined;
  const refusal = refusalOfMove(state, moved, queue);
  return refusal === undefined ? refuseOverCap(state, queue, 1) : { type: 'refused', refusal };
}

function refuseMoveToTakenKey(
  state: JobsState,
  { jobId, terms }: JobEntry,
  { queue, part }: ChangeJob,
): StoredReply | undefined {
  const isMove = queue !== undefined && queue !== terms.queue && part === undefined;
  if (!isMove) return undefined;
  const moved = { ...terms, queue };
  return refuseTakenKey(state, moved, jobId) ?? makeRoomForReservations(state, [moved]);
}

/**
 * Changes a job's priority or queue. Refused while an attempt is active, since the attempt counts against the old
 * queue's limits. A workflow or array can be changed until all of its child jobs have started.
 */
function changePriorityOrQueue(state: JobsState, entry: EntryContext, job: JobEntry, command: ChangeJob): StoredReply {
  if (command.part !== undefined) {
    if (!hasChildren(job) || !isWaitingStep(job, command.part)) return unfit(job);
    const outdated = refuseOtherRevision(job, command.part, command.ifPartRevision);
    if (outdated !== undefined) return outdated;
    changeWaitingStep(state, entry, job, command.part, command);
    return changed(job);
  }
  if (hasChildren(job) && state.featureLevel >= WORKFLOW_CORRECTIONS_LEVEL) {
    if (FINAL_JOB_STATES.has(job.state) || !hasPendingChildren(job)) return unfit(job);
    changeParent(state, entry, job, command);
    return changed(job);
  }
  if (job.state !== 'waiting' && job.state !== 'ready') return unfit(job);
  const { spec } = job;
  const next = changedSpec(spec, command);
  if (next === spec) return changed(job);
  // Below feature level 10, a workflow can't change queues, because its steps would stay in their own queues.
  if (spec.task.kind === 'workflow' && next.queue !== spec.queue) return unfit(job);
  redefineJob(state, job, { shared: state.specs.share(next) });
  const { jobId, priority } = job;
  emitJobEvent(entry, job, { type: 'jobChanged', jobId, priority, queue: next.queue });
  return changed(job);
}

function findJob(state: JobsState, { jobId, ifRevision }: RetryJob | ChangeJob): JobEntry | StoredReply {
  const job = state.jobs.find(jobId);
  if (job === undefined) return jobUnknown(jobId);
  return ifRevision === undefined || ifRevision === job.revision ? job : revisionMismatch(job.revision);
}

function jobUnknown(jobId: JobId): StoredReply {
  return { type: 'refused', refusal: { code: 'jobUnknown', jobId } };
}

function revisionMismatch(revision: number): StoredReply {
  return { type: 'refused', refusal: { code: 'revisionMismatch', revision } };
}

/**
 * Whether the retry command is allowed for this job. A finished child of a workflow or array can't be retried directly.
 * To retry a child, the command must name the finished parent job, and give the child's index in `command.part`.
 */
function mayRunAgain(job: JobRecord, command: RetryJob, featureLevel: number): boolean {
  const { spec, part, parts, state } = job;
  const { within, ...selection } = command;
  const { item, corrected, extraSteps, markedSteps, reaskedSteps } = selection;
  const namesChildren = (within ?? selection.part ?? extraSteps ?? markedSteps ?? reaskedSteps) !== undefined;
  if (!FINAL_JOB_STATES.has(state)) return !namesChildren && corrected === undefined;
  if (part !== undefined || (corrected !== undefined && !isCorrectionOf(job, corrected, featureLevel))) return false;
  if (!namesChildren && item === undefined) return true;
  const outermost = { spec: corrected ?? spec, parts: new ChildrenEntry(corrected ?? spec, parts) };
  if (reaskedSteps?.some((index) => outermost.parts.steps[index]?.job.task.kind !== 'workflow')) return false;
  if (reaskedSteps !== undefined && within !== undefined && markedSteps !== undefined) return false;
  const inner = progressAt(outermost, within ?? [])?.parts;
  return inner !== undefined && (within === undefined || inner.steps.length > 0) && selectsExisting(inner, selection);
}

function selectsExisting(parts: ChildrenEntry, selection: RetryJob): boolean {
  const { part, item, extraSteps, markedSteps } = selection;
  if (extraSteps?.some((index) => index >= parts.steps.length)) return false;
  if (markedSteps && problemOfMarks(parts, selection)) return false;
  if (part === undefined) return item === undefined;
  return part < parts.states.size && (item === undefined || item < (parts.noteOf(part).tasks?.size ?? 0));
}

function unfit({ jobId, state }: Pick<JobRecord, 'jobId' | 'state'>): StoredReply {
  return { type: 'refused', refusal: { code: 'jobStateUnfit', jobId, state } };
}

function changed({ jobId, revision }: JobEntry): StoredReply {
  return { type: 'jobChanged', jobId, revision };
}
