import type { Command } from '@synod/jobs';
import { PLAIN } from './golden-child-jobs.spec-support.js';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const staged = { stagingId: 's', jobCount: 1, specsHashA: -7, specsHashB: 9 };
const BODIES: readonly Command[] = [
  { type: 'stageJobs', stagingId: 's', specs: [PLAIN] },
  { type: 'submitJobs', specs: [PLAIN], idempotencyKey: 'k', staged },
];

// Sample commands for large submissions (feature level 9). Tests compare their encoding with the bytes recorded in
// testdata/commands.txt.
export const GOLDEN_STAGING_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
