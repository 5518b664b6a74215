import type { AttemptEnd, AttemptReport, Command, JobRecord, JobSpec, Journal, Task } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const value = { sha256: 'ab'.repeat(32), sizeBytes: 1_000_000 };
const outputs = [
  { path: 'bin/tool', value, executable: true },
  { path: 'site', value, isDirectory: true },
] as const;
const ref = { jobId: 'j1', attempt: 1, fencingToken: { generation: 0, counter: 7 } };

const specOf = (task: Task): JobSpec => ({
  task,
  queue: 'default',
  labels: {},
  workerLabels: { '!supports.values': '' },
  placement: 'leastLoaded',
  placementKey: '',
  mode: 'oneLiveHolder',
  lostAfterMs: 10_000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 5_000,
  maxLostAttempts: 3,
});
const handler = specOf({ kind: 'handler', handler: 'embed', payload: '', payloadRef: value });
const command = specOf({
  kind: 'exec',
  command: 'make',
  args: [],
  env: {},
  cwd: '',
  stdin: '',
  user: '',
  outputs: ['site'],
});

const reportOf = (end: Pick<AttemptEnd, 'outcome'> & Partial<AttemptEnd>): AttemptReport => ({
  ...ref,
  startedAtMs: 1,
  finishedAtMs: 2,
  end: { exitCode: undefined, signal: '', message: '', result: '', stdoutTail: '', stderrTail: '', ...end },
});

const entry = { state: 'succeeded', attempt: 1, startedAtMs: 1, value: '' } as const;
const journal: Journal = {
  entries: [
    { name: 'ask', kind: 'step', ...entry, valueRef: value },
    { name: 'embed', kind: 'call', ...entry, children: [{ result: '', resultRef: value }] },
  ],
  keptSignals: [],
  payload: '',
  payloadRef: value,
};

const note = { index: 0, jobId: '', reason: '', result: '' };
const ended: JobRecord = {
  jobId: 'j1',
  spec: specOf({ kind: 'workflow', steps: [] }),
  state: 'failed',
  revision: 4,
  submittedAtMs: 1,
  finishedAtMs: 2,
  cancelRequested: false,
  cancelReason: '',
  lostAttempts: 0,
  drainedAttempts: 0,
  principal: '',
  attempts: [],
  parts: {
    size: 0,
    states: [],
    notes: [
      {
        ...note,
        tasks: { size: 0, states: [], notes: [{ ...note, values: [{ outputs }] }], workerIds: [] },
        values: [{ item: 0, result: value, outputs }],
      },
    ],
    items: [],
    failure: '',
    resumeAtMs: 0,
    deadlineMs: 0,
    failedBefore: 0,
  },
};

const step = { kind: 'step', name: 'ask', durationMs: 1, value: '', isCaught: false, valueRef: value } as const;

const COMMANDS: readonly Command[] = [
  { type: 'submitJobs', specs: [handler, command], idempotencyKey: '' },
  {
    type: 'reportAttempts',
    workerId: 'w1',
    incarnation: 2,
    reports: [
      reportOf({ outcome: 'succeeded', resultRef: value, outputs }),
      reportOf({ outcome: 'failed', waitsForValueStore: true }),
      { ...reportOf({ outcome: 'failed', restarted: true }), restartPayload: '', restartPayloadRef: value },
    ],
  },
  { type: 'writeJournal', workerId: 'w1', incarnation: 2, writes: [{ ...ref, entry: step }] },
  { type: 'retryJob', jobId: 'j1', ifRevision: 4, ended, part: 0, childJournal: journal },
];

// Sample commands that name stored values. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_VALUE_REF_COMMANDS: readonly GoldenCommand[] = COMMANDS.map((body) =>
  golden(body, JSON.stringify(body)),
);
