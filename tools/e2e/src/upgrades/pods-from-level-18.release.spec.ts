import { HANG_LIMIT_MS } from '@synod/testkit';
import { earlierApps, featureLevels, restartCoordinator } from '../harness/earlier.js';
import { untilPasses } from '../index.js';
import { podsMissing, startPodCluster } from '../pods/pod-cluster.js';
import type { PodCluster } from '../pods/pod-cluster.js';
import { inPod, PodJobs, statesOf, UNTIL_RELEASED } from '../pods/pod-jobs.js';
import { API } from '../pods/pod-namespace.js';
import { BUSYBOX } from '../pods/templates.js';

const RELEASED_LEVEL = 18;
const RESTRICTED = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
const SHARED = {
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 1000,
    runAsGroup: 1000,
    fsGroup: 1000,
    seccompProfile: { type: 'RuntimeDefault' },
  },
  volumes: [{ name: 'shared', persistentVolumeClaim: { claimName: 'shared' } }],
  containers: [{ name: 'job', volumeMounts: [{ name: 'shared', mountPath: '/shared' }] }],
};

/** These are written for the release, so they must not follow later changes to templates. */
const RELEASED_TEMPLATES = {
  default: { spec: { imagePullSecrets: [{ name: 'login' }] } },
  shared: { queues: ['*'], spec: SHARED },
  spare: { queues: ['*'], spec: { ...SHARED, nodeSelector: { pool: 'spare' } } },
  detailed: {
    queues: ['default'],
    metadata: { labels: { team: 'shop' }, annotations: { 'karpenter.sh/do-not-disrupt': 'true' } },
    spec: {
      restartPolicy: 'Never',
      activeDeadlineSeconds: 3_600,
      terminationGracePeriodSeconds: 20,
      initContainers: [{ name: 'prepare', image: BUSYBOX, command: ['true'], securityContext: RESTRICTED }],
      containers: [
        {
          name: 'job',
          env: [{ name: 'REGION', value: 'north' }],
          resources: { requests: { cpu: '250m' }, limits: { memory: '512Mi' } },
        },
      ],
    },
  },
};

const released = podsMissing === undefined ? earlierApps('bb69ad56a041f63f47447208f77b68f04a9c0da0') : undefined;

(released === undefined ? describe.skip : describe)('an upgrade of jobs in pods from feature level 18', () => {
  let pods: PodCluster;
  let jobs: PodJobs;
  let running: string;
  let evicted: string;
  let waiting: string;

  /** The job survives any pause of the cluster. */
  const submit = (script: string, podTemplate: string) =>
    jobs.submit({ lostAfterMs: HANG_LIMIT_MS, exec: inPod(script, { podTemplate }) });
  const runtimeImageOf = async (jobId: string) =>
    pods.node.seen.get(await jobs.untilPod(jobId))?.spec.initContainers?.[0]?.image;

  beforeAll(async () => {
    pods = await startPodCluster({ apps: released });
    jobs = new PodJobs(pods);
    await pods.startLauncher('l1', [], RELEASED_TEMPLATES);
    running = await submit(`echo before; ${UNTIL_RELEASED}; echo after`, 'shared');
    evicted = await submit(UNTIL_RELEASED, 'shared');
    waiting = await submit(UNTIL_RELEASED, 'spare');
    await jobs.untilWriting(running);
    await jobs.untilWriting(evicted);
    await jobs.untilPod(waiting);
  });
  afterAll(() => pods.stop());

  // Helm restarts launchers and coordinators at the same time, and the launchers finish first.
  it('a new launcher runs jobs for the released coordinators', async () => {
    await pods.cluster.process('l1').end('SIGTERM');
    pods.cluster.apps = undefined;
    await pods.startLauncher('l1', [], RELEASED_TEMPLATES);
    const jobId = await submit('true', 'shared');
    expect(statesOf(await jobs.ended(jobId))).toEqual(['succeeded']);
    expect(await runtimeImageOf(jobId)).not.toBe(await runtimeImageOf(running));
    expect(await featureLevels(pods.cluster)).toEqual([RELEASED_LEVEL]);
  });

  it('a pod of the release runs through the upgrade of all coordinators, and succeeds at its first attempt', async () => {
    const { cluster } = pods;
    for (const id of cluster.coordinatorIds()) await restartCoordinator(cluster, id, undefined);
    await untilPasses('a higher feature level', async () => {
      expect(Math.min(...(await featureLevels(cluster)))).toBeGreaterThan(RELEASED_LEVEL);
    });
    expect(statesOf(await jobs.release(running))).toEqual(['succeeded']);
    expect(jobs.writers(running)).toEqual([1]);
    expect(await jobs.stdoutOf(running)).toBe('before\nafter\n');
  });

  it('the eviction of a pod of the release costs its job nothing', async () => {
    const name = await jobs.untilPod(evicted);
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    await pods.plane.call('POST', `${API}/pods/${name}/eviction`, eviction);
    await jobs.untilWriting(evicted, 2);
    const job = await jobs.release(evicted);
    expect([statesOf(job), job.lostAttempts]).toEqual([['lost', 'succeeded'], 0]);
  });

  it('a job whose pod waited for a node during the upgrade runs once', async () => {
    pods.node.labels.set('pool', 'spare');
    expect(await jobs.release(waiting)).toMatchObject({ state: 'succeeded', lostAttempts: 0 });
    expect(jobs.trace(waiting)).toHaveLength(1);
  });

  it('new jobs run with the templates of the release, and no pod is left', async () => {
    const jobId = await submit('echo "$REGION"', 'detailed');
    expect(statesOf(await jobs.ended(jobId))).toEqual(['succeeded']);
    expect(await jobs.stdoutOf(jobId)).toBe('north\n');
    expect(pods.node.seen.get(await jobs.untilPod(jobId))).toMatchObject({
      metadata: RELEASED_TEMPLATES.detailed.metadata,
      spec: { activeDeadlineSeconds: 3_600, initContainers: [{ name: 'synod-install' }, { name: 'prepare' }] },
    });
    expect(statesOf(await jobs.run({ exec: { image: BUSYBOX, command: 'true' } }))).toEqual(['succeeded']);
    await jobs.untilNothingIsLeft();
  });
});
