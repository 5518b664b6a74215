import { podSyncFromWire } from './pods.js';

it.each([
  ['EvictionByEvictionAPI: Eviction API: evicting', true],
  ['PreemptionByScheduler: default-scheduler: preempting to accommodate a higher priority pod', true],
  ['DeletionByTaintManager: Taint manager: deleting due to NoExecute taint', true],
  ['TerminationByKubelet: Pod was terminated in response to imminent node shutdown.', true],
  ['Evicted: The node was low on resource: memory.', true],
  ['Evicted: Pod ephemeral local storage usage exceeds the total limit of containers 1Gi.', false],
  ['exit status 143', false],
])('the status "%s" from a launcher of version 0.6 is a disruption: %s', (status, disrupted) => {
  const pod = { name: 'p', outcome: 'POD_OUTCOME_STOPPED', status, quota: '' } as const;
  const { pods } = podSyncFromWire({ workerId: 'l1', incarnation: '1', pods: [pod] });
  expect(pods).toEqual([{ name: 'p', outcome: 'stopped', status, disrupted }]);
});
