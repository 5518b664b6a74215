import { cancelUnfinished } from '../../life-cycle/cancel.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { createSteps } from './create-children.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { budgetFromLevel14 } from '../../model/entry-budget.js';
import { isCancelledOrCleaningUp } from '../../model/records/jobs/phase.js';

/**
 * How long a stopped workflow waits for a clean-up step that has no timeout of its own, or that no worker takes. The
 * time counts from when the workflow was stopped, or from the step's turn if that came later. All replicas must use the
 * same value, so changing it needs a new feature level.
 */
export const CLEAN_UP_LIMIT_MS = 3_600_000;

/**
 * Runs the clean-up steps (those with `always`) of a workflow that was cancelled or timed out. They start in their usual
 * order, so each waits until the steps that it depends on have stopped.
 */
export function runCleanUp(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts } = parent;
  const limitOf = (job: JobEntry): number =>
    Math.max(parts.stoppedAtMs, job.submittedAtMs + job.postponedMs) + CLEAN_UP_LIMIT_MS;
  const budget = budgetFromLevel14(state, entry, 'children');
  // An overdue step that exceeds the budget makes the workflow's deadline due again.
  for (const job of limitedSteps(parent)) {
    if (limitOf(job) > entry.timeMs || budget.isSpent) continue;
    budget.spend(job, () => cancelUnfinished(state, entry, job, overdueReason(job), false));
  }
  createSteps(state, entry, parent);
  const limits = limitedSteps(parent).map(limitOf);
  parts.deadlineMs = limits.length === 0 ? 0 : Math.min(...limits);
}

/** Returns the unfinished steps that no timeout of their own would end, in the order of the workflow. */
function limitedSteps({ parts }: ParentEntry): readonly JobEntry[] {
  return [...parts.live]
    .sort(([left], [right]) => left - right)
    .map(([, job]) => job)
    .filter((job) => !isCancelledOrCleaningUp(job) && !hasOwnTimeout(job));
}

/** Whether a timeout of the step's own is counting down. */
function hasOwnTimeout(job: JobEntry): boolean {
  if (job.spec.task.kind === 'wait') return job.waitsUntilMs > 0;
  // The timeout of a handler applies to each attempt, so it doesn't limit a wait between two attempts.
  if (job.journal?.waitsFor !== undefined && job.waitsUntilMs === 0) return false;
  return job.terms.startToCloseTimeoutMs > 0 && wasAssigned(job);
}

/** Whether a worker has taken the step, or one of its items. */
function wasAssigned({ attempts, parts }: JobEntry): boolean {
  if (parts === undefined) return attempts.length > 0;
  return parts.states.counts.waiting + parts.states.counts.ready < parts.states.size;
}

function overdueReason(job: JobEntry): string {
  if (job.waitReason === 'signal' && job.journal !== undefined)
    return 'no signal came for an hour: give both the step and its waitForSignal a timeout if it needs longer';
  if (job.waitReason === 'signal') return 'no signal came for an hour: give the wait a timeout if it needs longer';
  if (job.waitReason === 'scheduleRun')
    return 'it waited for a run for an hour: give the wait a timeout if it needs longer';
  return wasAssigned(job)
    ? 'the clean-up ran for an hour: give the step a timeout if it needs longer'
    : 'no worker took the clean-up for an hour';
}
