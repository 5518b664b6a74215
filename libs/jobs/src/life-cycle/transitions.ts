import { assert, InvariantViolation, unreachable } from '@synod/base';
import { supportsFeature } from '../services/placement/worker-features.js';
import type { EntryContext } from '../model/entry-context.js';
import { emitJobEvent } from '../model/entry-context.js';
import { withInferredCatches } from '../model/records/journals/inferred-catches.js';
import type { AttemptEnd, AttemptOutcome, JobState, RetryAdvice, RetryPolicy } from '../model/records/jobs/job.js';
import type { WaitReason } from '../model/records/jobs/wait-reasons.js';
import {
  CLEAN_RETRIES_LEVEL,
  DURABLE_STEPS_LEVEL,
  FULL_CLEAN_UPS_LEVEL,
  JOURNALS_V2_LEVEL,
  LOSS_BACK_OFF_LEVEL,
  LOSS_JITTER_LEVEL,
  RETRY_ADVICE_LEVEL,
  RECALLS_LEVEL,
  UNSENT_REQUESTS_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
} from '../model/records/feature-levels.js';
import {
  backOffMs,
  lossBackOffMs,
  notBeforeMs,
  spreadLossBackOffMs,
  startTimeMs,
} from '../model/records/jobs/job-times.js';
import {
  cancelWaitingEntries,
  closeCleanUp,
  hasCancelledEntry,
  mayHaveWorkToUndo,
  needsCleanUp,
  openCleanUp,
  settleCleanUp,
  suspendOnStoppingCall,
  uncatchableFailure,
} from './clean-up-journal.js';
import { isUnclaimed, nextPod, releasePod, takeBackWaitMs } from './attempt-pods.js';
import { isExcusedByDisruption, withInterruption } from './pod-interruptions.js';
import { forgetAttempt, returnToQueue } from './forget-attempt.js';
import { releaseWorker } from './release-worker.js';
import { createJob } from './create-job.js';
import { noteJobEnd, noteWaitEnd } from '../services/notifications/alerts.js';
import { setOnFailureScope } from './journal-scope.js';
import { onFailureSpec } from './on-failure.js';
import { resetTries } from './replace-journal.js';
import { mustAwaitTurn, nextInTurn, restartStartTimeout, suspendStartTimeout } from './turns.js';
import { budgetFor } from '../model/entry-budget.js';
import { timeoutText } from '../model/records/jobs/timeout-text.js';
import { hasChildren } from '../model/tables/jobs/parents.js';
import type { ParentEntry } from '../model/tables/jobs/parents.js';
import { rememberJournal } from './remember-journal.js';
import { rememberRun } from './remember-run.js';
import { redefineJob } from './redefine-job.js';
import { renewReservations, startExpiryOfKeys } from './reserved-keys.js';
import { resetChildren } from './retry-children.js';
import type { ChildSelection } from './retry-children.js';
import type { WorkerChoice } from '../model/records/workers/placement.js';
import { isRecallable, isStartUnknown, prefetchLimit } from '../services/placement/prefetch.js';
import { AttemptEntry } from '../model/storage/attempt-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { JobsState } from '../model/jobs-state.js';
import type { WorkerEntry } from '../model/tables/workers/worker-entry.js';
import type { KeyInQueue } from '../model/tables/jobs/unique-keys.js';
import { waitProperties } from '../model/records/jobs/wait-reasons.js';
import type { AwaitedRun } from '../model/records/schedules/awaited-run.js';
import { checkWait } from '../services/run-days/day-ranges.js';
import { timeOutHeldSteps } from '../services/used-days/held-steps.js';
import { recordFailedWait } from '../services/used-days/take-uses.js';
import { recordFinishedRun } from '../services/run-days/record-days.js';
import {
  extendsRunTimeout,
  extendsStepTimeout,
  isBackfilled,
  timeoutReason,
} from '../services/run-days/wait-timeouts.js';
import type { WaitTask } from '../model/records/workflows/signal.js';
import type { ChildPlace } from '../model/records/workflows/workflow.js';
import { keepValuesOfFinishedJob } from '../services/values/finished-jobs.js';
import { startCleanUpClock, stopCleanUpClock } from './clean-up-clock.js';
import { listOrphanedJobs, unlistOrphanedJob } from './orphaned-jobs.js';
import { possibleSuccessorsOf } from './successors.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import { hasAwaitedHandler, noteOvertaking, resumeStartDeadlines, waitForStoppedHandlers } from './stopped-handlers.js';
import { keepFinishedJob, limitKeyOfWorkflow } from './keep-jobs.js';
import { renewAliases } from './aliases.js';

