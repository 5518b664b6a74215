// Only the state machine can order a consumer's return against a message for it.
import { replaceJournal } from '../../../life-cycle/replace-journal.js';
import { restartAttempt } from '../../../life-cycle/restart.js';
import { closeActiveAttempt, endWait } from '../../../life-cycle/transitions.js';
import type { AttemptReport } from '../../../model/commands/commands.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { FINAL_RETURNS_LEVEL } from '../../../model/records/feature-levels.js';
import type { AttemptEnd } from '../../../model/records/jobs/job.js';
import { withEntry } from '../../../model/records/journals/journal.js';
import type { Journal, JournalEntry } from '../../../model/records/journals/journal.js';
import { hasMessageFor } from '../../../model/records/journals/mailbox.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { predatesFinalReturns } from './pass-messages-on.js';
import { hasUniqueKey } from '../../../model/tables/jobs/unique-keys.js';

/** Whether the job has a unique key and unread messages, and is not being cancelled. */
export function isConsumerWithUnread({ journal, terms, cancelRequested }: JobEntry): boolean {
  return journal?.mailbox !== undefined && hasUniqueKey(terms) && !cancelRequested && journal.cleanUp === undefined;
}

/**
 * Gives a consumer whose handler has returned another attempt, if a message that it has missed calls for one. Returns
 * false, and changes nothing, if the return is final.
 */
export function resumeForMissedMessage(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  report: AttemptReport,
): boolean {
  const journal = job.journal as Journal;
  const receive = journal.entries.findLast(({ kind }) => kind === 'receive');
  if (receive === undefined || !hasMessageFor(journal, receive)) return false;
  if (state.featureLevel >= FINAL_RETURNS_LEVEL && receive === journal.entries.at(-1) && hasFoundNothing(receive)) {
    receiveAgain(state, entry, job, receive, end, report);
    return true;
  }
  if (!predatesFinalReturns(state, job)) return false;
  restartAttempt(state, entry, job, end, report);
  return true;
}

function hasFoundNothing({ state, messages }: JournalEntry): boolean {
  return state === 'succeeded' && messages === undefined;
}

/** Reopens the `receive`, so that it takes the message in the next attempt. No step has depended on its empty result. */
function receiveAgain(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  { finishedAtMs: _finishedAtMs, ...receive }: JournalEntry,
  { resultRef: _resultRef, ...end }: AttemptEnd,
  { finishedAtMs = entry.timeMs }: AttemptReport,
): void {
  const message = `continues at "${receive.name}", because a message came while the handler was returning`;
  closeActiveAttempt(state, entry, job, { ...end, outcome: 'snoozed', message, result: '' }, finishedAtMs);
  job.snoozedAttempts += 1;
  replaceJournal(state, job, withEntry(job.journal, { ...receive, state: 'waiting' }));
  endWait(state, entry, job);
}
