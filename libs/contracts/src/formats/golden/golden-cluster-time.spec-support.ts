import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const COMMANDS: readonly Command[] = [
  { type: 'resetTime' },
  {
    type: 'reviewIncidents',
    late: [],
    membersAway: [],
    membersBack: [],
    membersRemoved: [],
    clock: { warnings: ['ahead'] },
  },
];

// Sample commands for cluster time. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_CLUSTER_TIME_COMMANDS: readonly GoldenCommand[] = COMMANDS.map((command) =>
  golden(command, JSON.stringify(command)),
);
