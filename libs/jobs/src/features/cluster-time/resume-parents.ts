// A workflow or array that postpones work sets a timer for a moment later. After a reset, that moment may be a year away.
import { budgetFor } from '../../model/entry-budget.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { NO_JOBS } from '../../model/records/jobs/sweep.js';
import { isOlder } from '../../model/storage/ordered-jobs.js';
import { saveProgress } from '../../services/sweeps/progress.js';
import { RETRY_INTERVAL_MS } from '../workflows/create-children.js';

/** Advances the parents whose postponed work waits for the abandoned time. A sweep takes those beyond the budget. */
export function resumeParents(state: JobsState, entry: EntryContext): void {
  const budget = budgetFor(state, entry, 'sweeps');
  const latestMs = entry.timeMs + RETRY_INTERVAL_MS;
  const stranded = [...state.parents.running.values()].filter(({ parts }) => parts.resumeAtMs > latestMs);
  stranded.sort((left, right) => (isOlder(left, right) ? -1 : 1));
  let resumed = 0;
  for (const parent of stranded) {
    if (budget.isSpent) break;
    budget.spendOn(parent);
    state.parents.changed.add(parent);
    resumed += 1;
  }
  saveProgress(state, { action: 'resumeParents', name: '' }, resumed < stranded.length ? NO_JOBS : undefined);
}
