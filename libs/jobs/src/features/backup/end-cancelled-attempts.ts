import { compareText } from '../../collections/compare.js';
import { cancelUnfinished } from '../../life-cycle/cancel.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { budgetFor } from '../../model/entry-budget.js';
import { loseAttempt, lostEnd } from '../../life-cycle/lose-attempt.js';
import { isStopping } from '../../model/records/jobs/phase.js';

const MESSAGE = 'its report was not awaited, because the cluster was recovered';

/**
 * Finishes the cancelled jobs that still have an attempt, without waiting for their workers' reports. Such a report may
 * be what stopped the cluster, and it is stale afterwards. Returns false if some jobs are left for a later command.
 */
export function endCancelledAttempts(state: JobsState, entry: EntryContext): boolean {
  const budget = budgetFor(state, entry, 'sweeps');
  const workers = [...state.workers.values()].sort((left, right) => compareText(left.workerId, right.workerId));
  for (const job of workers.flatMap((worker) => [...worker.activeJobs])) {
    if (!isStopping(job) && !state.parents.willCancel(job)) continue;
    if (budget.isSpent) return false;
    entry.subject = job;
    budget.spend(job, () => {
      if (!isStopping(job)) cancelUnfinished(state, entry, job, 'its workflow or array was stopped', false);
      loseAttempt(state, entry, job, { end: lostEnd(MESSAGE) });
    });
  }
  return true;
}
