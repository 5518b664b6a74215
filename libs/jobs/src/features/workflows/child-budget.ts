import type { EntryContext } from '../../state-machine/entry-context.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import { WorkBudget } from '../../state-machine/work-budget.js';

/** Returns the budget for creating and cancelling child jobs, which all workflows and arrays of a log entry share. */
export function childBudgetOf(state: JobsState, entry: EntryContext): WorkBudget {
  entry.childBudget ??= new WorkBudget(state);
  return entry.childBudget;
}
