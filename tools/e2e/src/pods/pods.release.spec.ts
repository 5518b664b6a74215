import { until } from '../index.js';
import { checkUnderKills } from './chaos.spec-support.js';
import { describeEnds } from './ends.spec-support.js';
import { describeImportedSchedules } from './imported-schedules.spec-support.js';
import { describeOwner } from './owner.spec-support.js';
import { podsMissing, startPodCluster } from './pod-cluster.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod } from './pod-jobs.js';
import { API } from './pod-namespace.js';
import { describeWaiting } from './waiting.spec-support.js';

const WINDOW_MS = 10_000;
const CHAOS_LIMIT_MS = 3_600_000;
const describeWithPods = podsMissing === undefined ? describe : describe.skip;

describeWithPods(
  'rare cases of jobs in pods (3 coordinators, 1 launcher, a real API server, a stand-in kubelet)',
  () => {
    let pods: PodCluster;

    beforeAll(async () => {
      pods = await startPodCluster();
      await pods.startLauncher('l1');
    });
    afterEach(() => pods.node.labels.clear());
    afterAll(() => pods.stop());

    describeWaiting(() => pods);
    describeOwner(() => pods);
    describeImportedSchedules(() => pods);
    describeEnds(() => pods);
  },
);

describeWithPods('many jobs in pods (3 coordinators, a real API server, a stand-in kubelet)', () => {
  let pods: PodCluster;

  beforeAll(async () => {
    pods = await startPodCluster();
  });
  afterAll(() => pods.stop());

  /** Submits unschedulable jobs, and waits until the cluster knows why each of them waits. */
  async function addWaitingJobs(count: number): Promise<void> {
    const { client } = pods.cluster;
    const spec = { queue: 'waiting', exec: inPod('true', { podTemplate: 'spare' }) };
    for (const jobId of await client.submitMany(Array.from({ length: count }, () => spec))) {
      await until(
        `the reason of ${jobId}`,
        async () => (await client.get(jobId)).attempts.at(-1)?.pod?.status || undefined,
      );
    }
  }

  /** Returns the verbs of the launchers' requests in the next ten seconds, without the dry runs of templates. */
  async function nextRequests(): Promise<string[]> {
    const fromMs = Date.now();
    const receivedSince = (ms: number) =>
      pods.launcherRequests().filter(({ requestReceivedTimestamp: time }) => Date.parse(time) >= ms);
    await until('a request after the window', () => receivedSince(fromMs + WINDOW_MS)[0]);
    const inWindow = receivedSince(fromMs).filter((it) => Date.parse(it.requestReceivedTimestamp) < fromMs + WINDOW_MS);
    // Each dry run first gets the namespace, for the pod's owner.
    return inWindow
      .filter(({ requestURI }) => !requestURI.includes('dryRun') && requestURI !== API)
      .map(({ verb }) => verb);
  }

  it(
    '200 jobs end without overlap or leftovers while launchers, leaders and the API server are killed',
    async () => {
      const launchers = ['l1', 'l2'];
      for (const id of launchers) await pods.startLauncher(id);
      try {
        await checkUnderKills(pods, { count: 200, rounds: 5, launchers });
      } finally {
        for (const id of launchers) await pods.cluster.process(id).end('SIGTERM');
      }
    },
    CHAOS_LIMIT_MS,
  );

  it('a launcher sends the API server no more requests while 1,000 pods wait than while 10 do', async () => {
    await pods.startLauncher('l3', ['--capacity=1000']);
    await addWaitingJobs(10);
    const withFew = await nextRequests();
    await addWaitingJobs(990);
    const withMany = await nextRequests();
    expect(await pods.namesOf('pods')).toHaveLength(1_000);
    // A window holds one periodic request more or fewer, depending on when it begins.
    expect(withMany.length).toBeLessThanOrEqual(withFew.length + 1);
  });
});
