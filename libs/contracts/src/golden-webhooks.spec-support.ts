import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const DELIVERY: Command = {
  type: 'deliverWebhook',
  scheduleId: 'deploy',
  revision: 7,
  fingerprints: ['a', 'b'],
  delivery: { body: 'e30=', deliveryId: 'd1', event: 'push', contentType: 'application/json' },
  date: '2026-12-20',
};

// A sample command for webhooks. Tests compare its encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_WEBHOOK_COMMANDS: readonly GoldenCommand[] = [golden(DELIVERY, JSON.stringify(DELIVERY))];
