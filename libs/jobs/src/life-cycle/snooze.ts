import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { PENDING_PATCHES_LEVEL, PENDING_RUNS_LEVEL } from '../model/records/feature-levels.js';
import { timeoutText } from '../model/records/jobs/timeout-text.js';
import type { AttemptEnd } from '../model/records/jobs/job.js';
import { HELD_BY_PATCH } from '../model/records/jobs/needs-attention.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { mustAttemptStop } from '../model/records/jobs/phase.js';
import { waitUntil } from './begin-wait.js';
import { closeActiveAttempt } from './close-attempt.js';
import { finishAttempt } from './finish-attempt.js';
import { resumeJob } from './make-ready.js';

/** The error type of a snooze by which a worker returns a job before any of the program's code has seen it. */
export const GIVEN_BACK = 'givenBack';

type SnoozeRequest = AttemptEnd & { readonly snoozeMs: number };

export function asksToSnooze(end: AttemptEnd): end is SnoozeRequest {
  return end.snoozeMs !== undefined;
}

/**
 * Ends the job's active attempt, which asked to run again later. The job waits without using up a try, unless it is
 * being cancelled. If the job may not snooze, the attempt is an ordinary failure of the type `SnoozeRefused`.
 */
export function snoozeAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  request: SnoozeRequest,
  finishedAtMs: number | undefined,
): void {
  // The reported error is meant for clusters that don't support snoozing.
  const { errorType, ...end } = request;
  if (mustAttemptStop(job)) {
    const message = 'it asked to snooze while the job was being cancelled';
    return finishAttempt(state, entry, job, { ...end, outcome: 'cancelled', message }, finishedAtMs);
  }
  const refusal = refusalOf(job);
  if (refusal !== undefined) {
    const failure = { ...end, outcome: 'failed', errorType: 'SnoozeRefused', message: refusal } as const;
    return finishAttempt(state, entry, job, failure, finishedAtMs);
  }
  if (errorType === HELD_BY_PATCH && state.featureLevel >= PENDING_PATCHES_LEVEL) {
    return beginSnooze(state, entry, job, request, finishedAtMs ?? entry.timeMs);
  }

  // Older clients show the state `snoozed` as `unknown`, so the message says what happened.
  const message = end.snoozeMs === 0 ? 'snoozed without a wait' : `snoozed for ${timeoutText(end.snoozeMs)}`;
  const isGivenBack = errorType === GIVEN_BACK && state.featureLevel >= PENDING_RUNS_LEVEL;
  beginSnooze(state, entry, job, { ...end, message, ...(isGivenBack && { errorType }) }, finishedAtMs ?? entry.timeMs);
}

/** Ends the job's active attempt as `snoozed`, and makes the job wait for `end.snoozeMs`. */
export function beginSnooze(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: SnoozeRequest,
  finishedAtMs: number,
): void {
  closeActiveAttempt(state, entry, job, { ...end, outcome: 'snoozed' }, finishedAtMs);
  job.snoozedAttempts += 1;
  state.parents.childMoved(job, 'ready');
  if (end.snoozeMs === 0) resumeJob(state, entry, job);
  else waitUntil(state, entry, job, 'snooze', entry.timeMs + end.snoozeMs);
}

/** Returns why the job may not snooze, or undefined if it may. */
function refusalOf({ spec: { mode, task }, snoozedAttempts, polling }: JobEntry): string | undefined {
  if (mode === 'atMostOnce') return 'it asked to snooze, but mode atMostOnce forbids running it again';
  if (task.kind !== 'http') return undefined;
  const { maxSnoozes = 0 } = task;
  // Checks that answered "not yet" don't use up `maxSnoozes`.
  const snoozes = snoozedAttempts - (polling?.checks ?? 0);
  return snoozes < maxSnoozes ? undefined : `HTTP status 429, and maxSnoozes (${maxSnoozes}) is used up`;
}
