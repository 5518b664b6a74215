import { asCancelled, hasCancelledEntry } from '../../life-cycle/clean-up-journal.js';
import { replaceJournal } from '../../life-cycle/replace-journal.js';
import type { CancelledWrite, JournalWriteResult } from '../../model/commands/journal-commands.js';
import { refusedWrite, WRITE_ACCEPTED } from '../../model/commands/journal-commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { journalLimits } from '../../model/records/journals/journal-limits.js';
import { MAX_JOURNAL_ENTRIES } from '../../model/records/journals/journal-sizes.js';
import type { JournalEntry } from '../../model/records/journals/journal.js';
import { withEntry } from '../../model/records/journals/journal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isCleaningUp } from '../../model/records/jobs/phase.js';

/** Records that the job's cancellation has hit a step or wait. Such entries have their own limit, so they fit a full journal. */
export function recordCancellation(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  { name, entryKind }: Omit<CancelledWrite, 'kind'>,
  stored: JournalEntry | undefined,
): JournalWriteResult {
  const { journal } = job;
  if (journal?.cleanUp === undefined) return refusedWrite(`"${name}" can't be cancelled: the job is not cleaning up`);
  // The cancellation has ended every entry that was waiting, so an entry that waits now belongs to the clean-up.
  if (stored !== undefined) return WRITE_ACCEPTED;
  // A step of the clean-up that is stopped at the deadline must run again if a retry resumes the clean-up.
  if (!isCleaningUp(job) && hasCancelledEntry(journal)) return WRITE_ACCEPTED;
  if (journal.entries.filter(({ cancelled }) => cancelled).length >= journalLimits(journal, false).entries) {
    return refusedWrite(`a journal holds at most ${MAX_JOURNAL_ENTRIES} cancelled steps: run fewer steps at once`);
  }
  const started: JournalEntry = {
    name,
    kind: entryKind,
    state: 'waiting',
    attempt: job.lastAttemptNumber,
    startedAtMs: entry.timeMs,
    value: '',
  };
  replaceJournal(state, job, withEntry(journal, asCancelled(started, entry.timeMs)));
  return WRITE_ACCEPTED;
}
