import type { WirePodOrder } from '@synod/wire';
import type { Container } from './kubernetes/objects.js';
import { OVERHEAD, podManifest } from './manifests.js';

const MIB = 2 ** 20;
const memory = (mebibytes: number) => `${mebibytes + OVERHEAD.memoryMiB}Mi`;
const cpu = (milliCpus: number) => `${milliCpus + OVERHEAD.milliCpus}m`;

function resourcesOf(changes: Partial<WirePodOrder>, resources: Container['resources'] = {}) {
  const order = { name: 'p', resources: {}, memoryMaxBytes: '0', cpuMaxPercent: 0, killGraceMs: '0', ...changes };
  const template = { queues: [], spec: { containers: [{ name: 'job', resources }] } };
  return podManifest(order as WirePodOrder, template, 'runtime').spec.containers?.[0]?.resources;
}

describe("the resources of a job's container", () => {
  it('are its requests and limits, with the overhead', () => {
    const order = {
      resources: { cpu: 0.5, memory: 100 * MIB, gpu: 1 },
      memoryMaxBytes: String(200 * MIB),
      cpuMaxPercent: 200,
    };
    expect(resourcesOf(order)).toEqual({
      requests: { cpu: cpu(500), memory: memory(100) },
      limits: { cpu: cpu(2_000), memory: memory(200), 'nvidia.com/gpu': '1' },
    });
  });

  it('request no more than their limit, which Kubernetes would refuse', () => {
    const order = { resources: { memory: 300 * MIB }, memoryMaxBytes: String(200 * MIB) };
    expect(resourcesOf(order)?.requests).toEqual({ cpu: cpu(0), memory: memory(200) });
  });

  it("are the template's where the job has none", () => {
    expect(resourcesOf({}, { limits: { memory: '1Gi' } })).toEqual({
      requests: { cpu: cpu(0) },
      limits: { memory: '1Gi' },
    });
  });
});
