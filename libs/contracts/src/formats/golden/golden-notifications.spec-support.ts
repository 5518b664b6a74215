import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const notification = {
  to: ['mailto:a'],
  on: ['late'],
  queue: 'q',
  schedule: 's',
  labels: { a: 'b' },
  signingKey: 'k',
} as const;
const late = [{ scheduleId: 's', revision: 2, nominalMs: 9 }];

const BODIES: readonly Command[] = [
  { type: 'setNotification', name: 'n', notification, keepsKey: true },
  { type: 'deleteNotification', name: 'n' },
  { type: 'redriveNotification', name: 'n' },
  { type: 'reviewIncidents', late, membersAway: ['c1'], membersBack: ['c2'], membersRemoved: [] },
  { type: 'reportMessage', order: 7, error: 'e', isRefused: false },
];

// Sample commands for notifications. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_NOTIFICATION_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
