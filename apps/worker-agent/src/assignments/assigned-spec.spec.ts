import { availableParallelism } from 'node:os';
import { jobSpecFromWire } from '@synod/contracts';
import type { WireJobSpec } from '@synod/wire';
import { assignedSpec } from './assigned-spec.js';
import { hostResources } from '../resources/host-resources.js';

it('an agent offers detected resources unless overridden, assigns its own GPUs, and limits reservations if it can', () => {
  const host = hostResources({ resources: { memory: '1Gi' }, cgroup: 'auto' }, { CUDA_VISIBLE_DEVICES: '4,6' });
  expect(host.resources).toEqual({ cpu: availableParallelism(), memory: 2 ** 30, gpu: 2 });
  const spec = jobSpecFromWire({
    exec: { command: 'true' },
    resources: { cpu: 1.1, memory: 2 ** 26, gpu: 1 },
  } as unknown as WireJobSpec);
  const given = { part: null, gpus: [1] };
  expect(assignedSpec(spec, given, host).task).toMatchObject({
    env: { CUDA_VISIBLE_DEVICES: '6' },
    limits: { cpuMaxPercent: 110, memoryMaxBytes: 2 ** 26, policy: 'prefer' },
  });
  expect(assignedSpec(spec, given, { ...host, canLimit: false }).task).not.toHaveProperty('limits');
});

it('an invalid amount stops the agent at startup', () => {
  expect(() => hostResources({ resources: { gpu: 'two' }, cgroup: undefined }, {})).toThrow('--resources: gpu must be');
});
