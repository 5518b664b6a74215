import { count, only } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

export const backlogSettings = record({ budgetBytes: count });
export type BacklogSettings = ValueOf<typeof backlogSettings>;

export const setBacklogBudgetCommand = record({ type: only('setBacklogBudget'), budgetBytes: count });
/** Sets how many bytes the unfinished jobs may take. It removes no job. Available since feature level 12. */
export type SetBacklogBudget = ValueOf<typeof setBacklogBudgetCommand>;

/** The cluster's unfinished jobs, measured against both of their limits. */
export interface BacklogUsage {
  readonly jobs: number;
  readonly maxJobs: number;
  readonly usedBytes: number;
  /** Undefined below feature level 12, where only the number of jobs is limited. */
  readonly budgetBytes: number | undefined;
}
