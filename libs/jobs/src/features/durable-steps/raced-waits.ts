// A replay hands out outcomes in the order of the journal. A wait that begins beside steps is recorded before them, so
// it moves behind each entry that the handler gets first.
import { finishWaitIfDue } from '../../life-cycle/journal-waits.js';
import { replaceJournal } from '../../life-cycle/replace-journal.js';
import { refusedWrite, WRITE_ACCEPTED } from '../../model/commands/journal-commands.js';
import type { JournalWrite, JournalWriteResult } from '../../model/commands/journal-commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import {
  keptSignalBytes,
  MAX_KEPT_SIGNAL_BYTES,
  MAX_KEPT_SIGNALS,
} from '../../model/records/journals/journal-signals.js';
import { findEntry } from '../../model/records/journals/journal.js';
import type { Journal, JournalEntry } from '../../model/records/journals/journal.js';
import { withMessagesOf } from '../../model/records/journals/mailbox.js';
import type { JobEntry } from '../../model/storage/job-entry.js';

/**
 * Keeps the open wait last in the journal. Call this after a write, with the journal from `before` it.
 *
 * A worker that stops, or that records a crash, names no open wait. Its step has then won unless the wait is over.
 */
export function keepOpenWaitLast(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  { openWait, entry: written }: JournalWrite,
  before: Journal | undefined,
): void {
  // The handler may have got the wait's outcome since a repeated write was first applied.
  if (job.journal?.entries === before?.entries && written.name !== openWait) return;
  if (openWait !== undefined) return moveToEnd(state, job, openWait);
  const last = before?.entries.at(-1);
  if (written.kind !== 'step' || !last?.raced || last.state !== 'waiting') return;
  finishWaitIfDue(state, entry, job, findEntry(job.journal, last.name) as JournalEntry);
  if (findEntry(job.journal, last.name)?.state === 'waiting') moveToEnd(state, job, last.name);
}

function moveToEnd(state: JobsState, job: JobEntry, name: string): void {
  const { journal } = job;
  const wait = findEntry(journal, name);
  if (journal === undefined || wait === undefined || wait.kind === 'step' || wait.kind === 'start') return;
  if (wait.raced && wait === journal.entries.at(-1)) return;
  const others = journal.entries.filter((other) => other !== wait);
  replaceJournal(state, job, { ...journal, entries: [...others, { ...wait, raced: true }] });
}

/** Removes a raced wait that has got a signal or messages, and leaves those for a later wait. */
export function withdrawWait(state: JobsState, job: JobEntry, wait: JournalEntry | undefined): JournalWriteResult {
  const { journal } = job;
  if (journal === undefined || !wait?.raced || (wait.signal ?? wait.messages) === undefined) return WRITE_ACCEPTED;
  const keptSignals = [...journal.keptSignals];
  // A select only reads its signal, which is still kept.
  if (wait.kind === 'signal' && wait.signal !== undefined) {
    keptSignals.push({ name: wait.name, signal: { ...wait.signal, data: wait.value } });
  }
  if (keptSignals.length > MAX_KEPT_SIGNALS || keptSignalBytes(keptSignals) > MAX_KEPT_SIGNAL_BYTES) {
    return refusedWrite(
      `the job has no room to keep the signal "${wait.name}" for its next round: send fewer early signals`,
    );
  }
  const entries = journal.entries.filter((other) => other !== wait);
  replaceJournal(state, job, withMessagesOf({ ...journal, entries, keptSignals }, [wait]));
  return WRITE_ACCEPTED;
}
