import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const BODIES: readonly Command[] = [
  { type: 'setWorkdays', name: 'de', days: { weekdays: ['mon'], except: ['2026-12-25'], also: ['2026-12-19'] } },
  { type: 'deleteWorkdays', name: 'de' },
];

// Sample commands for working days. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_WORKDAYS_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