// This file holds the state transitions of a job. Command handlers validate a command and then call these functions.
// Each function updates the job and its worker's record together, and emits the matching events.

/** The error type of a prefetched attempt that was lost without a recorded start, and so may or may not have run. */
export const START_UNKNOWN = 'startUnknown';

/** Starts the life cycle of a new job: the job waits for its start time, its unique key and stopped handlers, or is ready. */
export function beginJob(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const startMs = startTimeMs(job.spec, job.submittedAtMs, entry.timeMs);
  if (startMs > entry.timeMs) waitUntil(state, entry, job, 'delay', startMs);
  else if (state.jobs.unique.isBlocked(job)) waitForUniqueKey(state, entry, job);
  else if (state.workers.stoppedHandlers.size === 0 || !waitForStoppedHandlers(state, entry, job))
    makeReady(state, entry, job);
}

/** Like {@link beginJob}, for a new copy of a schedule's run. The copy first waits for its turn, as a retry does. */
export function beginCopiedRun(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (mustAwaitTurn(state, job)) waitForTurn(state, entry, job);
  else beginJob(state, entry, job);
}

/** Makes a run wait until the other runs of its schedule let it start. */
export function waitForTurn(state: JobsState, entry: EntryContext, job: JobEntry): void {
  state.jobs.waitForOthers(job);
  suspendStartTimeout(state, job, entry.timeMs);
  emitJobEvent(entry, job, { type: 'jobWaitsForOthers', jobId: job.jobId });
}

/**
 * Makes a job ready to be assigned to a worker. A workflow, array or broadcast only runs child jobs and needs no worker
 * itself, so it goes straight to `running`.
 */
function makeReady(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (!hasChildren(job)) return state.jobs.move(job, 'ready');
  const timeoutMs = job.spec.task.kind === 'workflow' ? job.spec.startToCloseTimeoutMs : 0;
  job.parts.deadlineMs = timeoutMs === 0 ? 0 : entry.timeMs + timeoutMs;
  if (state.featureLevel >= WORKFLOW_CORRECTIONS_LEVEL) job.parts.startedAtMs = 0;
  state.jobs.move(job, 'running');
  state.parents.addRunning(job);
  state.parents.changed.add(job);
  state.parents.childMoved(job, 'running');
}

function fireParentTimer(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, spec } = parent;
  const isDue = parts.deadlineMs > 0 && parts.deadlineMs <= entry.timeMs;
  if (isDue && parts.stoppedAtMs > 0) {
    // This deadline belongs to a clean-up step. `runCleanUp` cancels that step, and sets the next deadline.
    parts.deadlineMs = 0;
  } else if (isDue && extendsRunTimeout(state, parent)) {
    parts.deadlineMs = entry.timeMs + spec.startToCloseTimeoutMs;
  } else if (isDue) {
    parts.failure = `it ran longer than ${spec.startToCloseTimeoutMs} ms`;
    parts.stop(entry.timeMs);
  }
  timeOutHeldSteps(state, parent, entry.timeMs);
  parts.resumeAtMs = 0;
  state.jobs.touch(parent);
  state.parents.changed.add(parent);
}

function fireRunWaitTimer(state: JobsState, entry: EntryContext, step: JobEntry): void {
  const part = step.part as ChildPlace;
  const run = state.parents.of(part);
  const awaited = checkWait(state, part.awaited as AwaitedRun, run.firing?.scheduleId);
  const { timeoutMs } = step.spec.task as WaitTask;
  if (extendsStepTimeout(state, run, awaited)) state.jobs.waitForRun(step, entry.timeMs + timeoutMs);
  else failJob(state, entry, step, timeoutReason(state, awaited, timeoutText(timeoutMs)));
}

/** Makes a job wait until `untilMs`, when its timer makes it ready. */
export function waitUntil(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  reason: WaitReason,
  untilMs: number,
): void {
  state.jobs.wait(job, reason, untilMs);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason, untilMs });
}

