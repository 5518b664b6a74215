import { hasStoredMessages } from '@synod/jobs';
import type { Journal, JournalEntry } from '@synod/jobs';

// A wait may end with a stored result or message while its job has an attempt on a worker that would read it as empty.
// That worker is told that the wait is not over instead, so it suspends the job, and the job then goes to a newer worker.

/** Returns an entry for a worker without the feature `storedMessages`. `readsValues` says whether it has `values`. */
export function entryForOlderWorker(entry: JournalEntry, readsValues: boolean): JournalEntry {
  if (hasStoredMessages(entry)) {
    const { finishedAtMs: _finishedAtMs, messages: _messages, ...receive } = entry;
    return { ...receive, state: 'waiting' };
  }
  return readsValues ? entry : withoutStoredResults(entry);
}

function withoutStoredResults(entry: JournalEntry): JournalEntry {
  if (!entry.children?.some(({ resultRef }) => resultRef !== undefined)) return entry;
  const children = entry.children.map(({ state: _state, error: _error, resultRef: _resultRef, ...child }) => ({
    ...child,
    result: '',
  }));
  if (entry.cancelled) return { ...entry, children };
  const { finishedAtMs: _finishedAtMs, error: _error, ...call } = entry;
  return { ...call, state: 'waiting', children };
}

export function journalForOlderWorker(journal: Journal, readsValues: boolean): Journal {
  return { ...journal, entries: journal.entries.map((entry) => entryForOlderWorker(entry, readsValues)) };
}
