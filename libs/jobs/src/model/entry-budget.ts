// From feature level 14, a log entry does no more work than its budget allows, apart from the jobs that its commands
// name (ADR 0086). Each kind of work has an equal share of the budget, so that none can starve another.
import type { EntryContext, WorkKind } from './entry-context.js';
import type { JobsState } from './jobs-state.js';
import { ENTRY_BUDGET_LEVEL, SIZE_BOUNDS_LEVEL } from './records/feature-levels.js';
import { ByteBudget, MeteredBudget, UNLIMITED } from './tables/backlog/work-budget.js';
import type { WorkBudget } from './tables/backlog/work-budget.js';

/** What had a budget at feature level 13: the whole log entry, each loop by itself, or nothing. */
const SCOPE_AT_LEVEL_13: Readonly<Record<WorkKind, 'entry' | 'loop' | 'none'>> = {
  timers: 'loop',
  retention: 'loop',
  sweeps: 'loop',
  parents: 'none',
  children: 'entry',
  changes: 'none',
  calls: 'entry',
  turns: 'entry',
  workers: 'none',
};

/** The number of shares in the budget of a log entry. Each has `maxJobsPerSlice` jobs and `maxBytesPerSlice` bytes. */
export const BUDGET_SHARES = Object.keys(SCOPE_AT_LEVEL_13).length;

/** Returns the share of the log entry's budget for one kind of work. Ask once for each loop. */
export function budgetFor(state: JobsState, entry: EntryContext, kind: WorkKind): WorkBudget {
  const { featureLevel, options, jobs } = state;
  const budgets = (entry.budgets ??= {});
  if (featureLevel >= ENTRY_BUDGET_LEVEL) {
    return (budgets[kind] ??= new MeteredBudget(jobs.store.meter, options.maxJobsPerSlice, options.maxBytesPerSlice));
  }
  const scope = SCOPE_AT_LEVEL_13[kind];
  if (scope === 'none') return UNLIMITED;
  const maxBytes = featureLevel >= SIZE_BOUNDS_LEVEL ? options.maxBytesPerSlice : Infinity;
  return scope === 'loop' ? new ByteBudget(maxBytes) : (budgets[kind] ??= new ByteBudget(maxBytes));
}

/** Like {@link budgetFor}, for a loop that had no budget below feature level 14 although others of its kind had one. */
export function budgetFromLevel14(state: JobsState, entry: EntryContext, kind: WorkKind): WorkBudget {
  return state.featureLevel >= ENTRY_BUDGET_LEVEL ? budgetFor(state, entry, kind) : UNLIMITED;
}