/**
 * Handles a job's timer. If the job's deadline for starting has passed, the job expires. Otherwise its delay is over
 * and it becomes ready. A running workflow or array has its own timer handling, and a `wait` step times out.
 */
export function fireJobTimer(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.state === 'running' && hasChildren(job)) return fireParentTimer(state, entry, job);
  if (job.waitReason === 'scheduleRun') return fireRunWaitTimer(state, entry, job);
  if (job.waitReason === 'signal') {
    const timeout = timeoutText(job.waitsUntilMs - job.submittedAtMs);
    return failJob(state, entry, job, `timed out: no signal came within ${timeout}`);
  }
  // A make-up run may have started since this run began to wait, or the feature level may have risen.
  if (job.waitReason === 'overlap') suspendStartTimeout(state, job, entry.timeMs);
  const { expiryMs } = job;
  if (expiryMs !== undefined && expiryMs <= entry.timeMs) return finishJob(state, entry, job, 'expired');
  if (job.waitReason === 'overlap') return;
  assert(job.state === 'waiting' && job.waitsUntilMs <= entry.timeMs, 'J10 a timer that fires is due', () => job.jobId);
  endWait(state, entry, job);
}

/**
 * Makes a waiting job ready, whatever it was waiting for, unless another job with its unique key has started, its
 * clean-up awaits called jobs, or it follows a stopped handler.
 */
export function endWait(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.waitReason === 'overlap') restartStartTimeout(job, entry.timeMs);
  if (job.waitReason === 'stoppedHandler') resumeStartDeadlines(entry, job);
  if (state.jobs.unique.isBlocked(job)) return waitForUniqueKey(state, entry, job);
  if (job.cancelRequested && suspendOnStoppingCall(state, entry, job)) return;
  if (state.workers.stoppedHandlers.size > 0 && waitForStoppedHandlers(state, entry, job)) return;
  if (job.awaitsKeyToCleanUp) openCleanUp(state, entry, job, job.journal?.cleanUp?.failure);
  makeReady(state, entry, job);
  if (job.cancelRequested) stopCleanUpClock(state, entry, job);
  emitJobEvent(entry, job, { type: 'jobReady', jobId: job.jobId });
}

/** Lets the jobs go on that have waited for these handlers, unless they have to wait for others. */
export function wakeSuccessors(state: JobsState, entry: EntryContext, handlers: readonly ListedHandler[]): void {
  for (const job of new Set(handlers.flatMap((handler) => possibleSuccessorsOf(state, handler)))) {
    if (job.waitReason === 'stoppedHandler') endWait(state, entry, job);
  }
}

export function waitForUniqueKey(state: JobsState, entry: EntryContext, job: JobEntry): void {
  state.jobs.waitForUniqueKey(job);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason: 'uniqueKey', untilMs: 0 });
}

/** Ends the wait of the job that waits for this unique key, if no other job blocks it any more. */
export function releaseUniqueKey(state: JobsState, entry: EntryContext, key: KeyInQueue): void {
  const next = state.jobs.unique.nextInLine(key);
  if (next === undefined || !waitProperties(next.waitReason).waitsOnlyForKey) return;
  if (!state.jobs.unique.isBlocked(next)) endWait(state, entry, next);
}

/**
 * Makes a finished job ready again, or wait for its turn if it is a run of a schedule. Attempt numbers continue, and the
 * failure counts are reset.
 */
export function reopenJob(state: JobsState, entry: EntryContext, job: JobEntry, children: ChildSelection = {}): void {
  const awaitsTurn = mustAwaitTurn(state, job);
  job.renewRepairSlot(entry.slot);
  state.keptJobs.delete(job);
  state.jobs.reopen(job, entry.timeMs);
  state.backlog.add(job);
  if (job.terms.uniqueKey !== undefined) renewReservations(state, job);
  renewAliases(state, job);
  if (state.featureLevel >= CLEAN_RETRIES_LEVEL) job.terminated = false;
  if (job.part === undefined) state.bundles.retain(job.spec);
  if (hasChildren(job)) {
    resetChildren(job.spec, job.parts, children);
    if (awaitsTurn) job.parts.startedAtMs = 0;
    else makeReady(state, entry, job);
    // A retried workflow or array counts as started, so it can't wait as a pending job of its unique key does.
    if (!awaitsTurn) noteOvertaking(state, job);
  }
  emitJobEvent(entry, job, { type: 'jobReopened', jobId: job.jobId });
  if (!awaitsTurn) return;
  waitForTurn(state, entry, job);
  dropDelay(state, entry, job);
}

