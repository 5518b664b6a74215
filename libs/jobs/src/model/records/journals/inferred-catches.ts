// A retry must not reopen a failed wait after which the handler has gone on, or the job would take both branches. Workers
// with the feature `journalsV2` record that. For older workers, a failure counts as caught whenever it may have been.
import { JOURNALS_V2_LEVEL } from '../feature-levels.js';
import type { AttemptEnd, AttemptRecord } from '../jobs/job.js';
import type { Journal, JournalEntry } from './journal.js';

type Attempt = Pick<AttemptRecord, 'attempt' | 'assignedAtMs' | 'end'>;

/** The error types of attempts that were lost before their handler ran. */
const NOT_STARTED: readonly string[] = ['notStarted', 'undelivered'];
/** The error type with which a worker reports that a handler's process has died. */
const CRASHED = 'ProcessCrashed';

/** Whether an attempt has ended so abruptly that it may have started a step without recording it. */
export function mayHideStep({ outcome, errorType = '' }: AttemptEnd): boolean {
  if (outcome === 'lost') return !NOT_STARTED.includes(errorType);
  return outcome === 'timedOut' || outcome === 'cancelled' || errorType === CRASHED;
}

/**
 * Marks each failed wait as caught if a later entry exists, or if an attempt that may have got the failure may hide a
 * step. The steps that ran beside a raced wait may follow it anyway. Each attempt is checked once.
 * With `isLastExact`, the worker of the last attempt records catches itself.
 */
export function withInferredCatches(journal: Journal, attempts: readonly Attempt[], isLastExact = false): Journal {
  const { entries, checkedAttempt = 0 } = journal;
  if (!entries.some(isUncaughtWait)) return journal;
  const mayHaveGoneOn = ({ finishedAtMs = 0 }: JournalEntry) =>
    attempts.some(({ attempt, assignedAtMs, end }, index) => {
      const next = attempts[index + 1];
      if (attempt <= checkedAttempt || end === undefined || !mayHideStep(end)) return false;
      if (next === undefined) return !isLastExact;
      return assignedAtMs >= finishedAtMs || next.assignedAtMs > finishedAtMs;
    });
  return {
    ...journal,
    entries: entries.map((entry) => {
      const isFollowed = entry !== entries.at(-1) && !entry.raced;
      const isCaught = isUncaughtWait(entry) && (isFollowed || mayHaveGoneOn(entry));
      return isCaught ? { ...entry, caught: true } : entry;
    }),
    checkedAttempt: attempts.at(-1)?.attempt ?? checkedAttempt,
  };
}

/** Returns the journal from which a retry starts. The job may have finished before catches were recorded. */
export function journalForRetry(
  { journal, attempts }: { readonly journal?: Journal | undefined; readonly attempts: readonly Attempt[] },
  featureLevel: number,
): Journal | undefined {
  return journal === undefined || featureLevel < JOURNALS_V2_LEVEL ? journal : withInferredCatches(journal, attempts);
}

function isUncaughtWait({ kind, state, caught, cancelled }: JournalEntry): boolean {
  return kind !== 'step' && kind !== 'start' && state === 'failed' && !caught && !cancelled;
}
