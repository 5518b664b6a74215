import type { Pod } from '../harness/kubernetes/objects.js';
import { until } from '../index.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod, PodJobs } from './pod-jobs.js';
import { createPodNamespace, LAUNCHER_RIGHTS } from './pod-namespace.js';

const LAUNCHER = 'owners';
const APP = { app: 'shop' };
/** No node has this label, so such a pod stays until somebody deletes it. */
const UNSCHEDULABLE = { nodeSelector: { pool: 'none' } };
/** Each template has a namespace of the same name. */
const NAMESPACES = ['adopting', 'recreated', 'older-role'];

/** Declares the tests of the pods' controlling owner. */
export function describeOwner(cluster: () => PodCluster): void {
  describe("a pod's owner", () => {
    let pods: PodCluster;
    let jobs: PodJobs;
    const submitted: string[] = [];

    beforeAll(async () => {
      pods = cluster();
      jobs = new PodJobs(pods);
      for (const namespace of NAMESPACES) await createPodNamespace(pods.plane, namespace, 'baseline');
      const olderRights = LAUNCHER_RIGHTS.filter(({ resources }) => !resources.includes('namespaces'));
      await setRights('older-role', olderRights);
      const templates = NAMESPACES.map((namespace): [string, object] => [
        namespace,
        { queues: ['*'], namespace, metadata: { labels: APP }, spec: UNSCHEDULABLE },
      ]);
      await pods.startLauncher(LAUNCHER, [], Object.fromEntries(templates));
    });
    afterAll(async () => {
      for (const jobId of submitted) await pods.cluster.client.cancel(jobId);
      await pods.cluster.process(LAUNCHER).end('SIGTERM');
      for (const namespace of NAMESPACES) await pods.plane.call('DELETE', `/api/v1/namespaces/${namespace}/pods`);
    });

    async function setRights(namespace: string, rules: readonly object[]): Promise<void> {
      const role = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}/roles/launcher`;
      await pods.plane.call('PATCH', role, { rules });
    }

    async function addPod(podTemplate: string): Promise<string> {
      const jobId = await jobs.submit({ exec: inPod('true', { podTemplate }) });
      submitted.push(jobId);
      return `/api/v1/namespaces/${podTemplate}/pods/${await jobs.untilPod(jobId)}`;
    }

    async function ownersOf(path: string): Promise<unknown> {
      return (await pods.plane.call<Pod>('GET', path)).metadata.ownerReferences;
    }

    async function referenceTo(name: string): Promise<object> {
      const { metadata } = await pods.plane.call<Pick<Pod, 'metadata'>>('GET', `/api/v1/namespaces/${name}`);
      return { apiVersion: 'v1', kind: 'Namespace', name, uid: metadata.uid, controller: true };
    }

    it("a ReplicaSet with the same labels deletes a pod without an owner, and leaves a job's pod alone", async () => {
      const path = await addPod('adopting');
      const podsPath = '/api/v1/namespaces/adopting/pods';
      const spec = { ...UNSCHEDULABLE, containers: [{ name: 'main', image: 'shop' }] };
      await pods.plane.call('POST', podsPath, { metadata: { name: 'bare', labels: APP }, spec });
      await pods.plane.call('POST', '/apis/apps/v1/namespaces/adopting/replicasets', {
        metadata: { name: 'shop' },
        spec: { replicas: 0, selector: { matchLabels: APP }, template: { metadata: { labels: APP }, spec } },
      });
      await until('the deletion of the pod without an owner', async () => {
        const { items } = await pods.plane.call<{ items: Pod[] }>('GET', podsPath);
        return items.every(({ metadata }) => metadata.name !== 'bare') || undefined;
      });
      expect(await ownersOf(path)).toEqual([await referenceTo('adopting')]);
    });

    it('a pod in a namespace that was created again is owned by the new namespace', async () => {
      const before = await referenceTo('recreated');
      expect(await ownersOf(await addPod('recreated'))).toEqual([before]);

      // No controller finalizes namespaces here. So the role stays, and the launcher sees no error in between.
      const metadata = { name: 'recreated' };
      await pods.plane.call('DELETE', '/api/v1/namespaces/recreated');
      await pods.plane.call('PUT', '/api/v1/namespaces/recreated/finalize', { metadata, spec: { finalizers: [] } });
      await until('the new namespace', () => pods.plane.call('POST', '/api/v1/namespaces', { metadata }));

      const after = await referenceTo('recreated');
      expect(after).not.toEqual(before);
      expect(await ownersOf(await addPod('recreated'))).toEqual([after]);
    });

    it('a launcher that may not get the namespace creates pods, warns once, and uses the right once it has it', async () => {
      expect(await ownersOf(await addPod('older-role'))).toBeUndefined();
      expect(await ownersOf(await addPod('older-role'))).toBeUndefined();

      await setRights('older-role', LAUNCHER_RIGHTS);
      const owners = await until('a pod with an owner', async () => ownersOf(await addPod('older-role')));
      expect(owners).toEqual([await referenceTo('older-role')]);
      const lines = pods.cluster.process(LAUNCHER).stderr.split('\n');
      expect(lines.filter((line) => line.includes('may not get the namespace'))).toEqual([
        expect.stringMatching(/older-role.*upgrade the Helm chart/),
      ]);
    });
  });
}
