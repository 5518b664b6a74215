import type { Command, InnerSpec } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

export const PLAIN: InnerSpec = {
  task: { kind: 'handler', handler: 'h', payload: '' },
  queue: 'q',
  labels: {},
  workerLabels: {},
  placement: 'leastLoaded',
  placementKey: '',
  mode: 'oneLiveHolder',
  lostAfterMs: 3_000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 1,
  maxLostAttempts: 2,
};
const DEMANDING: InnerSpec = {
  ...PLAIN,
  array: { size: 0, maxRunning: 2, maxFailed: 1 },
  broadcast: true,
  resources: { cpu: 0.5 },
  constraints: ['ssd exists'],
  waitForWorker: true,
};
const steps = [
  { name: 'a', job: DEMANDING, needs: {} },
  { name: 'b', job: PLAIN, needs: { a: 'finished' }, when: 'a.length > 0', forEach: 'a' },
  { name: 'c', job: PLAIN, needs: {}, items: ['x'] },
];
const choice = { policy: 'spread', candidates: 2, scores: [{ workerId: 'w', loadPercent: 25 }] } as const;

const BODIES: readonly Command[] = [
  { type: 'submitJobs', specs: [{ ...PLAIN, task: { kind: 'workflow', steps } }, DEMANDING], idempotencyKey: '' },
  { type: 'assignJobs', assignments: [{ jobId: 'j', jobRevision: 1, workerId: 'w', workerIncarnation: 3, choice }] },
  { type: 'cancelJob', jobId: 'j', reason: '', part: 17 },
  { type: 'retryJob', jobId: 'j', ifRevision: 4, part: 17 },
];

// Sample commands for workflows, arrays and resources (feature level 8). Tests compare their encoding with the bytes
// recorded in testdata/commands.txt.
export const GOLDEN_CHILD_JOB_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) =>
  golden(body, JSON.stringify(body)),
);
