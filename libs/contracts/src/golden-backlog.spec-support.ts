import type { SetBacklogBudget } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const SET_BUDGET: SetBacklogBudget = { type: 'setBacklogBudget', budgetBytes: 2 ** 33 };

// Sample commands for the backlog. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_BACKLOG_COMMANDS: readonly GoldenCommand[] = [golden(SET_BUDGET, JSON.stringify(SET_BUDGET))];
