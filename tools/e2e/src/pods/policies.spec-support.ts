import type { JobSpec } from '@synod/client';
import { untilPasses } from '../index.js';
import { createCountedQuota } from './counted-quota.spec-support.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod, PodJobs } from './pod-jobs.js';
import { createPodNamespace } from './pod-namespace.js';
import { BUSYBOX } from './templates.js';

interface Amounts {
  readonly requests?: object;
  readonly limits?: object;
}

interface NamespaceLimits {
  readonly limitRange?: object;
  readonly quota?: object;
  /** The memory that a pod of the application requests. */
  readonly applicationMiB?: number;
}

interface ResourceCase extends NamespaceLimits {
  readonly claim: string;
  /** The template's `spec`. */
  readonly spec?: object;
  readonly requestMiB?: number;
  readonly limitMiB?: number;
  /** The resources of the job's container in the admitted pod. */
  readonly expected: Amounts;
  /** The admitted pod's amounts for all its containers together. */
  readonly expectedForPod?: Amounts;
}

const MIB = 2 ** 20;
const LAUNCHER = 'policies';
const ADMISSION = '/apis/admissionregistration.k8s.io/v1';
const RESTRICTED = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
/** No node has this label, so such a pod is admitted but never runs. */
const UNSCHEDULABLE = { nodeSelector: { pool: 'none' } };
const GPU = { 'nvidia.com/gpu': '1' };

const memory = (mebibytes: number) => ({ memory: `${mebibytes}Mi` });
/** The overhead on processors, which no case refuses unless it says so, and this much memory. */
const requests = (mebibytes: number) => ({ cpu: '100m', ...memory(mebibytes) });
const jobWith = (fields: object) => ({ containers: [{ name: 'job', ...fields }] });

const RESOURCE_CASES: readonly ResourceCase[] = [
  {
    claim: 'a LimitRange with room keeps the overhead',
    limitRange: { type: 'Container', min: memory(64), max: memory(612) },
    limitMiB: 500,
    expected: { requests: requests(612), limits: memory(612) },
  },
  {
    claim: "a LimitRange's default requests and limits get the overhead",
    limitRange: { type: 'Container', defaultRequest: { cpu: '500m', memory: '1Gi' }, default: { memory: '2Gi' } },
    expected: { requests: { cpu: '600m', ...memory(1_136) }, limits: memory(2_160) },
  },
  {
    claim: "a LimitRange's defaults stay as they are if they are also its maximum",
    limitRange: { type: 'Container', max: memory(500) },
    expected: { requests: requests(500), limits: memory(500) },
  },
  {
    claim: 'a quota that needs a request admits a job without any, although it refuses the plain pod',
    quota: { 'requests.memory': '1000Mi' },
    expected: { requests: requests(112) },
  },
  {
    claim: "a limit at a LimitRange's maximum loses its overhead, and a lower request keeps it",
    limitRange: { type: 'Container', max: memory(500) },
    requestMiB: 100,
    limitMiB: 500,
    expected: { requests: requests(212), limits: memory(500) },
  },
  {
    claim: "a request at a LimitRange's default limit keeps its overhead",
    limitRange: { type: 'Container', default: memory(500) },
    requestMiB: 500,
    expected: { requests: requests(612), limits: memory(612) },
  },
  {
    claim: "a LimitRange's ratio admits its defaults with the overhead",
    limitRange: {
      type: 'Container',
      default: memory(500),
      defaultRequest: memory(250),
      maxLimitRequestRatio: { memory: 2 },
    },
    expected: { requests: requests(362), limits: memory(612) },
  },
  {
    claim: "a LimitRange's maximum for the pod counts the template's other containers",
    limitRange: { type: 'Pod', max: memory(600) },
    spec: {
      containers: [{ name: 'proxy', image: BUSYBOX, securityContext: RESTRICTED, resources: { limits: memory(100) } }],
    },
    limitMiB: 500,
    expected: { requests: requests(500), limits: memory(500) },
  },
  {
    claim: "a request at the template's limit loses its overhead",
    spec: jobWith({ resources: { limits: memory(500) } }),
    requestMiB: 500,
    expected: { requests: requests(500), limits: memory(500) },
  },
  {
    claim: "a limit for the whole pod gets the overhead, and leaves room for the job's own",
    spec: { resources: { limits: memory(500) } },
    limitMiB: 500,
    expected: { requests: requests(612), limits: memory(612) },
    expectedForPod: { limits: memory(612) },
  },
  {
    claim: "a pod with a limit for the whole pod requests that much, and not a LimitRange's lower default",
    limitRange: { type: 'Container', defaultRequest: memory(200) },
    spec: { resources: { limits: memory(500) } },
    expected: { requests: requests(200) },
    expectedForPod: { requests: memory(612), limits: memory(612) },
  },
  {
    claim: "a limit for the whole pod loses its overhead at a LimitRange's maximum for the pod",
    limitRange: { type: 'Pod', max: memory(500) },
    spec: { resources: { limits: memory(500) } },
    expected: { requests: { cpu: '100m' } },
    expectedForPod: { limits: memory(500) },
  },
  {
    claim:
      "a quota that needs requests and limits, and has room for just the template's GPU and the job, admits the pod",
    quota: { 'requests.cpu': 1, 'limits.memory': '500Mi', 'requests.nvidia.com/gpu': 1 },
    spec: jobWith({ resources: { requests: { cpu: '100m', ...GPU }, limits: GPU } }),
    limitMiB: 500,
    expected: { requests: { ...requests(500), ...GPU }, limits: { ...memory(500), ...GPU } },
  },
  {
    claim: "a request loses its overhead if the application's pods leave a quota just that much room",
    quota: { 'requests.memory': '1000Mi' },
    applicationMiB: 500,
    requestMiB: 500,
    expected: { requests: requests(500) },
  },
];

