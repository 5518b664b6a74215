import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const COMMANDS: readonly Command[] = [
  {
    type: 'deleteJob',
    jobId: 'j1',
    revision: 3,
    queues: ['mail'],
    childCount: 2,
    ancestorIds: ['j0'],
    related: [{ jobId: 'j2', childCount: 5 }],
    scheduleId: 'nightly',
  },
  { type: 'confirmPurge', memberId: 'c2', throughOrder: 7 },
  { type: 'forgetDeletions', throughOrder: 7 },
];

// Sample commands for deletions. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_DELETION_COMMANDS: readonly GoldenCommand[] = COMMANDS.map((command) =>
  golden(command, JSON.stringify(command)),
);
