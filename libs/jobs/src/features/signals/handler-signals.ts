import { recordEntry } from '../../life-cycle/replace-journal.js';
import { WRITE_ACCEPTED } from '../../model/commands/journal-commands.js';
import type { JournalWriteResult, SignalWrite } from '../../model/commands/journal-commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JournalEntry } from '../../model/records/journal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';

/**
 * Starts a handler's wait for a signal. The caller has checked the write's fencing token. `stored` is the wait that an
 * earlier write has created under the same name.
 */
export function beginSignalWait(
  state: JobsState,
  { timeMs }: EntryContext,
  job: JobEntry,
  { name, timeoutMs, prompt }: SignalWrite,
  stored: JournalEntry | undefined,
): JournalWriteResult {
  if (stored !== undefined) return WRITE_ACCEPTED;
  return recordEntry(state, job, {
    name,
    kind: 'signal',
    state: 'waiting',
    attempt: job.lastAttemptNumber,
    startedAtMs: timeMs,
    value: '',
    ...(timeoutMs === 0 ? {} : { untilMs: timeMs + timeoutMs }),
    ...(prompt === '' ? {} : { prompt }),
  });
}
