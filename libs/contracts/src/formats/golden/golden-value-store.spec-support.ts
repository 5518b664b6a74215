import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const SETTINGS = { available: true, budgetBytes: 1_000, keepForMs: 60_000, folder: 'f2' };
const TRACES = { signsHash: 'c3', lastObjects: [{ folder: 'f1', objectId: 6 }] };

const BODIES: readonly Command[] = [
  { type: 'setValueStore', marker: undefined, ...SETTINGS },
  { type: 'setValueStore', marker: 'm1', ...SETTINGS, adopt: ['f1'] },
  { type: 'beginValueUpload', sizeBytes: 5 },
  { type: 'renewValueUpload', object: 'f2/7' },
  { type: 'abortValueUpload', object: 'f2/7' },
  { type: 'commitValue', object: 'f2/7', sha256: 'b2' },
  { type: 'commitValue', object: 'f2/7', sha256: 'b2', queue: 'q', replaces: 'f1/3' },
  { type: 'commitValue', object: 'f2/7', sha256: 'b2', encryptionKey: 'd4' },
  { type: 'setValueStore', marker: 'm1', ...SETTINGS, adopt: ['f1'], traces: TRACES },
  { type: 'reviseAdoption', traces: TRACES },
  { type: 'reviseAdoption' },
  { type: 'abortValueUpload', object: 'f2/7', isTaken: true },
  {
    type: 'commitValues',
    object: 'f2/8',
    values: [
      { sha256: 'b2', sizeBytes: 100, encryptionKey: 'd4' },
      { sha256: 'c3', sizeBytes: 200, replaces: 'f1/3', encryptionKey: 'e5' },
    ],
    queue: 'q',
  },
];

// Sample commands for the value store. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_VALUE_STORE_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
