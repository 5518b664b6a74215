import { assert } from '@synod/base';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { LOSS_BACK_OFF_LEVEL, LOSS_JITTER_LEVEL, UNSENT_REQUESTS_LEVEL } from '../model/records/feature-levels.js';
import { lossBackOffMs, spreadLossBackOffMs } from '../model/records/jobs/job-times.js';
import type { AttemptEnd } from '../model/records/jobs/job.js';
import { mustAttemptStop, phaseOf } from '../model/records/jobs/phase.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { isStartUnknown } from '../services/placement/prefetch.js';
import { beginCleanUp, failAfterAttempt, runAgain } from './after-attempt.js';
import { isUnclaimed, takeBackWaitMs } from './attempt-pods.js';
import { closeActiveAttempt } from './close-attempt.js';
import { finishJob } from './finish-job.js';
import { giveBack, mayForgetAttempt } from './give-back.js';
import { isExcusedByDisruption, withInterruption } from './pod-interruptions.js';

/** The error type of a prefetched attempt that was lost without a recorded start, and so may or may not have run. */
export const START_UNKNOWN = 'startUnknown';

/** A lost attempt's outcome, and the circumstances that decide whether its job runs again. */
export interface Loss {
  readonly end: AttemptEnd;
  /** When the attempt ended, if its worker has reported that. */
  readonly finishedAtMs?: number | undefined;
  /**
   * True if the attempt was stopped to take its worker out of service, or if its host is to blame. Such a loss doesn't
   * count towards `maxLostAttempts`.
   */
  readonly isExcused?: boolean;
  /**
   * True if the attempt certainly never started, which `end` can show too. Running the job again is then safe even in
   * `atMostOnce` mode.
   */
  readonly hasNeverStarted?: boolean;
}

/** Builds the outcome record for an attempt that the coordinators declared lost, without a report from its worker. */
export function lostEnd(message: string): AttemptEnd {
  return { outcome: 'lost', exitCode: undefined, signal: '', message, result: '', stdoutTail: '', stderrTail: '' };
}

/**
 * Marks the job's active attempt as lost, which means that its worker is gone or stopped it without a result. Normally
 * the job then runs again. If it doesn't, the reason is appended to the attempt's message.
 *
 * A prefetched attempt that never started doesn't count as a loss, and neither does a recallable one without a recorded
 * start, or an attempt that no pod has claimed.
 */
export function loseAttempt(state: JobsState, entry: EntryContext, job: JobEntry, loss: Loss): void {
  assert(loss.end.outcome === 'lost', 'a lost attempt ends lost', () => job.jobId);
  const attempt = job.activeAttempt;
  if (isUnclaimed(attempt)) return takeBackAttempt(state, entry, job, loss.end);
  const reported = withInterruption(state, job, loss.end);
  const isGivenBack = attempt?.prefetched === true && (loss.hasNeverStarted || reportsNoStart(state, job, reported));
  // `mayForgetAttempt` may load another job, which counts against the entry's budget. Skipping it would change replays.
  if (mayForgetAttempt(state, job) && isGivenBack) return giveBack(state, entry, job);

  const isExcused = loss.isExcused || attempt?.evicting || isExcusedByDisruption(state, job);
  const mayHaveRun = !isGivenBack && isStartUnknown(state, job);
  if (isExcused) job.drainedAttempts += 1;
  else if (!isGivenBack && !mayHaveRun) job.lostAttempts += 1;
  const known = { ...loss, isExcused, end: mayHaveRun ? { ...reported, errorType: START_UNKNOWN } : reported };
  const reason = reasonToGiveUp(state, job, known);
  const end = reason === undefined ? known.end : { ...known.end, message: `${reported.message}; ${reason}` };
  closeActiveAttempt(state, entry, job, end, loss.finishedAtMs ?? entry.timeMs);

  if (mustAttemptStop(job)) finishStopping(state, entry, job);
  else if (reason !== undefined) failAfterAttempt(state, entry, job, end);
  else runAgain(state, entry, job, isExcused ? 0 : waitAfterLossMs(state, job));
}

/**
 * Ends an attempt that never reached its worker. That counts against no limit of the job, and is safe in `atMostOnce`
 * mode. The job waits before its next attempt, because the cause may last.
 */
export function takeBackAttempt(state: JobsState, entry: EntryContext, job: JobEntry, end: AttemptEnd): void {
  closeActiveAttempt(state, entry, job, { ...end, errorType: 'undelivered' }, entry.timeMs);
  if (mustAttemptStop(job)) finishStopping(state, entry, job);
  else runAgain(state, entry, job, takeBackWaitMs(job.lastAttemptNumber, job.attempts.at(-1)?.pod));
}

/** Goes on with a cancellation, now that the attempt which it waited for is gone. */
function finishStopping(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (phaseOf(job) === 'interrupting') beginCleanUp(state, entry, job);
  else finishJob(state, entry, job, 'cancelled');
}

function reportsNoStart({ featureLevel }: JobsState, job: JobEntry, { errorType }: AttemptEnd): boolean {
  return (
    featureLevel >= LOSS_BACK_OFF_LEVEL && errorType === 'notStarted' && job.activeAttempt?.startedAtMs === undefined
  );
}

/** Returns why the job gets no further attempt after this loss, or undefined if it gets one. */
function reasonToGiveUp(state: JobsState, job: JobEntry, loss: Loss): string | undefined {
  if (mustAttemptStop(job)) return 'the job was being cancelled';
  const { mode, maxLostAttempts } = job.spec;
  // An HTTP task counts as started while it connects to its proxy, although its destination has received nothing yet.
  const isUnsent = state.featureLevel >= UNSENT_REQUESTS_LEVEL && loss.end.errorType === 'notSent';
  const hasHadNoEffect = loss.hasNeverStarted || isUnsent || reportsNoStart(state, job, loss.end);
  if (mode === 'atMostOnce' && !hasHadNoEffect) return 'it may have run, and mode atMostOnce forbids to run it again';
  if (loss.isExcused || job.lostAttempts < maxLostAttempts) return undefined;
  return `${job.lostAttempts} attempts were lost, and maxLostAttempts is ${maxLostAttempts}`;
}

function waitAfterLossMs({ featureLevel }: JobsState, job: JobEntry): number {
  if (featureLevel < LOSS_BACK_OFF_LEVEL) return 0;
  const { lostAttempts } = job;
  return featureLevel >= LOSS_JITTER_LEVEL ? spreadLossBackOffMs(lostAttempts, job) : lossBackOffMs(lostAttempts);
}
