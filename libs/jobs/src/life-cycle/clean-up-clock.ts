// A clean-up's time stands still while the clean-up waits for an attempt, for example in a paused queue.
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { CleanUp } from '../model/records/journals/journal.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal } from './replace-journal.js';
import { isCleaningUp } from '../model/records/jobs/phase.js';

// Changing either of these limits needs a new feature level.

/** How far all waits together may put off a clean-up's deadline. A queue may well stay paused over a long weekend. */
export const MAX_CLEAN_UP_DELAY_MS = 7 * 86_400_000;

/** The longest that any job waits for a stopped handler after its grace period. */
export const MAX_STOPPED_HANDLER_WAIT_MS = 300_000;

/** Returns the times of a new clean-up, whose clock stands still until its first attempt. */
export function newCleanUpClock({ timeMs }: EntryContext, { terms }: JobEntry): Partial<CleanUp> {
  const { cleanUpTimeoutMs = 0, killGraceMs } = terms;
  return {
    heldSinceMs: timeMs,
    latestDeadlineMs: timeMs + cleanUpTimeoutMs + MAX_CLEAN_UP_DELAY_MS,
    awaitsHandlersUntilMs: timeMs + killGraceMs + Math.min(cleanUpTimeoutMs, MAX_STOPPED_HANDLER_WAIT_MS),
  };
}

/** Call this when a job has become ready. */
export function stopCleanUpClock(state: JobsState, { timeMs }: EntryContext, job: JobEntry): void {
  const { journal } = job;
  if (!isCleaningUp(job) || journal?.cleanUp === undefined) return;
  const { heldSinceMs, latestDeadlineMs, deadlineMs } = journal.cleanUp;
  if (heldSinceMs !== undefined || latestDeadlineMs === undefined || deadlineMs <= timeMs) return;
  replaceJournal(state, job, { ...journal, cleanUp: { ...journal.cleanUp, heldSinceMs: timeMs } });
}

/** Call this when a job gets an attempt. */
export function startCleanUpClock(state: JobsState, { timeMs }: EntryContext, job: JobEntry): void {
  const { journal } = job;
  if (journal?.cleanUp === undefined) return;
  const { heldSinceMs, awaitsHandlersUntilMs: _, ...cleanUp } = journal.cleanUp;
  if (heldSinceMs === undefined) return;
  const deadlineMs = Math.min(cleanUp.deadlineMs + timeMs - heldSinceMs, cleanUp.latestDeadlineMs ?? Infinity);
  replaceJournal(state, job, { ...journal, cleanUp: { ...cleanUp, deadlineMs } });
}
