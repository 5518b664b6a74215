import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const name = 'customer';
const rate = { tokens: 5, perMs: 1_000, burst: 5 };
const apply = { set: 'shop', force: false, pausesQueue: false };

const COMMANDS: readonly Command[] = [
  { type: 'setLimit', name, settings: { queues: ['mail'], maxRunning: 0, maxRunningPerKey: 2 } },
  {
    type: 'setLimit',
    name,
    settings: { queues: ['mail', 'webhooks'], maxRunning: 9, maxRunningPerKey: 2, rate, ratePerKey: rate },
    ifRevision: 7,
    apply,
  },
  { type: 'pauseLimit', name, paused: true, reason: 'maintenance', forMs: 600_000 },
  { type: 'resetLimit', name, ifRevision: 7 },
  { type: 'deleteLimit', name, ifRevision: 7, force: true, apply },
  { type: 'setLimitKey', name, limitKey: 'acme', limits: { maxRunning: 10, rate }, ifRevision: 7 },
  { type: 'pauseLimitKey', name, limitKey: 'acme', paused: true, reason: '429', forMs: 600_000 },
  { type: 'resetLimitKey', name, limitKey: 'acme' },
];

// Sample commands for named limits. Tests compare their encoding with the bytes in testdata/commands.txt.
export const GOLDEN_LIMIT_COMMANDS: readonly GoldenCommand[] = COMMANDS.map((command) =>
  golden(command, JSON.stringify(command)),
);