/** A retry doesn't wait for what is left of the job's first delay, which a run would otherwise do at its turn. */
function dropDelay(state: JobsState, { timeMs }: EntryContext, job: JobEntry): void {
  if (notBeforeMs(job.terms, job.submittedAtMs) <= timeMs) return;
  const { delayMs: _, ...spec } = job.spec;
  redefineJob(state, job, { shared: state.specs.share({ ...spec, runAtMs: timeMs }) });
}

export function assignJob(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  worker: WorkerEntry,
  choice?: WorkerChoice,
): void {
  assert(job.state === 'ready' && job.activeAttempt === undefined, 'J2 one active attempt at a time', () => job.jobId);
  if (job.cancelRequested) {
    startCleanUpClock(state, entry, job);
    noteOvertaking(state, job);
  }
  const fencingToken = state.mintFencingToken();
  const attempt = job.lastAttemptNumber + 1;
  const { workerId, incarnation } = worker;
  const given = new AttemptEntry(attempt, fencingToken, workerId, incarnation, entry.timeMs);
  const { launcher } = worker.description;
  if (launcher === undefined) given.gpus = worker.freeGpus(job.spec.resources?.['gpu']);
  else given.pod = nextPod(job, launcher, entry.timeMs);
  given.choice = choice;
  given.prefetched = worker.activeJobs.size >= worker.description.capacity;
  // The new attempt may push the oldest one out of the job's record.
  state.backlog.countAttempts(job, -1);
  state.jobs.give(job, given);
  state.backlog.countAttempts(job, 1);
  state.parents.childMoved(job, 'running');
  // A recallable attempt starts its parent only when it can no longer be given back.
  if (!isRecallable(state, job)) state.parents.childAssigned(job, entry.timeMs);
  worker.addActive(job);
  state.workers.prefetched.add(worker, job);
  state.activeByQueue.add(job.spec.queue, workerId);
  const surplus = worker.activeJobs.size - worker.description.capacity;
  assert(surplus <= 0 || surplus <= prefetchLimit(worker.description), 'J3 capacity is never exceeded', () => workerId);
  state.queues.charge(job, entry.timeMs);
  const { revision } = job;
  state.jobs.move(job, 'assigned');
  // To its users, a prefetched job is still waiting. A change that names this revision recalls it.
  if (isRecallable(state, job)) job.revision = revision;
  emitJobEvent(entry, job, {
    type: 'attemptAssigned',
    jobId: job.jobId,
    attempt,
    fencingToken,
    workerId,
    workerIncarnation: incarnation,
    ...(isRecallable(state, job) && { prefetched: true }),
  });
}

function startParentOfPrefetched(state: JobsState, job: JobEntry, attempt: AttemptEntry): void {
  if (attempt.prefetched && state.featureLevel >= RECALLS_LEVEL) state.parents.childAssigned(job, attempt.assignedAtMs);
}

export function startAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  attempt: AttemptEntry,
  startedAtMs: number,
): void {
  assert(job.state === 'assigned' && attempt.isActive, 'an attempt starts once', () => job.jobId);
  startParentOfPrefetched(state, job, attempt);
  const wasRecallable = isRecallable(state, job);
  attempt.state = 'running';
  attempt.startedAtMs = startedAtMs;
  if (attempt.prefetched) state.workers.prefetched.remove(state.workers.get(attempt.workerId) as WorkerEntry, job);
  state.jobs.move(job, 'running');
  if (job.part?.quiet) return;
  emitJobEvent(entry, job, {
    type: 'attemptStarted',
    jobId: job.jobId,
    attempt: attempt.attempt,
    workerId: attempt.workerId,
    ...(wasRecallable && { prefetched: true }),
  });
}

/**
 * Finishes the job's active attempt with the outcome that its worker reported. If the outcome is `lost`, call {@link
 * loseAttempt} instead.
 */
