// The job of a `wait` step goes from the state `waiting` straight to a final state. It is never ready, so the planner
// never sees it, and it counts against no limit of its queue.
import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { timeoutText } from '../model/records/jobs/timeout-text.js';
import type { AwaitedRun } from '../model/records/schedules/awaited-run.js';
import type { WaitTask } from '../model/records/workflows/signal.js';
import type { ChildPlace } from '../model/records/workflows/workflow.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { checkWait } from '../services/run-days/day-ranges.js';
import { extendsStepTimeout, timeoutReason } from '../services/run-days/wait-timeouts.js';
import { finishJob } from './finish-job.js';

/** Makes the new job of a `wait` step wait for its signal, or for the day in its `part.awaited`. */
export function beginWaitStep(state: JobsState, entry: EntryContext, step: JobEntry, task: WaitTask): void {
  const untilMs = task.timeoutMs === 0 ? 0 : entry.timeMs + task.timeoutMs;
  const reason = task.schedule === undefined ? 'signal' : 'scheduleRun';
  if (reason === 'signal') state.jobs.waitForSignal(step, untilMs);
  else state.jobs.waitForRun(step, untilMs);
  emitJobEvent(entry, step, { type: 'jobWaits', jobId: step.jobId, reason, untilMs });
}

/** Makes a step that waits for a range of days go on with the day that is now in its `part.awaited`. */
export function awaitNextDay(state: JobsState, step: JobEntry): void {
  state.jobs.waitForRun(step, step.waitsUntilMs);
}

/** Ends the job of a `wait` step. It succeeds, unless `failure` gives a reason to fail. */
export function endWaitStep(state: JobsState, entry: EntryContext, step: JobEntry, failure?: string): void {
  entry.transitions?.note(step, 'waitStepOver');
  if (failure !== undefined) step.cancelReason = failure;
  finishJob(state, entry, step, failure === undefined ? 'succeeded' : 'failed');
}

/** Handles the timeout of a `wait` step. A wait for a run may get its time again. */
export function fireWaitStepTimer(state: JobsState, entry: EntryContext, step: JobEntry): void {
  if (step.waitReason === 'signal') {
    const timeout = timeoutText(step.waitsUntilMs - step.submittedAtMs);
    return endWaitStep(state, entry, step, `timed out: no signal came within ${timeout}`);
  }
  const part = step.part as ChildPlace;
  const run = state.parents.of(part);
  const awaited = checkWait(state, part.awaited as AwaitedRun, run.firing?.scheduleId);
  const { timeoutMs } = step.spec.task as WaitTask;
  if (extendsStepTimeout(state, run, awaited)) state.jobs.waitForRun(step, entry.timeMs + timeoutMs);
  else endWaitStep(state, entry, step, timeoutReason(state, awaited, timeoutText(timeoutMs)));
}
