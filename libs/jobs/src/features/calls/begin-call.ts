import { refusedWrite } from '../../model/commands/journal-commands.js';
import type { CallWrite, JournalWriteResult } from '../../model/commands/journal-commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JournalEntry } from '../../model/records/journal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';

/**
 * Starts a handler's call of other jobs. The caller has checked the write's fencing token. `stored` is the call of the
 * same kind that an earlier write has created under the same name.
 */
export function beginCall(
  _state: JobsState,
  _entry: EntryContext,
  _job: JobEntry,
  { name }: CallWrite,
  _stored: JournalEntry | undefined,
): JournalWriteResult {
  return refusedWrite(`this cluster can't create the jobs of the call "${name}"`);
}
