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

const REFUSED: Command = {
  type: 'recordRefusedDeliveries',
  scheduleId: 'deploy',
  batch: {
    deliveries: [
      { refusalId: 'c1.3.1', atMs: 7, code: 'SCHEDULE_PAUSED', status: 409, deliveryId: 'd1', event: '', sizeBytes: 2 },
    ],
    dropped: 4,
  },
};

export const GOLDEN_REFUSED_DELIVERY_COMMANDS: readonly GoldenCommand[] = [golden(REFUSED, JSON.stringify(REFUSED))];
