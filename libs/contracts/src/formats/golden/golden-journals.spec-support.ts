import type { Command, JobRecord, JobSpec, Journal, JournalWrite } from '@synod/jobs';
import { golden, GOLDEN_RECORD } from './golden.spec-support.js';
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

const signal = { rejected: false, data: '', reason: 'fine', sender: 'anna@web1', principal: 'anna', atMs: 6 };
const times = { attempt: 1, startedAtMs: 4, finishedAtMs: 6 };

const journal: Journal = {
  entries: [
    { name: 'refund', kind: 'step', state: 'failed', ...times, value: '', error },
    {
      name: 'approve',
      kind: 'signal',
      state: 'succeeded',
      ...times,
      value: '3',
      untilMs: 9,
      prompt: 'Ship it?',
      signal,
    },
    {
      name: 'labels',
      kind: 'callAll',
      state: 'waiting',
      attempt: 2,
      startedAtMs: 7,
      value: '',
      children: [{ jobId: 'j2', state: 'failed', result: '', error, secret: true }, { result: '' }],
    },
  ],
  keptSignals: [{ name: 'ship', signal }],
  scope: 'j1@5-8',
  signalKeys: ['k'],
};

const calledJob: JobRecord = {
  ...GOLDEN_RECORD.record,
  jobId: 'j2',
  spec: called,
  journal: { entries: [], keptSignals: [{ name: 'ship', signal }] },
  calledBy: { jobId: 'j1', name: 'labels', index: 0, depth: 1 },
};

const BODIES: readonly Command[] = [
  { type: 'writeJournal', workerId: 'w1', incarnation: 2, writes: ENTRIES.map((entry) => ({ ...ref, entry })) },
  {
    type: 'reportAttempts',
    workerId: 'w1',
    incarnation: 2,
    reports: [{ ...ref, startedAtMs: 1, finishedAtMs: 2, end: suspension }],
  },
  { type: 'retryJob', jobId: 'j1', ifRevision: 4, fresh: true },
  {
    type: 'retryJob',
    jobId: 'j1',
    ifRevision: 4,
    part: 1,
    fromEntry: 'approve',
    childJournal: journal,
    calledJobs: [calledJob],
    missingCalledJobs: ['j3'],
  },
];

// Sample commands for durable steps. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_JOURNAL_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);

const V2_ENTRIES: readonly JournalWrite['entry'][] = [
  { kind: 'step', name: 'charge', durationMs: 3, value: '', error, isCaught: false, tries: 2, retryInMs: 4_000 },
  { kind: 'call', name: 'label', specs: [called], isList: true, fingerprints: ['a1.b2'] },
  { kind: 'receive', name: 'next', topics: ['add'], max: 10, timeoutMs: 0 },
  { kind: 'caught', name: 'label' },
  { kind: 'cancelled', name: 'next', entryKind: 'receive' },
];

const message = { topic: 'add', data: '1', sentAtMs: 5, order: 1 };

const v2Journal: Journal = {
  entries: [
    { name: 'next', kind: 'receive', state: 'succeeded', ...times, value: '', topics: ['add'], messages: [message] },
    {
      name: 'charge',
      kind: 'step',
      state: 'failed',
      ...times,
      value: '',
      error,
      tries: 2,
      caught: true,
      cancelled: true,
    },
    {
      name: 'label',
      kind: 'call',
      state: 'waiting',
      ...times,
      value: '',
      children: [{ result: '', fingerprint: 'a1.b2' }],
    },
  ],
  keptSignals: [],
  mailbox: [{ ...message, order: 2 }],
  restarts: 3,
  payload: 'e30=',
  cleanUp: { state: 'timedOut', deadlineMs: 9, afterAttempt: 1 },
};

const { suspendedOn: _, ...failure } = suspension;

const V2_BODIES: readonly Command[] = [
  { type: 'writeJournal', workerId: 'w1', incarnation: 2, writes: V2_ENTRIES.map((entry) => ({ ...ref, entry })) },
  {
    type: 'reportAttempts',
    workerId: 'w1',
    incarnation: 2,
    reports: [
      { ...ref, startedAtMs: 1, finishedAtMs: 2, end: { ...failure, restarted: true }, restartPayload: 'e30=' },
    ],
  },
  { type: 'retryJob', jobId: 'j1', ifRevision: 4, part: 1, childJournal: v2Journal },
  { type: 'cancelJob', jobId: 'j1', reason: '', force: true },
  { type: 'sendMessage', jobId: 'j1', topic: 'add', data: '', idempotencyKey: '' },
  {
    type: 'sendMessage',
    jobId: '',
    job: { ...called, uniqueKey: 'cart-7', cleanUpTimeoutMs: 60_000 },
    topic: 'add',
    data: '1',
    idempotencyKey: 'k',
    idempotencyKeyLifetimeMs: 60_000,
    source: { submitter: 'anna@web1', file: '' },
  },
  { type: 'sendMessage', jobId: 'j1', topic: 'add', data: '1', idempotencyKey: '', storable: true },
  {
    type: 'sendMessage',
    jobId: 'j1',
    topic: 'add',
    data: '',
    idempotencyKey: 'k',
    dataRef: { sha256: 'a'.repeat(64), sizeBytes: 8_192 },
    inlineHash: { a: 1, b: 2 },
  },
];

// Sample commands for messages, restarts, retries of steps and cleaning up.
export const GOLDEN_JOURNAL_V2_COMMANDS: readonly GoldenCommand[] = V2_BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
