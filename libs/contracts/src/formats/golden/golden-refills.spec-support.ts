import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const REFILL: Command = {
  type: 'reportAttempts',
  workerId: 'w1',
  incarnation: 2,
  reports: [],
  refill: { assignments: [{ jobId: 'j2', jobRevision: 1, workerId: 'w1', workerIncarnation: 2 }], rivalsHash: -7 },
};

// A sample command with a refill. Tests compare its encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_REFILL_COMMANDS: readonly GoldenCommand[] = [golden(REFILL, JSON.stringify(REFILL))];
