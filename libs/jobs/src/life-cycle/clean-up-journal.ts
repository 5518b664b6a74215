// What a clean-up records in its job's journal. The transitions that start and stop a clean-up are in `cancel.ts`
// and `after-attempt.ts`.
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { mayHideStep } from '../model/records/journals/inferred-catches.js';
import type { AttemptEnd, JobState } from '../model/records/jobs/job.js';
import type { CleanUp, CleanUpState, Journal, JournalEntry, JournalError } from '../model/records/journals/journal.js';
import { EMPTY_JOURNAL, hasEntries, isOpenCall, isStoppingCall } from '../model/records/journals/journal.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal, resetTries } from './replace-journal.js';
import { emitJobEvent } from '../model/entry-context.js';
import { FULL_CLEAN_UPS_LEVEL, STOPPED_HANDLERS_LEVEL } from '../model/records/feature-levels.js';
import { newCleanUpClock } from './clean-up-clock.js';
import { noteResumedCaller } from './resumed-callers.js';

const MAX_FAILURE_CHARACTERS = 1_000;

const JOB_CANCELLED: JournalError = { type: 'JobCancelled', message: 'the job was cancelled', details: '' };

export function asCancelled(entry: JournalEntry, finishedAtMs: number): JournalEntry {
  return { ...entry, state: 'failed', finishedAtMs, error: JOB_CANCELLED, cancelled: true };
}

export function hasCancelledEntry(journal: Journal | undefined): boolean {
  return journal?.entries.some(({ cancelled }) => cancelled) === true;
}

/** Whether the handler may have run a step. A worker that stops an attempt for a clean-up records its running steps. */
export function mayHaveWorkToUndo({ journal, attempts }: JobEntry): boolean {
  if (hasEntries(journal) || journal?.restarts !== undefined) return true;
  return attempts.some(({ end }) => end === undefined || (end.outcome !== 'cancelled' && mayHideStep(end)));
}

export function needsCleanUp(job: JobEntry): boolean {
  const { cleanUpTimeoutMs, mode, task } = job.specWithoutPackedPayload;
  return cleanUpTimeoutMs !== undefined && task.kind === 'handler' && mode !== 'atMostOnce' && mayHaveWorkToUndo(job);
}

/** Describes the end of a job's last attempt, unless the handler could have caught it and undone its work itself. */
export function uncatchableFailure(end: AttemptEnd): JournalError | undefined {
  const { outcome, errorType, message } = end;
  if (outcome !== 'lost' && errorType !== 'DurableStepError' && !mayHideStep(end)) return undefined;
  const summary = outcome === 'timedOut' ? 'it timed out' : outcome === 'lost' ? 'it was lost' : '';
  const text = [summary, message].filter((part) => part !== '').join(': ');
  return { type: errorType ?? outcome, message: text.slice(0, MAX_FAILURE_CHARACTERS) || outcome, details: '' };
}

/** Gives the job its whole time for cleaning up, from now or from the end of its called jobs. */
export function openCleanUp(state: JobsState, entry: EntryContext, job: JobEntry, failure?: JournalError): void {
  const journal = job.journal ?? EMPTY_JOURNAL;
  const isFull = state.featureLevel >= FULL_CLEAN_UPS_LEVEL;
  // If a retry resumes a clean-up, the open calls are those of the clean-up itself.
  const cancelsCalls = journal.cleanUp === undefined && journal.entries.some(isOpenCall);
  const cleanUp: CleanUp = {
    state: 'running',
    deadlineMs: entry.timeMs + (job.terms.cleanUpTimeoutMs ?? 0),
    afterAttempt: job.lastAttemptNumber,
    ...(failure && { failure }),
    ...(isFull && cancelsCalls && { awaitsCalledJobs: true }),
    ...(isFull && { hasExtraRoom: true }),
    ...(state.featureLevel >= STOPPED_HANDLERS_LEVEL && newCleanUpClock(entry, job)),
    ...(journal.cleanUp?.overtook && { overtook: journal.cleanUp.overtook }),
  };
  resetTries(job);
  replaceJournal(state, job, { ...journal, cleanUp });
}

/** Makes a job without an active attempt wait for the called jobs that its clean-up awaits. Returns whether it waits. */
export function suspendOnStoppingCall(state: JobsState, entry: EntryContext, job: JobEntry): boolean {
  const { journal } = job;
  const call = journal?.cleanUp?.awaitsCalledJobs && journal.entries.find(isStoppingCall);
  if (call === undefined || job.activeAttempt !== undefined) return false;
  // A job that waits for a call holds its unique key, so it has to get that key first.
  if (state.jobs.unique.isBlocked(job)) return false;
  if (journal?.waitsFor === call.name) return true;
  state.jobs.suspend(job, call.name, 'call', 0);
  state.parents.childSuspended(job);
  noteResumedCaller(entry, job);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason: 'call', untilMs: 0 });
  return true;
}

/** Records how a running clean-up has ended. A clean-up that is already over keeps its outcome. */
export function closeCleanUp(state: JobsState, job: JobEntry, outcome: Exclude<CleanUpState, 'running'>): void {
  const { journal } = job;
  if (journal?.cleanUp?.state !== 'running') return;
  const {
    awaitsCalledJobs: _calls,
    heldSinceMs: _held,
    awaitsHandlersUntilMs: _handlers,
    ...cleanUp
  } = journal.cleanUp;
  const shown = outcome === 'finished' && cleanUp.overtook !== undefined ? 'overlapped' : outcome;
  replaceJournal(state, job, { ...journal, cleanUp: { ...cleanUp, state: shown } });
}

/**
 * Records an aborted clean-up for a job that has work to undo, but gets no attempt for it. Each of the two writes raises
 * the job's revision, so joining them would need a new feature level.
 */
export function skipCleanUp(state: JobsState, entry: EntryContext, job: JobEntry): void {
  openCleanUp(state, entry, job);
  closeCleanUp(state, job, 'aborted');
}

/** Marks the waiting entries as cancelled. The jobs that they have called are cancelled after the command. */
export function cancelWaitingEntries(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const { journal } = job;
  if (!journal?.entries.some((it) => it.state === 'waiting')) return;
  const entries = journal.entries.map((it) => (it.state === 'waiting' ? asCancelled(it, entry.timeMs) : it));
  replaceJournal(state, job, { ...journal, entries });
  (entry.abandonedCalls ??= []).push({ caller: job, journal });
}

/**
 * Ends the clean-up of a job that is about to finish as `wanted`, and returns the job's final state. If the handler has
 * succeeded without meeting the cancellation, all its work is done, and so the job succeeds. A job that has failed
 * stays failed, whatever happens during its clean-up.
 */
export function settleCleanUp(state: JobsState, job: JobEntry, wanted: JobState): JobState {
  const failure = job.journal?.cleanUp?.failure;
  if (wanted === 'succeeded' && failure === undefined && !hasCancelledEntry(job.journal)) {
    const { cleanUp: _, ...journal } = job.journal ?? EMPTY_JOURNAL;
    replaceJournal(state, job, journal);
    return wanted;
  }
  closeCleanUp(state, job, wanted === 'succeeded' ? 'finished' : 'failed');
  if (failure === undefined) return 'cancelled';
  job.cancelRequested = false;
  job.cancelReason = failure.message;
  return 'failed';
}