export function finishAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  finishedAtMs: number | undefined,
  advice?: RetryAdvice,
): void {
  closeActiveAttempt(state, entry, job, withInterruption(state, job, end), finishedAtMs ?? entry.timeMs);
  if (job.cancelRequested && job.awaitsCleanUp) {
    const hasDoneAll = end.outcome === 'succeeded' && !hasCancelledEntry(job.journal);
    if (!hasDoneAll) return beginCleanUp(state, entry, job);
  }
  if (end.outcome === 'failed' || end.outcome === 'timedOut') {
    const retry = job.spec.retry ?? advice?.defaultPolicy;
    // A job without a policy counts its failures only once its handler has had it retried.
    const isCounting = state.featureLevel >= RETRY_ADVICE_LEVEL && job.failedAttempts > 0;
    if (retry !== undefined || isCounting) job.failedAttempts += 1;
    if (retry !== undefined && isRetried(job, retry, end, advice)) {
      return runAgain(state, entry, job, advice?.delayMs ?? backOffMs(retry, job.failedAttempts, job));
    }
  }
  const final = finalStateAfter(end.outcome, job.cancelRequested);
  if (final === 'failed') failAfterAttempt(state, entry, job, end);
  else finishJob(state, entry, job, final);
}

/**
 * Fails a job that gets no further try. If its handler had no chance to undo its work, the job first cleans up, and
 * counts as being cancelled until it has done so.
 */
function failAfterAttempt(state: JobsState, entry: EntryContext, job: JobEntry, end: AttemptEnd): void {
  const mayCleanUp = state.featureLevel >= FULL_CLEAN_UPS_LEVEL && !job.cancelRequested && needsCleanUp(job);
  const failure = mayCleanUp ? uncatchableFailure(end) : undefined;
  if (failure === undefined) return finishJob(state, entry, job, 'failed');
  job.cancelRequested = true;
  job.cancelReason = failure.message;
  openCleanUp(state, entry, job, failure);
  cancelWaitingEntries(state, entry, job);
  beginCleanUp(state, entry, job);
}

/** Makes a job ready to clean up, or wait for its called jobs, now that its interrupted attempt has ended. */
function beginCleanUp(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (!mayHaveWorkToUndo(job)) {
    closeCleanUp(state, job, 'finished');
    return finishJob(state, entry, job, 'cancelled');
  }
  resetTries(job);
  state.parents.childMoved(job, 'ready');
  endWait(state, entry, job);
}

/** Whether the job gets another attempt after a failure, which has already been counted. */
function isRetried(job: JobEntry, retry: RetryPolicy, end: AttemptEnd, advice: RetryAdvice | undefined): boolean {
  const { mode } = job.spec;
  if (job.isAttemptCancelled || mode === 'atMostOnce' || job.failedAttempts >= retry.maxAttempts) return false;
  if (advice?.isFinal) return false;
  if (advice?.isRequested) return true;
  if (end.exitCode !== undefined && retry.notRetriedExitCodes.includes(end.exitCode)) return false;
  const errorType = end.outcome === 'timedOut' ? 'timedOut' : end.errorType;
  return errorType === undefined || !retry.notRetriedErrors.includes(errorType);
}

function runAgain(state: JobsState, entry: EntryContext, job: JobEntry, waitMs: number): void {
  state.parents.childMoved(job, 'ready');
  if (waitMs === 0) state.jobs.move(job, 'ready');
  else state.jobs.wait(job, 'backOff', entry.timeMs + waitMs);
  if (waitMs === 0) stopCleanUpClock(state, entry, job);
  emitRetried(entry, job);
  if (waitMs > 0) {
    emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason: 'backOff', untilMs: job.waitsUntilMs });
  }
}

function emitRetried(entry: EntryContext, job: JobEntry): void {
  const { jobId, lostAttempts, drainedAttempts, failedAttempts } = job;
  emitJobEvent(entry, job, { type: 'jobRetried', jobId, lostAttempts, drainedAttempts, failedAttempts });
}

