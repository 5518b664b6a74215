import { recordEntry } from '../../life-cycle/replace-journal.js';
import type { JournalWrite, JournalWriteResult, StepWrite } from '../../model/commands/journal-commands.js';
import { WRITE_ACCEPTED } from '../../model/commands/journal-commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JournalEntry } from '../../model/records/journals/journal.js';
import { findEntry } from '../../model/records/journals/journal.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';

/** Records how a step, or one of its tries, has ended. `stored` is the step's entry, unless that is interrupted. */
export function recordStep(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  attempt: AttemptEntry,
  written: StepWrite,
  stored: JournalEntry | undefined,
): JournalWriteResult {
  const { name, value, valueRef, error, isCaught, tries, retryInMs } = written;
  if (stored !== undefined && stored.state !== 'waiting') return WRITE_ACCEPTED;
  if (tries !== undefined && stored?.tries !== undefined && tries <= stored.tries) return WRITE_ACCEPTED;
  const step: JournalEntry = {
    name,
    kind: 'step',
    state: 'succeeded',
    attempt: attempt.attempt,
    startedAtMs: stored?.startedAtMs ?? startOf(entry, attempt, written),
    finishedAtMs: entry.timeMs,
    value,
    ...(tries !== undefined && { tries }),
  };
  if (error === undefined) return recordEntry(state, job, valueRef ? { ...step, valueRef } : step);
  if (tries !== undefined && retryInMs !== undefined) {
    const { finishedAtMs: _, ...tried } = step;
    return recordEntry(state, job, { ...tried, state: 'waiting', value: '', error, untilMs: entry.timeMs + retryInMs });
  }
  if (isCaught || tries !== undefined) return recordEntry(state, job, { ...step, state: 'failed', value: '', error });
  const isRepeated = findEntry(job.journal, name)?.attempt === attempt.attempt;
  // An interrupted step is only for display. If it doesn't fit, a refusal would fail a job that may be retried.
  if (!isRepeated) recordEntry(state, job, { ...step, state: 'interrupted', value: '', error });
  return WRITE_ACCEPTED;
}

/** Returns when a step or wait began by the cluster's clock, which may differ from the worker's. */
export function startOf({ timeMs }: EntryContext, attempt: AttemptEntry, written: JournalWrite['entry']): number {
  return written.kind === 'step' ? Math.max(attempt.assignedAtMs, timeMs - written.durationMs) : timeMs;
}
