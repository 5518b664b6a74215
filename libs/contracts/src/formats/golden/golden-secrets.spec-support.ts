import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const encrypted = { keyFingerprint: '0a1b2c3d', ciphertext: 'c2VhbGVk' };

const BODIES: readonly Command[] = [
  { type: 'setSecret', name: 'db', encrypted, queues: ['etl'] },
  { type: 'rekeySecret', name: 'db', ifRevision: 7, encrypted },
  { type: 'deleteSecret', name: 'db' },
];

// Sample commands for named secrets. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_SECRET_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
