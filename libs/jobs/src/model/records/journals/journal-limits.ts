import { CALL_RESERVE_BYTES, MAX_CALLED_JOBS } from './call-limits.js';
import { journalBytes, MAX_JOURNAL_BYTES, MAX_JOURNAL_ENTRIES, utf8Length } from './journal-sizes.js';
import type { Journal, JournalEntry } from './journal.js';

/**
 * A clean-up multiplies the limits by this factor. Two would be too little to undo a full journal, because the cancelled
 * step needs an undo too. Changing the factor needs a new feature level.
 */
const CLEAN_UP_ROOM_FACTOR = 3;

const USUAL_LIMITS = { entries: MAX_JOURNAL_ENTRIES, bytes: MAX_JOURNAL_BYTES, calledJobs: MAX_CALLED_JOBS };

type JournalLimits = Readonly<typeof USUAL_LIMITS>;

const CLEAN_UP_LIMITS = {
  entries: CLEAN_UP_ROOM_FACTOR * MAX_JOURNAL_ENTRIES,
  bytes: CLEAN_UP_ROOM_FACTOR * MAX_JOURNAL_BYTES,
  calledJobs: CLEAN_UP_ROOM_FACTOR * MAX_CALLED_JOBS,
};

/**
 * Returns the limits of a journal, which grow by what its started calls take besides their outcomes. So a job can start
 * and select as many calls as `callAll` can make, whatever their names are. The number of called jobs bounds the growth.
 */
export function journalLimits(
  journal: Journal | undefined,
  hasExtraRoom = journal?.cleanUp?.hasExtraRoom === true,
): JournalLimits {
  const limits = hasExtraRoom ? CLEAN_UP_LIMITS : USUAL_LIMITS;
  if (!journal?.hasRoomForCalls) return limits;
  const starts = journal.entries.filter(({ kind }) => kind === 'start');
  const startBytes = starts.reduce((sum, start) => sum + roomForStart(start), 0);
  return { ...limits, entries: limits.entries + starts.length, bytes: limits.bytes + startBytes };
}

/**
 * A call's name is in its `start`, in the select that waits for it, and often in the name of the select that it wins.
 * That select also repeats the error of a failed call.
 */
function roomForStart({ name, state }: JournalEntry): number {
  const errors = state === 'succeeded' ? 0 : state === 'failed' ? 2 : 1;
  return errors * CALL_RESERVE_BYTES + 3 * utf8Length(name);
}

/** Returns the room that is left. It is negative if a signal or a cancellation has taken the journal beyond its limit. */
export function freeJournalBytes(journal: Journal | undefined): number {
  return journalLimits(journal).bytes - journalBytes(journal);
}
