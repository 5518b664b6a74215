import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const fencingToken = { generation: 0, counter: 7 };

const BODIES: readonly Command[] = [
  {
    type: 'addPods',
    workerId: 'k1',
    pods: [{ jobId: 'j1', attempt: 1, fencingToken, name: 'p', credentialHash: 'h' }],
  },
  { type: 'claimPod', workerId: 'p', incarnation: 2, host: 'node' },
  { type: 'notePods', pods: [{ name: 'p', status: 'Unschedulable' }] },
  { type: 'notePods', pods: [{ name: 'p', status: 'Forbidden', quota: 'jobs/small' }] },
];

// Sample commands for pods. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_POD_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) => golden(body, JSON.stringify(body)));
