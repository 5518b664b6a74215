import { noteHandlerSignalWanted } from '../services/notifications/alerts.js';
import type { EntryContext } from '../model/entry-context.js';
import { emitJobEvent } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { AttemptEnd, RetryAdvice } from '../model/records/jobs/job.js';
import { findEntry, SUSPENSION_REASONS, withEntry, withoutPendingPatches } from '../model/records/journals/journal.js';
import type { Journal, JournalEntry } from '../model/records/journals/journal.js';
import { hasMessageFor } from '../model/records/journals/mailbox.js';
import type { WaitReason } from '../model/records/jobs/wait-reasons.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { finishWaitIfDue } from './journal-waits.js';
import type { AttemptReport } from '../model/commands/commands.js';
import { mustAttemptStop } from '../model/records/jobs/phase.js';
import { closeActiveAttempt } from './close-attempt.js';
import { releaseUniqueKey } from './end-wait.js';
import { finishAttempt } from './finish-attempt.js';
import { resumeJob } from './make-ready.js';
import { replaceJournal } from './replace-journal.js';

type SuspensionRequest = AttemptEnd & { readonly suspendedOn: string };

const WAIT_NOUNS = {
  step: 'next try of the step',
  receive: 'messages of',
  sleep: 'sleep',
  signal: 'signal',
  call: 'call',
  callAll: 'calls',
  select: 'select',
  cancelCall: 'cancelCall',
} as const;
const NO_RETRY: RetryAdvice = { isFinal: true, isRequested: false, delayMs: undefined, defaultPolicy: undefined };

export function asksToSuspend(end: AttemptEnd): end is SuspensionRequest {
  return end.suspendedOn !== undefined;
}

/**
 * Ends the job's active attempt, which has come to a wait in its journal. The job then waits without a worker and
 * without using up a try. If the wait has ended since the worker saw it, the job is ready at once.
 */
export function suspendAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  request: SuspensionRequest,
  finishedAtMs: number | undefined,
): void {
  const { errorType: _, ...end } = request;
  const name = end.suspendedOn;
  if (mustAttemptStop(job)) {
    const message = `it came to the wait "${name}" while the job was being cancelled`;
    return finishAttempt(state, entry, job, { ...end, outcome: 'cancelled', message }, finishedAtMs);
  }
  const wait = findEntry(job.journal, name);
  if (wait === undefined || wait.kind === 'start' || (wait.kind === 'step' && wait.tries === undefined)) {
    const message = `its worker suspended it on "${name}", but the job's journal has no such wait`;
    return refuseAttemptEnd(state, entry, job, { ...end, message }, finishedAtMs);
  }

  const message = `suspended for the ${WAIT_NOUNS[wait.kind]} "${name}"`;
  closeActiveAttempt(state, entry, job, { ...end, outcome: 'snoozed', message }, finishedAtMs ?? entry.timeMs);
  job.snoozedAttempts += 1;
  state.parents.childMoved(job, 'ready');
  finishWaitIfDue(state, entry, job, wait);
  if (mustWait(job.journal, name)) suspendJob(state, entry, job, wait, SUSPENSION_REASONS[wait.kind]);
  else resumeJob(state, entry, job);
}

/** Fails the job without a retry, because its attempt has asked for something impossible. */
export function refuseAttemptEnd(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  finishedAtMs: number | undefined,
): void {
  const failure = { ...end, outcome: 'failed', errorType: 'DurableStepError' } as const;
  finishAttempt(state, entry, job, failure, finishedAtMs, NO_RETRY);
}

/** A step that is due and a `receive` that has a message are still `waiting`, but only an attempt can end them. */
function mustWait(journal: Journal | undefined, name: string): boolean {
  const wait = findEntry(journal, name);
  if (wait?.state !== 'waiting') return false;
  return wait.kind === 'step' ? wait.untilMs !== undefined : !hasMessageFor(journal, wait);
}

function suspendJob(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  wait: JournalEntry,
  reason: WaitReason,
): void {
  const { name, untilMs = 0 } = wait;
  state.jobs.suspend(job, name, reason, untilMs);
  state.parents.childSuspended(job);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason, untilMs });
  if (reason === 'signal') noteHandlerSignalWanted(state, job, wait);
  if (job.journal?.sharesKey) releaseUniqueKey(state, entry, job.terms);
}

/**
 * Ends the attempt of a handler that has returned after an empty `receive`, and reopens that `receive`. It takes the
 * message that came meanwhile in the next attempt. No step has depended on its empty result.
 */
export function receiveAgain(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  { finishedAtMs: _finishedAtMs, winner: _winner, ...receive }: JournalEntry,
  { resultRef: _resultRef, ...end }: AttemptEnd,
  { finishedAtMs = entry.timeMs }: AttemptReport,
): void {
  const message = `continues at "${receive.name}", because a message came while the handler was returning`;
  closeActiveAttempt(state, entry, job, { ...end, outcome: 'snoozed', message, result: '' }, finishedAtMs);
  job.snoozedAttempts += 1;
  // The message's steps come before any call of `patched` that has followed the empty `receive`.
  replaceJournal(state, job, withoutPendingPatches(withEntry(job.journal, { ...receive, state: 'waiting' })));
  resumeJob(state, entry, job);
}