/**
 * Marks the job's active attempt as lost, which means that its worker is gone or stopped it without a result. Normally
 * the job then runs again. It doesn't if it was cancelled, is `atMostOnce`, or has reached `maxLostAttempts`. In those
 * cases, the reason is appended to the attempt's message.
 *
 * Pass `drained` if the attempt was stopped to take its worker out of service, or if its host is to blame. Such a loss
 * doesn't count towards `maxLostAttempts`.
 *
 * Pass `neverBegun` if the attempt certainly never started. The worker's report in `end` can show this too. Running the
 * job again is then safe even in `atMostOnce` mode. A prefetched attempt that never started doesn't count as a loss,
 * and neither does a recallable one without a recorded start, or an attempt that no pod has claimed.
 */
export function loseAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  finishedAtMs: number | undefined,
  drained = false,
  neverBegun = false,
): void {
  assert(end.outcome === 'lost', 'a lost attempt ends lost', () => job.jobId);
  if (isUnclaimed(job.activeAttempt)) return takeBackAttempt(state, entry, job, end);
  end = withInterruption(state, job, end);
  const isDrained = drained || job.activeAttempt?.evicting === true || isExcusedByDisruption(state, job);
  const isNewer = state.featureLevel >= LOSS_BACK_OFF_LEVEL;
  const hasNotStarted = isNewer && end.errorType === 'notStarted' && job.activeAttempt?.startedAtMs === undefined;
  const isGivenBack = job.activeAttempt?.prefetched === true && (neverBegun || hasNotStarted);
  const wasRecallable = isRecallable(state, job);
  // A unique key has only one pending job, so a job that has got a successor meanwhile must go on counting as started.
  const mayBePending = job.cancelRequested || state.jobs.unique.pending(job.terms) === undefined;
  if (wasRecallable && isGivenBack && mayBePending) {
    if (!job.cancelRequested) return returnToQueue(state, entry, job);
    forgetAttempt(state, job);
    return finishJob(state, entry, job, 'cancelled');
  }
  const mayHaveRun = !isGivenBack && isStartUnknown(state, job);
  if (mayHaveRun) end = { ...end, errorType: START_UNKNOWN };
  if (isDrained) job.drainedAttempts += 1;
  else if (!isGivenBack && !mayHaveRun) job.lostAttempts += 1;
  // An HTTP task counts as started while it connects to its proxy, although its destination has received nothing yet.
  const isUnsent = state.featureLevel >= UNSENT_REQUESTS_LEVEL && end.errorType === 'notSent';
  const { next, because } = afterLoss(job, isDrained, neverBegun || hasNotStarted || isUnsent);
  const message = because === '' ? end.message : `${end.message}; ${because}`;
  closeActiveAttempt(state, entry, job, { ...end, message }, finishedAtMs ?? entry.timeMs);
  if (job.awaitsCleanUp) return beginCleanUp(state, entry, job);
  if (next === 'failed') return failAfterAttempt(state, entry, job, { ...end, message });
  if (next !== 'ready') return finishJob(state, entry, job, next);
  runAgain(state, entry, job, isNewer && !isDrained ? waitAfterLossMs(state, job) : 0);
}

function waitAfterLossMs({ featureLevel }: JobsState, job: JobEntry): number {
  const { lostAttempts } = job;
  return featureLevel >= LOSS_JITTER_LEVEL ? spreadLossBackOffMs(lostAttempts, job) : lossBackOffMs(lostAttempts);
}

/**
 * Ends an attempt that never reached its worker. That counts against no limit of the job, and is safe in `atMostOnce`
 * mode. The job waits before its next attempt, because the cause may last.
 */
export function takeBackAttempt(state: JobsState, entry: EntryContext, job: JobEntry, end: AttemptEnd): void {
  closeActiveAttempt(state, entry, job, { ...end, errorType: 'undelivered' }, entry.timeMs);
  if (job.awaitsCleanUp) return beginCleanUp(state, entry, job);
  if (job.isAttemptCancelled) return finishJob(state, entry, job, 'cancelled');
  runAgain(state, entry, job, takeBackWaitMs(job.lastAttemptNumber, job.attempts.at(-1)?.pod));
}

/**
 * Asks a worker that is being drained (taken out of service) to stop this attempt. The attempt stays active until the
 * worker has stopped it.
 */
