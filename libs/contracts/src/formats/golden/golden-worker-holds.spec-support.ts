import type { SetWorkerHolds } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const SET_HOLDS: SetWorkerHolds = {
  type: 'setWorkerHolds',
  holds: [{ workerId: 'w1', jobId: 'j1', sinceMs: 5, occupants: 2, stallTimeoutMs: 60, stallsAtMs: 65, freeAtMs: 30 }],
};

// Sample commands for worker holds. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_WORKER_HOLD_COMMANDS: readonly GoldenCommand[] = [golden(SET_HOLDS, JSON.stringify(SET_HOLDS))];
