import type { Command, JobSpec, JournalWrite } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const ref = { jobId: 'j0000000000030000', attempt: 1, fencingToken: { generation: 0, counter: 7 } };

const called: JobSpec = {
  task: { kind: 'handler', handler: 'label', payload: 'e30=' },
  queue: 'default',
  labels: {},
  workerLabels: {},
  placement: 'leastLoaded',
  placementKey: '',
  mode: 'oneLiveHolder',
  lostAfterMs: 10_000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 5_000,
  maxLostAttempts: 3,
};

const error = { type: 'Declined', message: 'no funds', details: '{"code":51}' };

const ENTRIES: readonly JournalWrite['entry'][] = [
  { kind: 'step', name: 'charge', durationMs: 12, value: '{"id":1}', isCaught: false },
  { kind: 'step', name: 'refund', durationMs: 3, value: '', error, isCaught: true },
  { kind: 'sleep', name: 'cool-off', sleepMs: 60_000 },
  { kind: 'signal', name: 'approve', timeoutMs: 5_000, prompt: 'Ship it?' },
  { kind: 'call', name: 'label', specs: [called], isList: false },
];

const suspension = {
  outcome: 'failed',
  exitCode: 1,
  signal: '',
  message: '',
  result: '',
  stdoutTail: '',
  stderrTail: '',
  suspendedOn: 'cool-off',
} as const;

const BODIES: readonly Command[] = [
  { type: 'writeJournal', workerId: 'w1', incarnation: 2, writes: ENTRIES.map((entry) => ({ ...ref, entry })) },
  {
    type: 'reportAttempts',
    workerId: 'w1',
    incarnation: 2,
    reports: [{ ...ref, startedAtMs: 1, finishedAtMs: 2, end: suspension }],
  },
];

// Sample commands for durable steps. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_JOURNAL_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
