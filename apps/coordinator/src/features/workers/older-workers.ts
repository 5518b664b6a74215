import type { Journal, JournalEntry } from '@synod/jobs';

// A called job may store its result while its caller still has an attempt on a worker without the feature `values`. That
// worker would read an empty result. It is told that the call is not over instead, so it suspends the job, and the job
// then goes to a worker with the feature.

export function entryForOlderWorker(entry: JournalEntry): JournalEntry {
  if (!entry.children?.some(({ resultRef }) => resultRef !== undefined)) return entry;
  const children = entry.children.map(({ state: _state, error: _error, resultRef: _resultRef, ...child }) => ({
    ...child,
    result: '',
  }));
  if (entry.cancelled) return { ...entry, children };
  const { finishedAtMs: _finishedAtMs, error: _error, ...call } = entry;
  return { ...call, state: 'waiting', children };
}

export function journalForOlderWorker(journal: Journal): Journal {
  return { ...journal, entries: journal.entries.map(entryForOlderWorker) };
}
