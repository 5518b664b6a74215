import type { SetBacklogBudget, SetMemoryLimits } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const SET_BUDGET: SetBacklogBudget = { type: 'setBacklogBudget', budgetBytes: 2 ** 33 };
const SET_LIMITS: SetMemoryLimits = {
  type: 'setMemoryLimits',
  limits: [{ memberId: 'c2', totalBytes: 2 ** 28, heapBytes: 2 ** 29 }],
};

// Sample commands for the backlog. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_BACKLOG_COMMANDS: readonly GoldenCommand[] = [
  golden(SET_BUDGET, JSON.stringify(SET_BUDGET)),
  golden(SET_LIMITS, JSON.stringify(SET_LIMITS)),
];
