import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const BODIES: readonly Command[] = [
  { type: 'stageBundle', archiveId: 'a1', offset: 3, data: 'aGk=', sha256: 'b2', sizeBytes: 5, budgetBytes: 1_000 },
  { type: 'commitBundle', archiveId: 'a1', sha256: 'b2', retentionMs: 60_000 },
];

// Sample commands for bundles. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_BUNDLE_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
