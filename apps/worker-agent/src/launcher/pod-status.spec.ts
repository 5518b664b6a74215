import type { ContainerStatus, PodStatus } from './kubernetes/objects.js';
import { observePod } from './pod-status.js';

const spec = { containers: [{ name: 'job', resources: { limits: { memory: '196Mi' } } }] };
const ofJob = (state: NonNullable<ContainerStatus['state']>) => ({ containerStatuses: [{ name: 'job', state }] });
const EVICTION = { type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI', message: 'evicting' };
const UNSCHEDULED = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3 nodes' };
const BY_KUBELET = { type: 'DisruptionTarget', status: 'True', reason: 'TerminationByKubelet' };
const STOPPED = ofJob({ terminated: { reason: 'Error', exitCode: 143 } });
const UNKNOWN = ofJob({ terminated: { reason: 'ContainerStatusUnknown', exitCode: 137 } });
const FAILED_INIT = {
  phase: 'Failed',
  initContainerStatuses: [
    { name: 'migrate', state: { terminated: { reason: 'Error', exitCode: 1, message: 'starting\nno table\n' } } },
  ],
};
const metadata = { name: 'p' };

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
    { phase: 'Running', ...ofJob({ terminated: { exitCode: 1 } }) },
    'STOPPED',
    'exit status 1',
  ],
  ['may still get a reason for its end', { phase: 'Running', ...STOPPED }, undefined, '^$'],
  ['was stopped without a reason', { phase: 'Failed', ...STOPPED }, 'STOPPED', 'exit status 143'],
  ['has not survived a restart of its node', { phase: 'Failed', ...UNKNOWN }, 'ABANDONED', 'lost track'],
  ['has a failed init container', FAILED_INIT, 'FAILED', 'migrate failed with exit status 1: Error: no table'],
  ['was evicted during its init container', { ...FAILED_INIT, conditions: [EVICTION] }, 'ABANDONED', 'Eviction'],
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
  const observed = observePod({ metadata, spec, status });
  expect(observed.outcome).toBe(outcome && `POD_OUTCOME_${outcome}`);
  expect(observed.status).toMatch(new RegExp(reason));
});

it.each([
  ['Evicted', 'Pod ephemeral local storage usage exceeds the total limit of containers 1Gi.'],
  ['Evicted', 'Container job exceeded its local ephemeral storage limit "1Gi".'],
  ['Evicted', 'Usage of EmptyDir volume "scratch" exceeds the limit "1Gi".'],
  ['DeadlineExceeded', 'Pod was active on the node longer than the specified deadline'],
  ['SysctlForbidden', 'Pod was rejected: forbidden sysctl: "net.core.somaxconn" not allowlisted'],
  ['AppArmor', 'Pod was rejected: Cannot enforce AppArmor: AppArmor is not enabled on the host'],
  ['PodFeatureUnsupported', 'Pod was rejected: Pod requires node features that are not available'],
])('a pod that ends with %s (%s) has failed, unless its container still runs', (reason, message) => {
  const observe = (containers: PodStatus) =>
    observePod({ metadata, spec, status: { phase: 'Failed', reason, message, ...containers } });
  const failure = { outcome: 'POD_OUTCOME_FAILED', status: `${reason}: ${message}` };
  expect([STOPPED, UNKNOWN, {}].map(observe)).toEqual([failure, failure, failure]);
  expect(observe(ofJob({ running: {} })).outcome).toBeUndefined();
});

it.each<PodStatus>([
  { reason: 'Evicted', message: 'The node was low on resource: memory.', conditions: [BY_KUBELET], ...UNKNOWN },
  { reason: 'Evicted', message: 'The node was low on resource: ephemeral-storage.' },
  { reason: 'Evicted', message: 'Pod was rejected: The node had condition: [DiskPressure].' },
  { reason: 'Terminated', message: 'Pod was terminated in response to imminent node shutdown.' },
  { reason: 'Preempting', message: 'Preempted in order to admit critical pod' },
  { reason: 'OutOfcpu', message: "Node didn't have enough resource: cpu" },
  {
    reason: 'VolumeAttachmentLimitExceeded',
    message: 'Pod was rejected: Node has reached its volume attachment limit',
  },
  { reason: 'NodeAffinity', message: 'Predicate NodeAffinity failed' },
])('a pod that ends with $reason ($message) was disrupted', (cause) => {
  expect(observePod({ metadata, spec, status: { phase: 'Failed', ...STOPPED, ...cause } })).toEqual({
    outcome: 'POD_OUTCOME_STOPPED',
    disrupted: true,
    status: `${cause.reason}: ${cause.message}`,
  });
});

it.each([
  ['livenessProbe', { livenessProbe: {} }],
  ['postStart hook', { lifecycle: { postStart: {} } }],
])('a container with a %s that is stopped without a reason has failed, unless its pod was deleted', (name, check) => {
  const checked = { containers: [{ name: 'job', ...check }] };
  const pod = { metadata, spec: checked, status: { phase: 'Failed', ...STOPPED } };
  expect(observePod(pod)).toEqual({
    outcome: 'POD_OUTCOME_FAILED',
    status: `the ${name} of the job's container failed`,
  });
  expect(observePod(pod, true)).toEqual({ outcome: 'POD_OUTCOME_STOPPED', status: 'the pod was deleted' });
});

it('an init container fails no job if it is a sidecar, or if its pod was deleted', () => {
  const withSidecar = { ...spec, initContainers: [{ name: 'migrate', restartPolicy: 'Always' }] };
  expect(observePod({ metadata, spec: withSidecar, status: FAILED_INIT }).outcome).toBe('POD_OUTCOME_ABANDONED');
  expect(observePod({ metadata, spec, status: FAILED_INIT }, true).outcome).toBe('POD_OUTCOME_ABANDONED');
});
