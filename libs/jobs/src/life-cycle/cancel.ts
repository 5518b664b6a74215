import { assert, unreachable } from '@synod/base';
import { noteWaitEnd } from '../services/notifications/alerts.js';
import type { EntryContext } from '../model/entry-context.js';
import { emitJobEvent } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { CLEAN_RETRIES_LEVEL } from '../model/records/feature-levels.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { hasChildren } from '../model/tables/jobs/parents.js';
import {
  cancelWaitingEntries,
  closeCleanUp,
  needsCleanUp,
  openCleanUp,
  skipCleanUp,
  suspendOnStoppingCall,
} from './clean-up-journal.js';
import { isStoppingCall } from '../model/records/journals/journal.js';
import { replaceJournal } from './replace-journal.js';
import { isActiveAttemptHung } from './stopped-handlers.js';
import { shortenWaits } from './shorten-waits.js';
import { handlersUnder } from './successors.js';
import { isCancelledOrCleaningUp, phaseOf } from '../model/records/jobs/phase.js';
import { awaitsTurnToCleanUp } from './turns.js';
import { finishJob } from './finish-job.js';
import { resumeSuspended } from './journal-waits.js';
import { loseAttempt, lostEnd } from './lose-attempt.js';
import { resumeJob } from './make-ready.js';

/**
 * Cancels a job. A job with `cleanUpTimeoutMs` that may have done some work first gets further attempts to undo it,
 * unless it is cancelled `withoutGrace`. No successor then waits for its handlers either.
 */
export function cancelUnfinished(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  reason: string,
  withoutGrace: boolean,
): void {
  entry.transitions?.note(job, withoutGrace ? 'forceCancel' : 'cancel');
  const phase = phaseOf(job);
  switch (phase) {
    case 'new':
    case 'waiting':
    case 'ready':
    case 'assigned':
    case 'running':
      if (!needsCleanUp(job)) return stopWithoutCleanUp(state, entry, job, reason, withoutGrace);
      if (!withoutGrace) return interruptForCleanUp(state, entry, job, reason);
      skipCleanUp(state, entry, job);
      return stopWithoutCleanUp(state, entry, job, reason, withoutGrace);
    case 'interrupting':
    case 'awaitingCalledJobs':
    case 'cleaningUpAfterCancel':
    case 'cleaningUpAfterFailure':
      if (!withoutGrace) return;
      closeCleanUp(state, job, 'aborted');
      return stopWithoutCleanUp(state, entry, job, reason, withoutGrace);
    case 'parentRunning':
    case 'parentFailing':
      // A parent has no clean-up of its own. It cancels its child jobs when it next advances.
      return stopWithoutCleanUp(state, entry, job, reason, withoutGrace);
    case 'cancelling':
    case 'abortingCleanUp':
    case 'parentCancelling':
      // The job has been asked to stop already, so only its grace period is left to take away.
      if (!withoutGrace) return;
      return stopWithoutCleanUp(state, entry, job, reason, withoutGrace);
    case 'succeeded':
    case 'failed':
    case 'cancelled':
    case 'expired':
      return assert(false, 'J1 a finished job never changes', () => job.jobId);
    default:
      return unreachable(phase);
  }
}

/** Whether cancelling the unfinished job would change anything. A cancellation without grace follows up on one with it. */
export function isCancelNeeded(job: JobEntry, withoutGrace: boolean): boolean {
  return !isCancelledOrCleaningUp(job) || (withoutGrace && !job.terminated);
}

/** Handles the timer of a job whose time for cleaning up is over. */
export function timeOutCleanUp(state: JobsState, entry: EntryContext, job: JobEntry): void {
  entry.transitions?.note(job, 'cleanUpTimedOut');
  closeCleanUp(state, job, 'timedOut');
  stopJob(state, entry, job, job.cancelReason, true);
}

/** Handles the timer of a clean-up that has waited long enough for stopped handlers. */
export function stopAwaitingHandlers(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const { journal } = job;
  if (journal?.cleanUp === undefined) return;
  const { awaitsHandlersUntilMs: _, ...cleanUp } = journal.cleanUp;
  replaceJournal(state, job, { ...journal, cleanUp });
  // After a drain or a lapse of its lease, a worker doesn't report an attempt until its handler has returned.
  if (isActiveAttemptHung(state, job)) loseAttempt(state, entry, job, { end: lostEnd('its handler has not stopped') });
}

