import { MAX_CALLED_JOBS } from './call-limits.js';
import { journalBytes, MAX_JOURNAL_BYTES, MAX_JOURNAL_ENTRIES } from './journal-sizes.js';
import type { Journal } from './journal.js';

/**
 * A clean-up multiplies the limits by this factor. Two would be too little to undo a full journal, because the cancelled
 * step needs an undo too. Changing the factor needs a new feature level.
 */
const CLEAN_UP_ROOM_FACTOR = 3;

const USUAL_LIMITS = { entries: MAX_JOURNAL_ENTRIES, bytes: MAX_JOURNAL_BYTES, calledJobs: MAX_CALLED_JOBS };

export const CLEAN_UP_LIMITS = {
  entries: CLEAN_UP_ROOM_FACTOR * MAX_JOURNAL_ENTRIES,
  bytes: CLEAN_UP_ROOM_FACTOR * MAX_JOURNAL_BYTES,
  calledJobs: CLEAN_UP_ROOM_FACTOR * MAX_CALLED_JOBS,
};

export function journalLimits(journal: Journal | undefined): Readonly<typeof USUAL_LIMITS> {
  return journal?.cleanUp?.hasExtraRoom ? CLEAN_UP_LIMITS : USUAL_LIMITS;
}

/** Returns the room that is left. It is negative if a signal or a cancellation has taken the journal beyond its limit. */
export function freeJournalBytes(journal: Journal | undefined): number {
  return journalLimits(journal).bytes - journalBytes(journal);
}
