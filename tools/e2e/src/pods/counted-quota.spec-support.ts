import type { ControlPlane } from '../harness/kubernetes/control-plane.js';
import { until, untilPasses } from '../index.js';

interface Quota {
  readonly namespace: string;
  readonly name: string;
  readonly hard: object;
  /** What the objects that exist already use of the quota. */
  readonly used?: object;
}

/**
 * Creates a ResourceQuota, and waits until it is in force. Kubernetes' first count can miss an object that was just
 * created, and its next count is minutes later, so such a quota is created again.
 */
export async function createCountedQuota(plane: ControlPlane, { namespace, name, hard, used = {} }: Quota) {
  const quotas = `/api/v1/namespaces/${namespace}/resourcequotas`;
  await untilPasses(`the quota ${name} to count what exists`, async () => {
    await plane.call('DELETE', `${quotas}?fieldSelector=metadata.name=${name}`);
    await plane.call('POST', quotas, { metadata: { name }, spec: { hard: { ...hard, services: 0 } } });
    const counted = await until(`the count of the quota ${name}`, async () => {
      const { status } = await plane.call<{ status?: { used?: object } }>('GET', `${quotas}/${name}`);
      return status?.used;
    });
    expect(counted).toMatchObject(used);
  });
  // Admission learns of the count a moment later. The quota allows no Services only so that a probe can show when.
  const probe = { metadata: { name: 'probe' }, spec: { clusterIP: 'None' } };
  await untilPasses(`the quota ${name} to be in force`, async () => {
    const trial = plane.call('POST', `/api/v1/namespaces/${namespace}/services?dryRun=All`, probe);
    await expect(trial).rejects.toThrow(`exceeded quota: ${name}`);
  });
}
