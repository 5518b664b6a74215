import { added, count, only, text, word } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

const memoryLimit = record({ memberId: text, totalBytes: count, heapBytes: count });
/** How much the state may be charged on one voter: in all, and on the JavaScript heap. */
export type MemoryLimit = ValueOf<typeof memoryLimit>;

export const memoryKind = word('memory', 'heap');
/** Which of a voter's two limits is meant: that of its machine or container, or that of its JavaScript heap. */
export type MemoryKind = ValueOf<typeof memoryKind>;

export const backlogSettings = record({ budgetBytes: count, memoryLimits: added(list(memoryLimit)) });
export type BacklogSettings = ValueOf<typeof backlogSettings>;

export const setBacklogBudgetCommand = record({ type: only('setBacklogBudget'), budgetBytes: count });
/** Sets how many bytes the unfinished jobs may take. It removes no job. Available since feature level 12. */
export type SetBacklogBudget = ValueOf<typeof setBacklogBudgetCommand>;

export const setMemoryLimitsCommand = record({ type: only('setMemoryLimits'), limits: list(memoryLimit) });
/** Replaces the limits that follow from the voters' memory. It removes no job. Available since feature level 13. */
export type SetMemoryLimits = ValueOf<typeof setMemoryLimitsCommand>;

/** The memory that is reserved for the reports of attempts, on the voter with the least room. */
export interface AttemptReserve {
  readonly kind: MemoryKind;
  readonly memberId: string;
  readonly sizeBytes: number;
  /** How much more reports and running attempts may take. It is negative when the reserve is overdrawn. */
  readonly roomBytes: number;
}

/** The cluster's unfinished jobs, measured against both of their limits. */
export interface BacklogUsage {
  readonly jobs: number;
  readonly maxJobs: number;
  readonly usedBytes: number;
  /** The limit in force: the budget, or less if a voter has too little memory for it. Undefined if there is neither. */
  readonly budgetBytes: number | undefined;
  /** Set if `budgetBytes` follows from a voter's memory. */
  readonly limitedBy?: { readonly memberId: string; readonly kind: MemoryKind };
  /** Undefined while no voter's memory is known. */
  readonly reserve?: AttemptReserve | undefined;
}
