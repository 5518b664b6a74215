import { replaceJournal } from '../../life-cycle/replace-journal.js';
import { refusedWrite, WRITE_ACCEPTED } from '../../model/commands/journal-commands.js';
import type { JournalWriteResult, PatchWrite } from '../../model/commands/journal-commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import { PENDING_PATCHES_LEVEL } from '../../model/records/feature-levels.js';
import { EMPTY_JOURNAL, findEntry, withoutPendingPatches } from '../../model/records/journals/journal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';

/** This limit decides what a command does, so changing it needs a new feature level. */
export const MAX_PATCHES = 100;

/** Stores the answer that `patched` has given, so that every replay gets the same one. The first answer counts. */
export function recordPatch(state: JobsState, job: JobEntry, { name, isPatched }: PatchWrite): JournalWriteResult {
  const { journal = EMPTY_JOURNAL } = job;
  const { patches = [] } = journal;
  if (patches.some((patch) => patch.name === name)) return WRITE_ACCEPTED;
  if (patches.length >= MAX_PATCHES) {
    return refusedWrite(
      `patched("${name}") would give the job more than ${MAX_PATCHES} patches: use one fixed name for each change of the code`,
    );
  }
  const isPending = isPatched && state.featureLevel >= PENDING_PATCHES_LEVEL;
  const patch = { name, isPatched, ...(isPending && { isPending }) };
  replaceJournal(state, job, { ...journal, patches: [...patches, patch] });
  return WRITE_ACCEPTED;
}

/** Call this after the first write for the entry `name`. Once that entry is recorded, it shows which path the job is on. */
export function settlePatches(state: JobsState, job: JobEntry, name: string): void {
  const { journal } = job;
  if (journal?.patches === undefined) return;
  const recorded = findEntry(journal, name);
  if (recorded === undefined || recorded.state === 'interrupted') return;
  const settled = withoutPendingPatches(journal);
  if (settled !== journal) replaceJournal(state, job, settled);
}
