import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import type { JobSpec } from '@synod/client';
import type { Metadata } from '../harness/kubernetes/objects.js';
import { freePorts } from '../harness/ports.js';
import { until, untilPasses } from '../index.js';
import { createCountedQuota } from './counted-quota.spec-support.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod, PodJobs, statesOf } from './pod-jobs.js';
import { grantLauncherRights } from './pod-namespace.js';
import { BUSYBOX } from './templates.js';

const NAMESPACE = 'shop';
const API = `/api/v1/namespaces/${NAMESPACE}`;
const WEBHOOKS = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
const QUEUE = 'shop';
/** No node has this label, so a pod occupies its quota until the test cancels its job. */
const UNSCHEDULABLE = { nodeSelector: { pool: 'none' } };
const TEMPLATES = {
  default: { queues: [QUEUE] },
  shop: { queues: [QUEUE], namespace: NAMESPACE, spec: UNSCHEDULABLE },
  forbidden: { queues: [QUEUE], namespace: 'kube-public' },
};
const PLAIN_POD = { ...UNSCHEDULABLE, containers: [{ name: 'app', image: BUSYBOX }] };

interface Review {
  readonly request: { readonly uid: string; readonly object: { readonly metadata: Metadata } };
}

/** Declares the tests of quotas, webhooks and monitoring. They use an application's namespace, and two launchers. */
export function describeWaiting(cluster: () => PodCluster): void {
  describe("in an application's namespace", () => {
    let pods: PodCluster;
    let jobs: PodJobs;
    let httpAddress: string;
    let undo: (() => unknown)[] = [];

    const startFirstLauncher = () => pods.startLauncher('w1', [`--http-listen=${httpAddress}`], TEMPLATES);

    beforeAll(async () => {
      pods = cluster();
      jobs = new PodJobs(pods);
      httpAddress = `127.0.0.1:${(await freePorts(1))[0]}`;
      await pods.plane.call('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE } });
      await grantLauncherRights(pods.plane, NAMESPACE);
      await until('the default service account', () => pods.plane.call('GET', `${API}/serviceaccounts/default`));
      await Promise.all([startFirstLauncher(), pods.startLauncher('w2', [], TEMPLATES)]);
    });
    afterEach(async () => {
      for (const step of undo.toReversed()) await step();
      undo = [];
      await untilPodsAre([]);
    });
    afterAll(() => Promise.all(['w1', 'w2'].map((id) => pods.cluster.process(id).end('SIGTERM'))));

    const cancel = (jobId: string) => pods.cluster.client.cancel(jobId);
    const lastPodOf = async (jobId: string) => (await pods.cluster.client.get(jobId)).attempts.at(-1)?.pod;
    const untilWaiting = (jobId: string) => until(`${jobId} to wait`, async () => (await lastPodOf(jobId))?.quota);

    async function submit(spec: Partial<JobSpec> = {}, podTemplate = 'shop'): Promise<string> {
      const jobId = await jobs.submit({ queue: QUEUE, exec: inPod('true', { podTemplate }), ...spec } as JobSpec);
      undo.push(() => cancel(jobId));
      return jobId;
    }

    async function create(path: string, object: { metadata: { name: string }; [key: string]: unknown }) {
      await pods.plane.call('POST', path, object);
      undo.push(() => pods.plane.call('DELETE', `${path}/${object.metadata.name}`));
    }

    async function createQuota(name: string, hard: object, used: object = {}): Promise<void> {
      await createCountedQuota(pods.plane, { namespace: NAMESPACE, name, hard, used });
      undo.push(() => pods.plane.call('DELETE', `${API}/resourcequotas/${name}`));
    }

    /** Waits until the namespace has exactly the pods of these jobs. Other pods are given by their names. */
    function untilPodsAre(expected: readonly string[]): Promise<void> {
      return untilPasses(`the pods to be ${expected.join()}`, async () => {
        const { items } = await pods.plane.call<{ items: { metadata: Metadata }[] }>('GET', `${API}/pods`);
        const found = items.map(({ metadata }) => metadata.labels?.['synod/job'] ?? metadata.name);
        expect(found.toSorted()).toEqual(expected.toSorted());
      });
    }

    /** Registers an admission webhook for new pods. `answer` gets a job's id, and returns a refusal or undefined. */
    async function createWebhook(answer: (jobId: string) => Promise<object | undefined> | object | undefined) {
      const { tlsCertFile, tlsKeyFile, tlsCaFile } = await pods.authority.issue('coordinator', 'webhook');
      const [port] = await freePorts(1);
      async function respond(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
        const { request, ...review } = (await json(incoming)) as Review;
        const jobId = request.object.metadata.labels?.['synod/job'];
        const status = jobId === undefined ? { message: 'the webhook is in force' } : await answer(jobId);
        outgoing.setHeader('content-type', 'application/json');
        outgoing.end(JSON.stringify({ ...review, response: { uid: request.uid, allowed: !status, status } }));
      }
      const tls = { cert: readFileSync(tlsCertFile), key: readFileSync(tlsKeyFile) };
      const server = createServer(tls, (incoming, outgoing) => void respond(incoming, outgoing));
      await once(server.listen(port, '127.0.0.1'), 'listening');
      undo.push(() => server.close().closeAllConnections());
      const webhook = {
        name: 'webhook.example.com',
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Ignore',
        timeoutSeconds: 30,
        clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle: readFileSync(tlsCaFile, 'base64') },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      };
      await create(WEBHOOKS, { metadata: { name: 'webhook' }, webhooks: [webhook] });
      const probe = { metadata: { name: 'probe' }, spec: PLAIN_POD };
      await untilPasses('the webhook to be in force', () =>
        expect(pods.plane.call('POST', `${API}/pods?dryRun=All`, probe)).rejects.toThrow('in force'),
      );
    }

    it('jobs pass a quota by priority and age, also after a restart of a launcher, and lose no time', async () => {
      await createQuota('one', { pods: 1 });
      // The pod that fills the quota must be w2's, because the restart takes back w1's pods that haven't started.
      expect(await pods.cli('worker', 'cordon', 'w1')).toMatchObject({ status: 0 });
      const first = await submit();
      await untilPodsAre([first]);
      expect(await pods.cli('worker', 'undrain', 'w1')).toMatchObject({ status: 0 });
      const older = await submit();
      const newer = await submit();
      const urgent = await submit({ priority: 5 });
      for (const jobId of [older, newer, urgent]) await untilWaiting(jobId);
      await jobs.untilExplained(newer, /waits for room in the quota shop\/one/);
      const before = await lastPodOf(newer);
      await pods.cluster.process('w1').end('SIGKILL');
      await startFirstLauncher();
      for (const jobId of [older, newer, urgent]) await untilWaiting(jobId);
      const waitedMs = Date.now() - (before?.quota?.sinceMs ?? 0);

      let running = first;
      for (const next of [urgent, older, newer]) {
        await cancel(running);
        await untilPodsAre([next]);
        running = next;
      }
      await untilPasses('the deadline to move', async () => {
        const after = await lastPodOf(newer);
        expect(after?.quota).toBeUndefined();
        expect(after?.startByMs).toBeGreaterThan((before?.startByMs ?? Infinity) + waitedMs / 2);
      });
    });

    it('a pod that exceeds a whole quota holds nobody up, and its deadline runs', async () => {
      await createQuota('memory', { 'requests.memory': '1Gi' });
      const huge = await submit({ resources: { memory: 2 ** 31 } });
      await jobs.untilExplained(huge, /has not started: .*exceeded quota: memory/);
      await untilPodsAre([await submit()]);
      expect((await lastPodOf(huge))?.quota).toBeUndefined();
    });

    it('a pod that exceeds a whole quota fails at its start timeout', async () => {
      await createQuota('none', { pods: 0 });
      await pods.startLauncher('w3', ['--start-timeout=5s'], { ...TEMPLATES, hasty: TEMPLATES.shop });
      undo.push(() => pods.cluster.process('w3').end('SIGTERM'));
      const job = await jobs.ended(await submit({}, 'hasty'));
      expect(statesOf(job)).toEqual(['failed']);
      expect(job.attempts[0]?.message).toMatch(/did not start in time: .*exceeded quota: none/);
    });

    it('a pod whose Secret exceeds a quota waits for that quota', async () => {
      await untilPasses('the Secrets of earlier pods to be deleted', async () => {
        expect(await pods.plane.call('GET', `${API}/secrets`)).toHaveProperty('items', []);
      });
      await pods.plane.call('POST', `${API}/secrets`, { metadata: { name: 'password' } });
      await createQuota('secrets', { 'count/secrets': 1 }, { 'count/secrets': '1' });
      const jobId = await submit();
      expect(await untilWaiting(jobId)).toMatchObject({ name: 'shop/secrets' });
      await pods.plane.call('DELETE', `${API}/secrets/password`);
      const name = await jobs.untilPod(jobId);
      await until("the pod's Secret", () => pods.plane.call('GET', `${API}/secrets/${name}`));
    });

    it('a webhook that delays one pod stops neither other creations nor deletions', async () => {
      const first = await submit();
      await untilPodsAre([first]);
      let admit: ((refusal: undefined) => void) | undefined;
      await createWebhook(() => (admit ? undefined : new Promise((resolve) => (admit = resolve))));
      const slow = await submit();
      const admitSlow = await until('the request to the webhook', () => admit);
      const others = [await submit(), await submit()];
      await cancel(first);
      await untilPodsAre(others);
      admitSlow(undefined);
      await untilPodsAre([slow, ...others]);
    });

    it('a throttled pod is created by a later request of the same attempt', async () => {
      let requests = 0;
      await createWebhook(() => (++requests === 1 ? { code: 429, message: 'too many requests' } : undefined));
      const jobId = await submit();
      await untilPodsAre([jobId]);
      expect((await pods.cluster.client.get(jobId)).attempts).toHaveLength(1);
    });

    it("the pod of a removed template is deleted, and the application's copy of that pod stays", async () => {
      await pods.startLauncher('w4', [], { ...TEMPLATES, old: TEMPLATES.shop });
      const jobId = await submit({}, 'old');
      const name = await jobs.untilPod(jobId);
      const { spec } = await pods.plane.call<{ spec: object }>('GET', `${API}/pods/${name}`);
      const metadata = { name: `${name}0`, labels: { 'app.kubernetes.io/managed-by': 'synod' } };
      await create(`${API}/pods`, { metadata, spec });
      await pods.cluster.process('w4').end('SIGTERM');
      await untilPodsAre([metadata.name]);
      await untilPodsAre([metadata.name, await submit()]);
    });

    it('a namespace without rights stops no other, and shows in the metrics', async () => {
      const jobId = await submit({}, 'forbidden');
      await jobs.untilExplained(jobId, /can't be watched: Forbidden/);
      await untilPodsAre([await submit()]);
      expect(statesOf(await pods.cluster.client.get(jobId))).toHaveLength(1);
      for (const path of ['healthz', 'readyz']) expect((await fetch(`http://${httpAddress}/${path}`)).status).toBe(200);
      const metrics = await (await fetch(`http://${httpAddress}/metrics`)).text();
      expect(metrics).toContain('synod_launcher_watching{namespace="kube-public"} 0');
      expect(metrics).toContain('synod_launcher_watching{namespace="shop"} 1');
    });
  });
}