/** What the namespace `hardened` demands of every container. */
const HARDENING = [
  'c.securityContext.runAsUser > 10000',
  'c.securityContext.readOnlyRootFilesystem',
  "'cpu' in c.resources.limits && 'memory' in c.resources.limits",
  "c.imagePullPolicy == 'Always'",
];

const OTHER_TEMPLATES = {
  hardened: {
    namespace: 'hardened',
    spec: jobWith({
      securityContext: { ...RESTRICTED, runAsUser: 10_001, readOnlyRootFilesystem: true },
      resources: { limits: { cpu: '1', ...memory(500) } },
    }),
  },
  'own-user': {
    namespace: 'baseline',
    spec: { securityContext: {}, ...jobWith({ securityContext: { readOnlyRootFilesystem: true } }) },
  },
  'nearly-full': { namespace: 'nearly-full' },
  misspelt: { spec: jobWith({ resources: { limts: memory(500) } }) },
  named: { metadata: { name: 'mine' } },
  'as-root': { namespace: 'relaxed-later', spec: { securityContext: {} } },
};

/** Tests pods under admission policies. Each policy has a namespace of its own, so that it affects no other test. */
export function describePolicies(cluster: () => PodCluster): void {
  describe('policies', () => {
    let pods: PodCluster;
    let jobs: PodJobs;

    beforeAll(async () => {
      pods = cluster();
      jobs = new PodJobs(pods);
      await Promise.all([
        ...RESOURCE_CASES.map((it, index) => createLimitedNamespace(pods, `case-${index}`, it)),
        createLimitedNamespace(pods, 'nearly-full', {
          limitRange: { type: 'Container', defaultRequest: memory(600) },
          quota: { 'requests.memory': '1000Mi' },
          applicationMiB: 500,
        }),
        createHardenedNamespace(pods),
        createPodNamespace(pods.plane, 'baseline', 'baseline'),
        createPodNamespace(pods.plane, 'relaxed-later'),
      ]);
      const ofCases = RESOURCE_CASES.map(
        ({ spec }, index) =>
          [`case-${index}`, { namespace: `case-${index}`, spec: { ...spec, ...UNSCHEDULABLE } }] as const,
      );
      const templates = [...ofCases, ...Object.entries(OTHER_TEMPLATES)];
      const granted = templates.map(([name, template]) => [name, { ...template, queues: ['*'] }] as const);
      await pods.startLauncher(LAUNCHER, [], Object.fromEntries(granted));
    });
    afterAll(() => pods.cluster.process(LAUNCHER).end('SIGTERM'));

    const shown = async () => (await pods.cli('worker', 'show', LAUNCHER)).stdout;

    it("a job runs under a policy on every container's user, root file system, limits and pull policy", async () => {
      const { jobId } = await jobs.run({ exec: inPod('id -u', { podTemplate: 'hardened', pull: 'always' }) });
      expect(await jobs.stdoutOf(jobId)).toBe('10001\n');
    });

    it("an empty securityContext runs a job as its image's user, also on a read-only root file system", async () => {
      const script = 'id -u; touch /file 2>&1; touch file';
      const { jobId, state } = await jobs.run({ exec: inPod(script, { podTemplate: 'own-user' }) });
      expect([state, await jobs.stdoutOf(jobId)]).toEqual(['succeeded', '0\ntouch: /file: Read-only file system\n']);
    });

    it("a job whose template has a misspelt field fails with the field's name", async () => {
      const { state, attempts } = await jobs.run({ exec: inPod('true', { podTemplate: 'misspelt' }) });
      expect([state, attempts[0]?.message]).toEqual(['failed', expect.stringContaining('resources.limts')]);
    });

    it('worker show gives the problem of a template for as long as it lasts', async () => {
      await untilPasses('the problems', async () => {
        const text = await shown();
        expect(text).toMatch(/template misspelt: .*unknown field .*resources\.limts/);
        expect(text).toContain('template named: Synod replaces metadata.name');
        expect(text).toMatch(/template as-root: .*violates PodSecurity/);
        expect(text).not.toMatch(/template (own-user|case-1):/);
      });
      const labels = { 'pod-security.kubernetes.io/enforce': 'baseline' };
      await pods.plane.call('PATCH', '/api/v1/namespaces/relaxed-later', { metadata: { labels } });
      await untilPasses('the end of a problem', async () => {
        expect((await shown()).match(/template (named|as-root):/g)).toEqual(['template named:']);
      });
    });

    it('a launcher with too many templates exits, and says why', async () => {
      const templates = Array.from({ length: 101 }, (_, index) => [`t${index}`, { queues: ['*'] }] as const);
      const launcher = await pods.spawnLauncher('crowded', [], Object.fromEntries(templates));
      expect(await launcher.waitForExit()).toMatchObject({ code: 1 });
      expect(launcher.stderr).toMatch(/the cluster refuses this launcher: .*templates.*100/);
    });

    it("a pod waits if a quota lacks room for the namespace's default request, although less would fit", async () => {
      const jobId = await jobs.submit({ exec: inPod('true', { podTemplate: 'nearly-full' }) });
      await jobs.untilExplained(jobId, /waits for room in the quota nearly-full/);
      await pods.cluster.client.cancel(jobId);
    });

    it.each(RESOURCE_CASES.map((it, index) => ({ ...it, podTemplate: `case-${index}` })))(
      '$claim',
      async ({ podTemplate, requestMiB, limitMiB, expected, expectedForPod }) => {
        const spec: JobSpec = {
          ...(requestMiB && { resources: { memory: requestMiB * MIB } }),
          exec: inPod('true', { podTemplate, ...(limitMiB && { limits: { memoryMaxBytes: limitMiB * MIB } }) }),
        };
        const jobId = await jobs.submit(spec);
        const pod = pods.node.seen.get(await jobs.untilPod(jobId));
        await pods.cluster.client.cancel(jobId);
        expect(pod?.spec.containers[0]).toHaveProperty('resources', expected);
        if (expectedForPod) expect(pod?.spec).toMatchObject({ resources: expectedForPod });
      },
    );
  });
}

