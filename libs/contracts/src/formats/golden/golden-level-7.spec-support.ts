import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const BODIES: readonly Command[] = [
  { type: 'setAccess', mode: 'tokens', unlessSet: false },
  {
    type: 'createToken',
    token: { tokenId: 'a1', name: 'n', hash: 'h', role: 'reader', queues: ['q'], expiresAtMs: 9 },
  },
  { type: 'revokeToken', tokenId: 'a1' },
  { type: 'noteRequest', request: 'removal', target: 'c2' },
];

// Sample commands that are available since feature level 7. Tests compare their encoding with the bytes recorded in
// testdata/commands.txt.
export const GOLDEN_LEVEL_7_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
