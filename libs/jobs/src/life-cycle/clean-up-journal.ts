// What a clean-up records in its job's journal. The transitions that start and stop a clean-up are in `cancel.ts`.
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { mayHideStep } from '../model/records/inferred-catches.js';
import type { JobState } from '../model/records/job.js';
import type { CleanUp, CleanUpState, Journal, JournalEntry, JournalError } from '../model/records/journal.js';
import { EMPTY_JOURNAL, hasEntries } from '../model/records/journal.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal, resetTries } from './replace-journal.js';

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

/** Gives the job its whole time for cleaning up, from now. */
export function openCleanUp(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const cleanUp: CleanUp = {
    state: 'running',
    deadlineMs: entry.timeMs + (job.terms.cleanUpTimeoutMs ?? 0),
    afterAttempt: job.lastAttemptNumber,
  };
  resetTries(job);
  replaceJournal(state, job, { ...(job.journal ?? EMPTY_JOURNAL), cleanUp });
}

/** Records how a running clean-up has ended. A clean-up that is already over keeps its outcome. */
export function closeCleanUp(state: JobsState, job: JobEntry, outcome: Exclude<CleanUpState, 'running'>): void {
  const { journal } = job;
  if (journal?.cleanUp?.state !== 'running') return;
  replaceJournal(state, job, { ...journal, cleanUp: { ...journal.cleanUp, state: outcome } });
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
 * succeeded without meeting the cancellation, all its work is done, and so the job succeeds.
 */
export function settleCleanUp(state: JobsState, job: JobEntry, wanted: JobState): JobState {
  if (wanted === 'succeeded' && !hasCancelledEntry(job.journal)) {
    const { cleanUp: _, ...journal } = job.journal ?? EMPTY_JOURNAL;
    replaceJournal(state, job, journal);
    return wanted;
  }
  closeCleanUp(state, job, wanted === 'succeeded' ? 'finished' : 'failed');
  return 'cancelled';
}