export function evictAttempt(state: JobsState, entry: EntryContext, job: JobEntry, attempt: AttemptEntry): void {
  assert(attempt.isActive && !attempt.evicting, 'an active attempt is evicted once', () => job.jobId);
  attempt.evicting = true;
  state.jobs.touch(job);
  const { attempt: number, workerId, fencingToken } = attempt;
  emitJobEvent(entry, job, { type: 'evictionRequested', jobId: job.jobId, attempt: number, workerId, fencingToken });
}

/** Fails a job that has no active attempt. The reason is stored on the job, since no attempt explains the failure. */
export function failJob(state: JobsState, entry: EntryContext, job: JobEntry, reason: string): void {
  job.cancelReason = reason;
  finishJob(state, entry, job, 'failed');
}

/**
 * Starts the waiting runs of a schedule whose turn has come. The first always starts. Further runs of a backfill start
 * only within the log entry's budget, and the others follow when the next run finishes.
 */
export function beginNextRuns(state: JobsState, entry: EntryContext, scheduleId: string): void {
  if (entry.isReplacingRuns) return;
  let next = nextInTurn(state, scheduleId);
  while (next !== undefined) {
    beginTurn(state, entry, next);
    next = nextInTurn(state, scheduleId);
    if (next === undefined) return;
    const budget = budgetFor(state, entry, 'turns');
    if (budget.isSpent) return;
    budget.spendOn(next);
  }
}

/** Gives its turn back to a run that had given it up. The timeout of a backfilled run counts from this turn. */
export function resumeRun(state: JobsState, entry: EntryContext, run: ParentEntry): void {
  const { parts, spec } = run;
  parts.turn = 'regained';
  const hasOwnDeadline = parts.deadlineMs > 0 && parts.stoppedAtMs === 0;
  if (hasOwnDeadline && isBackfilled(run)) parts.deadlineMs = entry.timeMs + spec.startToCloseTimeoutMs;
  state.jobs.touch(run);
  state.parents.changed.add(run);
}

function beginTurn(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.state === 'running' && hasChildren(job)) return resumeRun(state, entry, job);
  const startMs = startTimeMs(job.spec, job.submittedAtMs, entry.timeMs);
  if (startMs <= entry.timeMs) return endWait(state, entry, job);
  restartStartTimeout(job, entry.timeMs);
  waitUntil(state, entry, job, 'delay', startMs);
}

export function finishJob(state: JobsState, entry: EntryContext, job: JobEntry, wanted: JobState): void {
  assert(job.activeAttempt === undefined, 'J4 a finished job has no active attempt', () => job.jobId);
  if (hasChildren(job)) {
    job.parts.close();
    job.parts.turn = undefined;
    job.parts.pendingChange = undefined;
    state.parents.removeRunning(job);
  }
  const own = job.journal?.cleanUp === undefined ? wanted : settleCleanUp(state, job, wanted);
  const final = job.part === undefined ? own : state.parents.childEnds(job, job.part, own, state.featureLevel);
  if (job.part !== undefined && state.featureLevel >= WORKFLOW_CORRECTIONS_LEVEL) {
    const { parts } = state.parents.of(job.part);
    rememberRun(parts, job.part.index, job, final);
    if (job.part.awaited !== undefined) recordFailedWait(state, parts, job.part.index, job.part.awaited);
    if (state.featureLevel >= DURABLE_STEPS_LEVEL) rememberJournal(state.parents, parts, job.part.index, job, final);
  }
  if (job.waitReason === 'signal') noteWaitEnd(state, job, final);
  state.backlog.remove(job);
  if (job.journal !== undefined) listOrphanedJobs(state, entry, job);
  const mustStay = state.workers.stoppedHandlers.size > 0 && hasAwaitedHandler(state, job.jobId);
  state.jobs.finish(job, final, entry.timeMs, state.nextOrder(), mustStay);
  if (job.part === undefined) state.bundles.release(job.spec);
  if (job.terms.uniqueKey !== undefined) startExpiryOfKeys(state, job);
  if (job.parts !== undefined) limitKeyOfWorkflow(state, job);
  keepValuesOfFinishedJob(state, job);
  if (job.terms.keep !== undefined || state.queues.limitsKeptJobs) keepFinishedJob(state, entry, job);
  const hasJournals = job.journal !== undefined || (job.parts?.journalBytes ?? 0) > 0;
  if (job.calledBy !== undefined || hasJournals) (entry.finishedInCalls ??= []).push(job);
  // The caller learns of the outcome after the command. Loading it now makes the current loop's budget pay for that.
  if (job.calledBy !== undefined) state.jobs.find(job.calledBy.jobId);
  if (state.workers.stoppedHandlers.size > 0) wakeSuccessors(state, entry, unlistOrphanedJob(state, job));
  if (job.leavesNoRecord) return;
  const event = { type: 'jobFinished', jobId: job.jobId, state: final } as const;
  emitJobEvent(entry, job, job.firing === undefined ? event : { ...event, scheduleId: job.firing.scheduleId });
  // Notifications treat a workflow, an array or a caller as one job, so child jobs raise no alerts.
  if (job.part === undefined && job.calledBy === undefined) noteJobEnd(state, job);
  if (job.firing !== undefined) recordFinishedRun(state, entry, job, job.firing);
  if (job.firing !== undefined) beginNextRuns(state, entry, job.firing.scheduleId);
  releaseUniqueKey(state, entry, job.terms);
  const { onFailure } = job.spec;
  const hasFailed = final === 'failed' || final === 'expired';
  if (onFailure === undefined || !hasFailed || job.cancelRequested) return;
  const spec = state.specs.share(onFailureSpec(state, onFailure, job));
  const { principal, source } = job.submittedBy;
  const followUp = createJob(state, entry, spec, state.jobs.origins.of(principal, source));
  setOnFailureScope(state, followUp, job);
  beginJob(state, entry, followUp);
}

