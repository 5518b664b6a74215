import { budgetFor } from '../model/entry-budget.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { hasChildren } from '../model/tables/jobs/parents.js';
import type { ParentEntry } from '../model/tables/jobs/parents.js';
import { isBackfilled } from '../services/run-days/wait-timeouts.js';
import { endWaitOrDelay } from './end-wait.js';
import { nextInTurn, restartStartTimeout } from './turns.js';

/**
 * Starts the waiting runs of a schedule whose turn has come. The first always starts. Further runs of a backfill start
 * only within the log entry's budget, and the others follow when the next run finishes.
 */
export function beginNextRuns(state: JobsState, entry: EntryContext, scheduleId: string): void {
  if (entry.isReplacingRuns) return;
  let next = nextInTurn(state, scheduleId);
  while (next !== undefined) {
    beginTurn(state, entry, next);
    next = nextInTurn(state, scheduleId);
    if (next === undefined) return;
    const budget = budgetFor(state, entry, 'turns');
    if (budget.isSpent) return;
    budget.spendOn(next);
  }
}

/** Gives its turn back to a run that had given it up. The timeout of a backfilled run counts from this turn. */
export function resumeRun(state: JobsState, entry: EntryContext, run: ParentEntry): void {
  const { parts, spec } = run;
  parts.turn = 'regained';
  const hasOwnDeadline = parts.deadlineMs > 0 && parts.stoppedAtMs === 0;
  if (hasOwnDeadline && isBackfilled(run)) parts.deadlineMs = entry.timeMs + spec.startToCloseTimeoutMs;
  state.jobs.touch(run);
  state.parents.changed.add(run);
}

function beginTurn(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.state === 'running' && hasChildren(job)) return resumeRun(state, entry, job);
  restartStartTimeout(job, entry.timeMs);
  endWaitOrDelay(state, entry, job);
}
