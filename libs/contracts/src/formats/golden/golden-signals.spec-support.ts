import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const SIGNAL: Command = {
  type: 'signalJob',
  jobId: 'j1',
  part: 1,
  stepJobId: 'j2',
  key: 'k',
  rejected: false,
  data: '3',
  reason: 'fine',
  sender: 'anna@web1',
};

const HANDLER_SIGNAL: Command = {
  type: 'signalHandler',
  jobId: 'j1',
  part: 1,
  name: 'approve',
  key: 'k',
  rejected: true,
  data: '3',
  reason: 'wrong region',
  sender: 'anna@web1',
};

// Sample commands for signals. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_SIGNAL_COMMANDS: readonly GoldenCommand[] = [SIGNAL, HANDLER_SIGNAL].map((command) =>
  golden(command, JSON.stringify(command)),
);

const AFTER_RESTART: readonly Command[] = [
  { ...HANDLER_SIGNAL, hasUserKey: true },
  {
    type: 'retryJob',
    jobId: 'j1',
    ifRevision: 4,
    part: 1,
    childJournal: {
      entries: [],
      keptSignals: [
        {
          name: 'ship',
          signal: { rejected: false, data: '', reason: '', sender: '', principal: '', atMs: 8, key: 'l' },
        },
      ],
      restarts: 1,
      submitted: { payload: 'e30=' },
      startedAtMs: 7,
      usedSignals: [{ name: 'approve', hash: '1 2', key: 'k' }],
    },
  },
];

export const GOLDEN_ROUND_COMMANDS: readonly GoldenCommand[] = AFTER_RESTART.map((command) =>
  golden(command, JSON.stringify(command)),
);
