import { busyboxImage } from '../harness/kubernetes/bare-images.js';
import { until } from '../index.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod, PodJobs, statesOf, UNTIL_RELEASED } from './pod-jobs.js';
import { API } from './pod-namespace.js';

/** With a lease this long, only a launcher can end an attempt. */
const LOST_AFTER_MS = 3_600_000;
const SIGRTMIN_3 = 37;

function disruption(reason: string): object {
  return { conditions: [{ type: 'DisruptionTarget', status: 'True', reason }] };
}

/** Declares the tests of the ways in which Kubernetes ends a pod. */
export function describeEnds(cluster: () => PodCluster): void {
  describe('the end of a pod', () => {
    let pods: PodCluster;
    let jobs: PodJobs;

    beforeAll(() => {
      pods = cluster();
      jobs = new PodJobs(pods);
    });
    afterEach(() => pods.node.unattended.clear());

    /** As a kubelet does, this signals the job's container, and writes the reason only when the container has ended. */
    async function stopPod(name: string, signal: NodeJS.Signals | number, cause: object): Promise<void> {
      pods.node.unattended.add(name);
      const pod = pods.node.pod(name);
      const container = pod.containers.get('job');
      if (container?.firstPid === undefined) throw new Error(`${name} doesn't run`);
      process.kill(container.firstPid, signal);
      expect(await until(`the exit of ${name}`, () => container.exitCode)).toBe(143);
      await pods.plane.call('PATCH', `${API}/pods/${name}/status`, { status: { ...pod.status(), ...cause } });
    }

    it('a job that exceeds its storage limit fails with the reason and all its output, although it exits with 0', async () => {
      const exec = inPod(`trap 'seq 100000; exit 0' TERM; ${UNTIL_RELEASED}`);
      const jobId = await jobs.submit({ lostAfterMs: LOST_AFTER_MS, exec });
      const message = 'Pod ephemeral local storage usage exceeds the total limit of containers 1Gi.';
      await stopPod(await jobs.untilWriting(jobId), 'SIGTERM', { reason: 'Evicted', message });
      const { attempts } = await jobs.ended(jobId);
      expect(attempts).toMatchObject([{ state: 'failed', message: `Kubernetes stopped its pod: Evicted: ${message}` }]);
      expect((await jobs.stdoutOf(jobId)).trimEnd().split('\n')).toHaveLength(100_000);
    });

    it("an image's STOPSIGNAL reaches the job as SIGTERM, and a disruption costs the job nothing", async () => {
      const signals = ['SIGINT', 'SIGQUIT', 'SIGUSR1', 'SIGWINCH', SIGRTMIN_3] as const;
      const exec = inPod(`trap 'echo told; exit 1' TERM; ${UNTIL_RELEASED}`);
      const jobId = await jobs.submit({ lostAfterMs: LOST_AFTER_MS, maxLostAttempts: 1, exec });
      for (const [index, signal] of signals.entries()) {
        await stopPod(await jobs.untilWriting(jobId, index + 1), signal, disruption('PreemptionByScheduler'));
      }
      const { state, attempts } = await jobs.release(jobId);
      const ends = attempts.map(({ message, stdoutTail }) => [message, Buffer.from(stdoutTail).toString()]);
      expect(ends.slice(0, -1)).toEqual(
        signals.map(() => ['Kubernetes stopped its pod: PreemptionByScheduler', 'told\n']),
      );
      expect(state).toBe('succeeded');
    });

    it('the deletion of a running pod is a loss that counts', async () => {
      const jobId = await jobs.submit({ lostAfterMs: LOST_AFTER_MS, maxLostAttempts: 1, exec: inPod(UNTIL_RELEASED) });
      await pods.plane.call('DELETE', `${API}/pods/${await jobs.untilWriting(jobId)}`);
      const job = await jobs.ended(jobId);
      expect([job.state, statesOf(job)]).toEqual(['failed', ['lost']]);
      expect(job.attempts[0]?.message).toContain('the pod was deleted');
    });

    it('without a launcher, a job succeeds, and a stopped pod is a loss that counts after lostAfter', async () => {
      const succeeding = await jobs.submit({ exec: inPod(UNTIL_RELEASED) });
      const stopped = await jobs.submit({ lostAfterMs: 5_000, maxLostAttempts: 1, exec: inPod(UNTIL_RELEASED) });
      await jobs.untilWriting(succeeding);
      const name = await jobs.untilWriting(stopped);
      await pods.cluster.process('l1').end('SIGKILL');
      try {
        await stopPod(name, 'SIGTERM', disruption('EvictionByEvictionAPI'));
        expect(statesOf(await jobs.release(succeeding))).toEqual(['succeeded']);
        const job = await jobs.ended(stopped);
        expect([job.state, statesOf(job)]).toEqual(['failed', ['lost']]);
        expect(job.attempts[0]?.message).toContain('no launcher reported the reason');
      } finally {
        await pods.startLauncher('l1');
      }
    });

    it('a failing init container fails the attempt', async () => {
      const job = await jobs.run({ exec: inPod('true', { podTemplate: 'migrating' }) });
      expect(statesOf(job)).toEqual(['failed']);
      expect(job.attempts[0]?.message).toMatch(/the init container migrate failed .*no table/);
    });

    it('a pod whose node dies before the start is replaced', async () => {
      const image = 'images.test/on-a-dying-node';
      const jobId = await jobs.submit({ mode: 'atMostOnce', exec: inPod('true', { image }) });
      const name = await jobs.untilPod(jobId);
      await jobs.untilExplained(jobId, /ImagePullBackOff/);
      pods.node.unattended.add(name);
      await pods.plane.call('PATCH', `${API}/pods/${name}/status`, { status: disruption('DeletionByTaintManager') });
      await pods.plane.call('DELETE', `${API}/pods/${name}`);
      pods.images.set(image, busyboxImage(pods.busybox));
      expect(await jobs.ended(jobId)).toMatchObject({ state: 'succeeded', lostAttempts: 0 });
    });
  });
}
