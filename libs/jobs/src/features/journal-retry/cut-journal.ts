import type { RetryJob } from '../../model/commands/commands.js';
import { EMPTY_JOURNAL, isOpenCall } from '../../model/records/journal.js';
import type { Journal, JournalEntry } from '../../model/records/journal.js';

/** The fields of a retry command that say how much of a journal to remove. */
export type JournalCut = Pick<RetryJob, 'fromEntry' | 'fresh'>;

export function cutsJournal({ fromEntry, fresh }: JournalCut): boolean {
  return fromEntry !== undefined || fresh === true;
}

/** Whether the steps that run after the retry get the same keys as before. */
export function keepsScope(hadSucceeded: boolean, cut: JournalCut): boolean {
  return !hadSucceeded && !cutsJournal(cut);
}

/**
 * Returns the entries and signals with which a finished job runs again. The result has no scope, and its calls still
 * have the outcomes of their called jobs.
 */
export function cutJournal(journal: Journal | undefined, hadSucceeded: boolean, cut: JournalCut): Journal {
  const { fromEntry, fresh } = cut;
  // The signals' idempotency keys are always kept, so that a resent signal doesn't end a wait of the new run.
  const empty =
    journal?.signalKeys === undefined ? EMPTY_JOURNAL : { ...EMPTY_JOURNAL, signalKeys: journal.signalKeys };
  if (journal === undefined || fresh || (hadSucceeded && fromEntry === undefined)) return empty;
  const { entries, keptSignals } = journal;
  const end = entries.findIndex(({ name }) => name === fromEntry);
  // A failed wait before the cut stays failed, because the handler has gone on after it.
  const kept = end < 0 ? withLastWaitReopened(entries) : entries.slice(0, end);
  // Without its entry, a signal is awaited again with a new timeout.
  return { ...empty, entries: kept.filter(({ kind, state }) => kind !== 'signal' || state !== 'waiting'), keptSignals };
}

/** Reopens the last entry if it is a failed wait. Replaying that failure would only fail the job again. */
function withLastWaitReopened(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const last = entries.at(-1);
  if (last === undefined || last.kind === 'step' || last.state !== 'failed') return entries;
  const { error: _error, finishedAtMs: _finishedAtMs, ...wait } = last;
  return [...entries.slice(0, -1), { ...wait, state: 'waiting' }];
}

/** Sorts the names of a journal's entries by whether their outcomes still hold in the journal `after` the cut. */
export function compareJournals(before: Journal | undefined, after: Journal): { kept: string[]; removed: string[] } {
  const kept = after.entries.filter((entry) => entry.state !== 'interrupted' && !isOpenCall(entry));
  const keptNames = new Set(kept.map(({ name }) => name));
  const names = before?.entries.map(({ name }) => name) ?? [];
  return { kept: [...keptNames], removed: names.filter((name) => !keptNames.has(name)) };
}