/** Builds the outcome record for an attempt that the coordinators declared lost, without a report from its worker. */
export function lostEnd(message: string): AttemptEnd {
  return { outcome: 'lost', exitCode: undefined, signal: '', message, result: '', stdoutTail: '', stderrTail: '' };
}

/** Ends the job's active attempt and frees its worker. The caller must move the job to its next state. */
export function closeActiveAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  finishedAtMs: number,
): void {
  const attempt = job.activeAttempt;
  assert(attempt !== undefined, 'an attempt ends once', () => job.jobId);
  const { workerId, fencingToken } = attempt;
  startParentOfPrefetched(state, job, attempt);
  const worker = releaseWorker(state, job, attempt);
  state.backlog.countAttempts(job, -1);
  attempt.close(end, finishedAtMs);
  if (attempt.pod !== undefined) releasePod(state, worker, attempt.pod, entry.timeMs);
  if (job.journal !== undefined && state.featureLevel >= JOURNALS_V2_LEVEL) {
    const recordsCatches = supportsFeature(worker.description.labels, 'journalsV2');
    job.journal = withInferredCatches(job.journal, job.attempts, recordsCatches);
  }
  state.backlog.countAttempts(job, 1);
  if (job.leavesNoRecord) return;
  emitJobEvent(entry, job, {
    type: 'attemptFinished',
    jobId: job.jobId,
    attempt: attempt.attempt,
    fencingToken,
    workerId,
    end,
  });
}

function finalStateAfter(outcome: AttemptOutcome, cancelRequested: boolean): JobState {
  switch (outcome) {
    case 'succeeded':
      return 'succeeded';
    case 'cancelled':
      return cancelRequested ? 'cancelled' : 'failed';
    case 'failed':
    case 'timedOut':
      return 'failed';
    case 'lost':
      throw new InvariantViolation('a lost attempt goes through loseAttempt');
    case 'snoozed':
      throw new InvariantViolation('a snoozed attempt goes through snoozeAttempt');
    default:
      return unreachable(outcome);
  }
}

function afterLoss(
  job: JobEntry,
  drained: boolean,
  neverBegun: boolean,
): { readonly next: JobState; readonly because: string } {
  const { mode, maxLostAttempts } = job.spec;
  if (job.isAttemptCancelled) return { next: 'cancelled', because: 'the job was being cancelled' };
  if (mode === 'atMostOnce' && !neverBegun) {
    return { next: 'failed', because: 'it may have run, and mode atMostOnce forbids to run it again' };
  }
  if (!drained && job.lostAttempts >= maxLostAttempts) {
    return {
      next: 'failed',
      because: `${job.lostAttempts} attempts were lost, and maxLostAttempts is ${maxLostAttempts}`,
    };
  }
  return { next: 'ready', because: '' };
}
