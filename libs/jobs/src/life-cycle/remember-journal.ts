import type { JobState } from '../model/records/jobs/job.js';
import { hasEntries, isEmptyJournal, withoutWaitsFor } from '../model/records/journals/journal.js';
import {
  journalBytesOfNote,
  keptJournalBytes,
  MAX_KEPT_JOURNAL_BYTES,
} from '../model/records/journals/kept-journals.js';
import { onlyMailbox } from '../model/records/journals/mailbox.js';
import { withoutBeginning } from '../model/records/jobs/rounds.js';
import type { MissingJournal, TasksRecord } from '../model/records/workflows/workflow.js';
import type { ChildrenEntry } from '../model/storage/children-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { Parents } from '../model/tables/jobs/parents.js';
import { scopeOfChildren } from './journal-scope.js';

/**
 * Keeps in a workflow or array the journal of its child job at `index`, which is finishing. Call it after
 * `rememberRun`. The note still has the scope with which the child job started.
 */
export function rememberJournal(
  parents: Parents,
  parts: ChildrenEntry,
  index: number,
  child: JobEntry,
  final: JobState,
): void {
  if (child.parts !== undefined) {
    if (child.specWithoutPackedPayload.task.kind === 'handler')
      rememberItems(parts, index, child.parts, scopeOfChildren(parents, child));
    return;
  }
  if (child.journal === undefined) return;
  const { scope: _, ...journal } = withoutBeginning(withoutWaitsFor(child.journal));
  const isWanted = final !== 'succeeded' && !isEmptyJournal(journal);
  const kept = isWanted ? journal : onlyMailbox(journal);
  const fits = kept !== undefined && parts.journalBytes + keptJournalBytes(kept) <= MAX_KEPT_JOURNAL_BYTES;
  if (fits) parts.note(index, { journal: kept });
  if (!isWanted) {
    if (hasEntries(journal)) noteMissingJournal(parts, index, 'dropped');
  } else if (!fits && (hasEntries(journal) || (journal.mailbox ?? journal.restarts) !== undefined)) {
    noteMissingJournal(parts, index, 'lost');
  }
}

/** Marks a child's journal as missing. An array may have millions of tasks, so it has one mark for all of them. */
function noteMissingJournal(parts: ChildrenEntry, index: number, missingJournal: MissingJournal): void {
  if (parts.steps.length > 0) parts.note(index, { missingJournal });
  else if (parts.missingJournal !== 'lost') parts.missingJournal = missingJournal;
}

function rememberItems(parts: ChildrenEntry, index: number, items: ChildrenEntry, journalScope: string): void {
  // If the step was cancelled before it had any items, its note is still up to date.
  if (items.states.size === 0) return;
  parts.note(index, { journalScope });
  const note = parts.noteOf(index);
  if (note.tasks !== undefined) {
    const exceedsBudget = parts.journalBytes > MAX_KEPT_JOURNAL_BYTES && journalBytesOfNote(note) > 0;
    if (exceedsBudget) parts.note(index, { tasks: withLostJournals(note.tasks) });
  } else if (items.journalBytes > 0 || items.missingJournal !== undefined) {
    // Without the items' states, a retry would also repeat the steps of the items that have succeeded.
    const hasWhollySucceeded = items.states.counts.succeeded + items.states.counts.skipped === items.states.size;
    parts.note(index, { missingJournal: hasWhollySucceeded ? 'dropped' : 'lost' });
  }
}

function withLostJournals(tasks: TasksRecord): TasksRecord {
  return { ...tasks, notes: tasks.notes.map(({ journal: _, ...note }) => note), missingJournal: 'lost' };
}
