import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { WorkBudget } from '../../model/tables/backlog/work-budget.js';

/** Returns the budget for creating and cancelling child jobs, which all workflows and arrays of a log entry share. */
export function childBudgetOf(state: JobsState, entry: EntryContext): WorkBudget {
  entry.childBudget ??= new WorkBudget(state);
  return entry.childBudget;
}
