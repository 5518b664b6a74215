import type { CallWork, EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { WorkBudget } from '../../model/tables/backlog/work-budget.js';

/** Returns the bounds on creating and cancelling called jobs, which all calls of a log entry share. */
export function callWorkOf(state: JobsState, entry: EntryContext): CallWork {
  entry.callWork ??= {
    createdJobs: 0,
    creationBudget: new WorkBudget(state),
    visitedJobs: 0,
    visitBudget: new WorkBudget(state),
  };
  return entry.callWork;
}