async function createLimitedNamespace({ plane }: PodCluster, name: string, limits: NamespaceLimits) {
  const { limitRange, quota, applicationMiB } = limits;
  await createPodNamespace(plane, name);
  const api = `/api/v1/namespaces/${name}`;
  const metadata = { name };
  if (limitRange) await plane.call('POST', `${api}/limitranges`, { metadata, spec: { limits: [limitRange] } });
  if (applicationMiB) {
    const resources = { requests: memory(applicationMiB) };
    const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
    const containers = [{ name, image: BUSYBOX, resources, securityContext: RESTRICTED }];
    await plane.call('POST', `${api}/pods`, { metadata, spec: { ...UNSCHEDULABLE, securityContext, containers } });
  }
  const used = applicationMiB ? { 'requests.memory': `${applicationMiB}Mi` } : {};
  if (quota) await createCountedQuota(plane, { namespace: name, name, hard: quota, used });
}

async function createHardenedNamespace({ plane }: PodCluster): Promise<void> {
  const name = 'hardened';
  await createPodNamespace(plane, name, 'baseline');
  const containers = '(object.spec.containers + object.spec.?initContainers.orValue([]))';
  await plane.call('POST', `${ADMISSION}/validatingadmissionpolicies`, {
    metadata: { name },
    spec: {
      matchConstraints: {
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
        resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      },
      validations: HARDENING.map((rule) => ({ expression: `${containers}.all(c, ${rule})` })),
    },
  });
  await plane.call('POST', `${ADMISSION}/validatingadmissionpolicybindings`, {
    metadata: { name },
    spec: { policyName: name, validationActions: ['Deny'] },
  });
  const plain = { metadata: { name }, spec: { containers: [{ name, image: BUSYBOX }] } };
  await untilPasses('the policy to be in force', async () => {
    const trial = plane.call('POST', `/api/v1/namespaces/${name}/pods?dryRun=All`, plain);
    await expect(trial).rejects.toThrow('ValidatingAdmissionPolicy');
  });
}
