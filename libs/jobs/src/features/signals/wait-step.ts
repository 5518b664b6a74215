import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { noteSignalWanted } from '../../services/notifications/alerts.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { signalText } from '../../model/records/workflows/signal.js';
import type { Signal, WaitTask } from '../../model/records/workflows/signal.js';
import { recordOutcome } from '../../services/used-days/take-uses.js';
import { beginWaitStep, endWaitStep } from '../../life-cycle/wait-steps.js';

/** Starts the new job of a `wait` step. If the workflow has kept a signal for the step, the job ends at once. */
export function beginWait(
  state: JobsState,
  entry: EntryContext,
  workflow: ParentEntry,
  index: number,
  task: WaitTask,
): void {
  const job = workflow.parts.live.get(index) as JobEntry;
  const { signal } = workflow.parts.noteOf(index);
  if (signal !== undefined) return deliverSignal(state, entry, workflow, index, signal);
  beginWaitStep(state, entry, job, task);
  noteSignalWanted(state, workflow, job, task.prompt);
}

/** Ends the job of the `wait` step at `index` as the signal says. */
export function deliverSignal(
  state: JobsState,
  entry: EntryContext,
  { parts }: ParentEntry,
  index: number,
  signal: Signal,
): void {
  const job = parts.live.get(index) as JobEntry;
  job.signal = signal;
  const { awaited } = parts.noteOf(index);
  if (awaited !== undefined && !signal.rejected)
    recordOutcome(state, parts, index, { ...awaited, outcome: 'overridden' });
  // The data moves to the step's job. The workflow stores it as a result only if a later step may read it.
  parts.note(index, { signal: { ...signal, data: '' } });
  endWaitStep(state, entry, job, signal.rejected ? signalText(signal) : undefined);
}