/** Starts a clean-up that awaits its called jobs, and its time, if those jobs have all ended. */
export function cleanUpAfterCalledJobs(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const { journal } = job;
  if (!journal?.cleanUp?.awaitsCalledJobs) return;
  if (journal.entries.some(isStoppingCall)) {
    if (!awaitsTurnToCleanUp(state, job)) suspendOnStoppingCall(state, entry, job);
    return;
  }
  entry.transitions?.note(job, 'calledJobsEnded');
  openCleanUp(state, entry, job, journal.cleanUp.failure);
  if (journal.waitsFor !== undefined) resumeSuspended(state, entry, job);
}

/** Makes a retried job go on with the clean-up that its journal has kept, if there is one. */
export function resumeCleanUp(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.journal?.cleanUp === undefined) return;
  const { failure } = job.journal.cleanUp;
  openCleanUp(state, entry, job, failure);
  requestCancel(state, entry, job, failure?.message ?? 'it was retried to finish cleaning up after its cancellation');
  if (job.waitReason === 'overlap' && !awaitsTurnToCleanUp(state, job)) resumeJob(state, entry, job);
}

/** Opens the job's clean-up, and wakes a waiting job. An active attempt is asked to stop, and its end makes the job ready. */
function interruptForCleanUp(state: JobsState, entry: EntryContext, job: JobEntry, reason: string): void {
  openCleanUp(state, entry, job);
  requestCancel(state, entry, job, reason);
  if (awaitsTurnToCleanUp(state, job)) return cancelWaitingEntries(state, entry, job);
  if (job.waitReason === 'signal') noteWaitEnd(state, job, 'cancelled');
  if (job.state === 'waiting') resumeSuspended(state, entry, job);
  cancelWaitingEntries(state, entry, job);
  suspendOnStoppingCall(state, entry, job);
}

/** Stops a cancelled job that has no running clean-up. Without grace, no successor waits for its handlers any longer. */
function stopWithoutCleanUp(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  reason: string,
  withoutGrace: boolean,
): void {
  // The called jobs that only now become orphans are still awaited. They get no grace period, so that wait is short.
  const forced = withoutGrace ? handlersUnder(state, [job.jobId]) : [];
  stopJob(state, entry, job, reason || job.cancelReason, withoutGrace);
  if (forced.length > 0) shortenWaits(state, entry, forced, entry.timeMs);
}

/** Cancels a waiting or ready job immediately, and asks an assigned or running job to stop. */
function stopJob(state: JobsState, entry: EntryContext, job: JobEntry, reason: string, withoutGrace: boolean): void {
  if (job.state === 'waiting' || job.state === 'ready') {
    // A suspended job has no attempt to stop, but passes the lack of a grace period on to the jobs that it has called.
    requestCancel(state, entry, job, reason, withoutGrace && job.journal !== undefined);
    finishJob(state, entry, job, 'cancelled');
  } else if (isCancelNeeded(job, withoutGrace)) {
    requestCancel(state, entry, job, reason, withoutGrace);
  }
}

/**
 * Marks a job as being cancelled, without finishing it. If the job has an active attempt, its worker is asked to stop
 * the attempt.
 */
function requestCancel(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  reason: string,
  withoutGrace = false,
): void {
  // A job that was retried below feature level 13 may still be marked from the stop before that retry.
  if (!isCancelledOrCleaningUp(job) && state.featureLevel >= CLEAN_RETRIES_LEVEL) job.terminated = false;
  job.cancelRequested = true;
  job.cancelReason = reason;
  job.terminated ||= withoutGrace;
  if (hasChildren(job)) state.parents.changed.add(job);
  state.jobs.touch(job);
  const attempt = job.activeAttempt;
  emitJobEvent(entry, job, {
    type: 'cancelRequested',
    jobId: job.jobId,
    attempt: attempt?.attempt,
    workerId: attempt?.workerId,
    fencingToken: attempt?.fencingToken,
    ...(withoutGrace ? { terminate: true } : {}),
  });
}
