import { availableParallelism } from 'node:os';
import { jobSpecFromWire } from '@synod/contracts';
import type { WireJobSpec, WirePartInput } from '@synod/wire';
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

describe('a step after one whose result is stored', () => {
  const part = {
    parent: 'w',
    step: 'next',
    index: 0,
    size: 0,
    results: { small: '1', big: '' },
    storedResults: [{ step: 'big', value: { sha256: 'ab'.repeat(32), sizeBytes: '100000' } }],
    outputs: [],
  } as unknown as WirePartInput;
  const assigned = (task: object) =>
    assignedSpec(jobSpecFromWire(task as WireJobSpec), { part, gpus: [], values: true });

  it('downloads that result if it is a command, and gets no empty one', () => {
    const { results, storedInputs } = assigned({ exec: { command: 'true' } });
    expect(results).toEqual({ small: '1' });
    expect(storedInputs?.results).toMatchObject([{ step: 'big', value: { sizeBytes: 100_000 } }]);
  });

  it('gets no header of results if it is a request', () => {
    const { task, refusal } = assigned({ http: { url: 'http://example.org/' } });
    expect(refusal).toBeUndefined();
    expect(task).toMatchObject({
      headers: expect.not.objectContaining({ 'synod-results': expect.anything() as unknown }) as unknown,
    });
  });

  it('is refused if it is a request whose body would be the results', () => {
    expect(assigned({ http: { url: 'http://example.org/', method: 'POST' } }).refusal).toContain('(big)');
  });
});
