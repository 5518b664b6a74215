import { replaceJournal } from '../../../life-cycle/replace-journal.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { OPEN_CALLS_LEVEL } from '../../../model/records/feature-levels.js';
import { EMPTY_JOURNAL } from '../../../model/records/journals/journal.js';
import type { JournalEntry } from '../../../model/records/journals/journal.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';

/**
 * Call this before the start or select `name` is recorded. It gives the journal the room that `journalLimits` describes,
 * and removes the lists of calls from the selects that something else has won. A handler that selects in a loop with a
 * timeout would otherwise fill its journal with those lists.
 */
export function makeRoomForCalls(state: JobsState, job: JobEntry, name: string): void {
  if (state.featureLevel < OPEN_CALLS_LEVEL) return;
  const journal = job.journal ?? EMPTY_JOURNAL;
  if (journal.entries.some((entry) => entry.name === name && entry.state !== 'interrupted')) return;
  if (journal.hasRoomForCalls && !journal.entries.some(listsLosingCalls)) return;
  const entries = journal.entries.map((entry) => (listsLosingCalls(entry) ? withoutCalls(entry) : entry));
  replaceJournal(state, job, { ...journal, entries, hasRoomForCalls: true });
}

function listsLosingCalls({ calls, winner }: JournalEntry): boolean {
  return calls !== undefined && winner !== undefined && winner.kind !== 'call';
}

function withoutCalls({ calls: _, ...select }: JournalEntry): JournalEntry {
  return select;
}
