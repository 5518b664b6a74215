import type { ContainerStatus, PodStatus } from './kubernetes/objects.js';
import { observePod } from './pod-status.js';

const spec = { containers: [{ name: 'job', resources: { limits: { memory: '196Mi' } } }] };
const ofJob = (state: NonNullable<ContainerStatus['state']>) => ({ containerStatuses: [{ name: 'job', state }] });
const EVICTION = { type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI', message: 'evicting' };
const UNSCHEDULED = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3 nodes' };

it.each<[string, PodStatus, string | undefined, string]>([
  ['is being created', ofJob({ waiting: { reason: 'PodInitializing' } }), undefined, '^$'],
  ['fits no node', { conditions: [UNSCHEDULED] }, undefined, 'Unschedulable: 0/3 nodes'],
  ['may still get its image', ofJob({ waiting: { reason: 'ImagePullBackOff' } }), undefined, 'ImagePullBackOff'],
  ['will never get its image', ofJob({ waiting: { reason: 'ErrImageNeverPull' } }), 'FAILED', 'ErrImageNeverPull'],
  ['has run out of memory', ofJob({ terminated: { reason: 'OOMKilled', exitCode: 137 } }), 'FAILED', 'limit of 196Mi'],
  ['is being evicted', { conditions: [EVICTION] }, undefined, 'EvictionByEvictionAPI'],
  ['was evicted', { ...ofJob({ terminated: { exitCode: 0 } }), conditions: [EVICTION] }, 'STOPPED', 'Eviction'],
  [
    'has ended beside a running sidecar',
    { phase: 'Running', ...ofJob({ terminated: { exitCode: 0 } }) },
    'STOPPED',
    '^$',
  ],
  [
    'has a container that the kubelet has lost track of',
    {
      phase: 'Failed',
      reason: 'NodeLost',
      ...ofJob({ terminated: { reason: 'ContainerStatusUnknown', exitCode: 137 } }),
    },
    'ABANDONED',
    'NodeLost',
  ],
])('a pod that %s has the right outcome and reason', (_situation, status, outcome, reason) => {
  const observed = observePod({ metadata: { name: 'p' }, spec, status });
  expect(observed.outcome).toBe(outcome && `POD_OUTCOME_${outcome}`);
  expect(observed.status).toMatch(new RegExp(reason));
});
