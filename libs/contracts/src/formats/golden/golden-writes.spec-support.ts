import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const COMMANDS: readonly Command[] = [
  { type: 'fenceWrite' },
  { type: 'fenceWrite', key: { idempotencyKey: 'k', idempotencyKeyLifetimeMs: 3_600_000, queue: 'mail' } },
];

// Sample commands for the identities of writes. Tests compare their encoding with the bytes in testdata/commands.txt.
export const GOLDEN_WRITE_COMMANDS: readonly GoldenCommand[] = COMMANDS.map((command) =>
  golden(command, JSON.stringify(command)),
);
