import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job, SynodClient } from '@synod/client';
import { CONFIDENTIAL } from '../harness/closed-cluster.js';
import { busyboxImage, oneProgramImage } from '../harness/kubernetes/bare-images.js';
import { METHODS } from '../harness/raw-caller.js';
import { until, untilPasses } from '../index.js';
import { checkUnderKills } from './chaos.spec-support.js';
import { greedyHello, startCuriousJob } from './credential.spec-support.js';
import { checkImportedCronJob } from './cronjobs.spec-support.js';
import { podsMissing, startPodCluster } from './pod-cluster.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod, PodJobs, statesOf, UNTIL_RELEASED } from './pod-jobs.js';
import { API } from './pod-namespace.js';
import { describePolicies } from './policies.spec-support.js';
import { BUSYBOX } from './templates.js';

const SHORT_LEASE_MS = 5_000;
const describeWithPods = podsMissing === undefined ? describe : describe.skip;

describeWithPods('jobs in pods (3 coordinators, 1 launcher, a real API server, a stand-in kubelet)', () => {
  let pods: PodCluster;
  let jobs: PodJobs;
  let client: SynodClient;

  beforeAll(async () => {
    pods = await startPodCluster();
    jobs = new PodJobs(pods);
    client = pods.cluster.client;
    await pods.startLauncher('l1');
  });
  afterEach(() => pods.node.labels.clear());
  afterAll(() => pods.stop());

  const onSpareNode = (script: string) => inPod(script, { podTemplate: 'spare' });
  const addSpareNode = () => pods.node.labels.set('pool', 'spare');
  const lastMessageOf = ({ attempts }: Job) => attempts.at(-1)?.message;
  const untilDeleted = (name: string) =>
    until(`${name} to be deleted`, async () => !(await pods.namesOf('pods')).includes(name) || undefined);

  describe('what a job gets', () => {
    it('a job gets its script, parameters, files, secrets and input, and no secret stands in its pod', async () => {
      await client.secrets.set('password', { value: 'named-value', queues: ['default'] });
      const path = join(pods.cluster.directory, 'job.json');
      writeFileSync(join(pods.cluster.directory, 'data.txt'), 'from-a-file');
      const job = {
        image: BUSYBOX,
        script: 'echo "$(cat data.txt) $SYNOD_PARAM_REGION $NAMED $MARKED $1 $(cat)" | tee "$SYNOD_RESULT"',
        args: ['an argument'],
        stdin: 'input',
        files: ['data.txt'],
        params: { region: { default: 'eu' } },
        env: { MARKED: 'marked-value' },
        secretEnv: ['MARKED'],
        secrets: { NAMED: 'cluster:password' },
      };
      writeFileSync(path, JSON.stringify(job));
      const submitted = await pods.cli('submit', path, '--param', 'region=north');
      expect(submitted).toMatchObject({ status: 0 });
      const { jobId, state, attempts } = await jobs.ended(submitted.stdout.trim());
      const line = 'from-a-file north [synod:secret] [synod:secret] an argument input\n';
      expect([state, await jobs.stdoutOf(jobId)]).toEqual(['succeeded', line]);
      expect(Buffer.from(attempts.at(-1)?.result ?? []).toString()).toMatch(/^from-a-file north .* an argument input/);
      const pod = pods.node.seen.get(await jobs.untilPod(jobId));
      expect(JSON.stringify(pod)).not.toMatch(/named-value|marked-value|kube-api-access/);
    });

    it('a file reaches a step whose image has no shell, no C library and no Node', async () => {
      pods.images.set('images.test/awk', oneProgramImage(pods.busybox, 'awk'));
      const path = join(pods.cluster.directory, 'steps.json');
      const printInput = 'BEGIN { getline text < (ENVIRON["SYNOD_INPUTS"] "/make/made"); print text }';
      const steps = {
        make: { image: BUSYBOX, script: 'printf content > made', outputs: ['made'] },
        read: { image: 'images.test/awk', needs: ['make'], exec: { command: 'awk', args: [printInput] } },
      };
      writeFileSync(path, JSON.stringify({ jobs: steps }));
      const submitted = await pods.cli('submit', path);
      expect(submitted).toMatchObject({ status: 0 });
      const jobId = submitted.stdout.trim();
      expect(await jobs.ended(`${jobId}.read`)).toMatchObject({ state: 'succeeded' });
      expect(await jobs.stdoutOf(`${jobId}.read`)).toBe('content\n');
    });

    it("the job sees its image's NODE_OPTIONS and LD_PRELOAD, and the runtime doesn't", async () => {
      const env = { NODE_OPTIONS: '--require=/missing.js', LD_PRELOAD: '/missing.so' };
      pods.images.set('images.test/preloading', busyboxImage(pods.busybox, env));
      const script =
        'echo "$NODE_OPTIONS $LD_PRELOAD"; grep -c pod.bundle /proc/$PPID/cmdline; cat /proc/$PPID/environ';
      const { jobId, state } = await jobs.run({ exec: inPod(script, { image: 'images.test/preloading' }) });
      expect([state, await jobs.stdoutOf(jobId)]).toEqual(['succeeded', '--require=/missing.js /missing.so\n1\n']);
    });

    it('a running job shows its output, is no worker in the list, and gets SIGTERM when it is cancelled', async () => {
      const jobId = await jobs.submit({ exec: inPod(`trap 'echo bye; exit' TERM; echo hello; ${UNTIL_RELEASED}`) });
      await jobs.untilPrinted(jobId, /hello/);
      const { stdout } = await pods.cli('worker', 'list');
      expect(stdout).toMatch(/^l1 .* pods /m);
      expect(stdout).not.toContain(await jobs.untilPod(jobId));
      await client.cancel(jobId);
      expect(statesOf(await jobs.ended(jobId))).toEqual(['cancelled']);
      expect(await jobs.stdoutOf(jobId)).toBe('hello\nbye\n');
    });

    it('a failed attempt is retried in another pod', async () => {
      const retry = { maxAttempts: 2, initialMs: 1 };
      const { attempts } = await jobs.run({ retry, exec: inPod('[ "$SYNOD_ATTEMPT" = 2 ] || exit 3') });
      expect(attempts).toMatchObject([{ state: 'failed', exitCode: 3 }, { state: 'succeeded' }]);
      expect(attempts[0]?.pod?.name).not.toBe(attempts[1]?.pod?.name);
    });

    it('a short job that prints 10 MiB keeps all its output after its pod is gone', async () => {
      const script = `yes ${'x'.repeat(63)} | head -c ${10 * 2 ** 20}`;
      const { jobId, state } = await jobs.run({ exec: inPod(script) });
      await untilDeleted(await jobs.untilPod(jobId));
      const stdout = await jobs.stdoutOf(jobId);
      expect([state, stdout.length]).toEqual(['succeeded', 10 * 2 ** 20]);
      expect(new Set(stdout.trimEnd().split('\n'))).toEqual(new Set(['x'.repeat(63)]));
    });

    it('a second container that never ends keeps neither the job nor its pod', async () => {
      const { jobId, state } = await jobs.run({ exec: inPod('true', { podTemplate: 'meshed' }) });
      expect(state).toBe('succeeded');
      await untilDeleted(await jobs.untilPod(jobId));
    });
  });

  describe('waiting', () => {
    it("explain names an unschedulable pod, and the wait doesn't count towards the timeout", async () => {
      const timeoutMs = 2_000;
      const jobId = await jobs.submit({ startToCloseTimeoutMs: timeoutMs, exec: onSpareNode(UNTIL_RELEASED) });
      const name = await jobs.untilPod(jobId);
      const createdAtMs = Date.now();
      expect(await jobs.untilExplained(jobId, /Unschedulable: 0\/1 nodes are available/)).toContain(name);
      await until('a wait longer than the timeout', () => Date.now() > createdAtMs + timeoutMs || undefined);
      addSpareNode();
      const job = await jobs.ended(jobId);
      expect(statesOf(job)).toEqual(['timedOut']);
      expect(job.durationMs).toBeGreaterThan(timeoutMs / 2);
    });

    it('explain names an image that cannot be pulled, and the job runs once it can', async () => {
      const jobId = await jobs.submit({ exec: inPod('true', { image: 'images.test/late' }) });
      const name = await jobs.untilPod(jobId);
      expect(await jobs.untilExplained(jobId, /ImagePullBackOff: .*images.test\/late/)).toContain(name);
      pods.images.set('images.test/late', busyboxImage(pods.busybox));
      expect(statesOf(await jobs.ended(jobId))).toEqual(['succeeded']);
    });

    it('explain names an exceeded quota, and the job runs once the quota is lifted', async () => {
      const quota = { metadata: { name: 'none' }, spec: { hard: { pods: 0 }, scopes: ['Terminating'] } };
      await pods.plane.call('POST', `${API}/resourcequotas`, quota);
      const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
      const restricted = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
      const containers = [{ name: 'probe', image: 'probe', securityContext: restricted }];
      const probe = { metadata: { name: 'probe' }, spec: { activeDeadlineSeconds: 1, securityContext, containers } };
      await untilPasses('the quota to be in force', () =>
        expect(pods.plane.call('POST', `${API}/pods?dryRun=All`, probe)).rejects.toThrow('exceeded quota: none'),
      );
      const jobId = await jobs.submit({ exec: inPod('true', { podTemplate: 'terminating' }) });
      const explanation = await jobs.untilExplained(jobId, /exceeded quota: none/);
      await pods.plane.call('DELETE', `${API}/resourcequotas/none`);
      expect(statesOf(await jobs.ended(jobId))).toEqual(['succeeded']);
      expect(explanation).toContain(`its pod ${await jobs.untilPod(jobId)}`);
    });

    it("a job fails with Kubernetes' reason when its pod misses the start deadline", async () => {
      const templates = {
        default: { queues: ['hasty'] },
        hasty: { queues: ['hasty'], spec: { nodeSelector: { a: 'b' } } },
      };
      await pods.startLauncher('l2', ['--start-timeout=5s'], templates);
      const job = await jobs.run({ queue: 'hasty', exec: inPod('true', { podTemplate: 'hasty' }) });
      expect(statesOf(job)).toEqual(['failed']);
      expect(lastMessageOf(job)).toMatch(/did not start in time: Unschedulable/);
      await untilDeleted(await jobs.untilPod(job.jobId));
      await pods.cluster.process('l2').end('SIGTERM');
    });

    it('a job that was cancelled while its pod waited never starts, even if the pod does', async () => {
      const jobId = await jobs.submit({ exec: onSpareNode(UNTIL_RELEASED) });
      const name = await jobs.untilPod(jobId);
      await until('the Secret', async () => (await pods.namesOf('secrets')).includes(name) || undefined);
      const launcher = pods.cluster.process('l1');
      launcher.kill('SIGSTOP');
      try {
        await client.cancel(jobId);
        addSpareNode();
        expect(await until('the end of the pod', () => pods.node.pod(name).containers.get('job')?.exitCode)).toBe(1);
      } finally {
        launcher.kill('SIGCONT');
      }
      expect(await jobs.ended(jobId)).toMatchObject({ state: 'cancelled' });
      await untilDeleted(name);
      expect(jobs.trace(jobId)).toEqual([]);
    });

    it('an atMostOnce job whose waiting pod is deleted still runs once', async () => {
      const jobId = await jobs.submit({ mode: 'atMostOnce', exec: onSpareNode(UNTIL_RELEASED) });
      await pods.plane.call('DELETE', `${API}/pods/${await jobs.untilPod(jobId)}`);
      addSpareNode();
      expect(await jobs.release(jobId)).toMatchObject({ state: 'succeeded', lostAttempts: 0 });
      expect(jobs.trace(jobId)).toHaveLength(1);
    });

    it("a queue's limit counts the pods that wait", async () => {
      await client.queues.set('narrow', { maxRunning: 2 });
      const jobIds = await client.submitMany(
        Array.from({ length: 5 }, () => ({ queue: 'narrow', exec: onSpareNode('') })),
      );
      expect(await jobs.run({ exec: inPod('true') })).toMatchObject({ state: 'succeeded' });
      const created = [...pods.node.seen.values()].filter(
        ({ metadata }) => metadata.labels?.['synod/queue'] === 'narrow',
      );
      expect(created).toHaveLength(2);
      for (const jobId of jobIds.toReversed()) await client.cancel(jobId);
    });

    it("a job with mounts waits for a host, says why, and doesn't block the jobs behind it", async () => {
      const exec = { image: BUSYBOX, command: 'true' };
      const jobId = await jobs.submit({ exec: { ...exec, mounts: [{ source: '/srv', target: '/srv' }] } });
      expect(await jobs.run({ exec })).toMatchObject({ state: 'succeeded' });
      await jobs.untilExplained(jobId, /no pod can run it, because it mounts a host's files/);
      expect((await client.get(jobId)).attempts).toEqual([]);
      await client.cancel(jobId);
    });

    it('only a queue with the grant can use a template', async () => {
      const exec = inPod('true', { podTemplate: 'payroll' });
      const jobId = await jobs.submit({ exec });
      expect(await jobs.run({ queue: 'payroll', exec })).toMatchObject({ state: 'succeeded' });
      await jobs.untilExplained(jobId, /the pod template payroll is not granted to the queue default/);
      expect((await client.get(jobId)).attempts).toEqual([]);
      await client.cancel(jobId);
    });
  });

  describePolicies(() => pods);

  describe('moving from CronJobs', () => {
    it("an imported CronJob runs in a pod that equals its own, apart from Synod's additions", () =>
      checkImportedCronJob(pods));

    it("a submission without a command is told how to look up its image's entrypoint", async () => {
      const advice: unknown = expect.stringMatching(/ENTRYPOINT.*docker image inspect/);
      const waiting = await pods.cli('submit', '--image', BUSYBOX);
      await client.cancel(waiting.stdout.trim());
      expect(waiting).toMatchObject({ status: 0, stderr: advice });
      for (const flags of [['--pod-template=spare'], ['--resource=cpu=1']])
        expect(await pods.cli('submit', '--image', BUSYBOX, ...flags)).toMatchObject({ stdout: '', stderr: advice });
    });
  });

  describe("a pod's credential", () => {
    let scene: Awaited<ReturnType<typeof startCuriousJob>>;

    beforeAll(async () => {
      scene = await startCuriousJob(pods);
    });
    afterAll(() => scene.finish());

    it("no method accepts a pod's credential for another job", async () => {
      const { other, bundleId } = scene;
      // One request serves all methods, because each serializer ignores the fields that its message doesn't have.
      const request = { ...other, hello: greedyHello(other), sha256: bundleId, queue: 'default', name: 'other' };
      const notDenied: Record<string, string> = {};
      for (const name of METHODS.keys()) {
        const { status, text } = await scene.call(name, request);
        expect(text).not.toContain(CONFIDENTIAL);
        if (status !== 'PERMISSION_DENIED' && status !== 'UNAUTHENTICATED') notDenied[name] = status;
      }
      expect(notDenied).toEqual({
        getStamp: 'OK',
        // Anyone may try to sign in.
        listSignInProviders: 'OK',
        beginSignIn: 'NOT_FOUND',
        finishSignIn: 'INVALID_ARGUMENT',
        // A push names no job, only the id that a coordinator has sent with its request for output.
        pushLogs: 'INVALID_ARGUMENT',
      });
    });

    it.each([
      ['downloadAttemptBundle', 'bundleId'],
      ['downloadAttemptValue', 'valueId'],
    ] as const)("%s serves a pod only its own job's data", async (method, id) => {
      const { curious, other } = scene;
      const sha256 = scene[id];
      expect(await scene.call(method, { ...other, sha256 }, other.credential)).toMatchObject({ status: 'OK' });
      for (const { workerId } of [curious, other]) {
        for (const { attempt } of [curious, other]) {
          const { status } = await scene.call(method, { workerId, attempt, sha256 });
          expect(['PERMISSION_DENIED', 'NOT_FOUND', 'FAILED_PRECONDITION']).toContain(status);
        }
      }
    });

    it("a pod's credential opens no session for a second process, another pod or a launcher", async () => {
      const { curious, other } = scene;
      const hello = greedyHello(curious);
      const reasonFor = async (change: object, credential?: string) =>
        (await scene.call('session', { hello: { ...hello, ...change } }, credential)).reason;
      expect(await reasonFor({ incarnation: hello.incarnation + 1 })).toBe('CLAIM_REFUSED');
      expect(await reasonFor({ workerId: 'l1' })).toBe('OTHER_NAME');
      const renamed = curious.credential.replace(curious.workerId, other.workerId);
      expect(await reasonFor(greedyHello(other), renamed)).toBe('TOKEN_INVALID');
    });

    it("a job that takes over its pod's session gets no other job, and can't report for one", async () => {
      const received = JSON.stringify(await scene.takeOverSession());
      expect(received).not.toContain(scene.waitingId);
      expect(statesOf(await client.get(scene.other.jobId))).toEqual(['running']);
    });

    it('a pod holds nothing of another job, and its credential ends with its attempt', async () => {
      const { curious } = scene;
      expect(await jobs.release(curious.jobId)).toMatchObject({ state: 'succeeded' });
      await untilDeleted(curious.workerId);
      expect(await jobs.stdoutOf(curious.jobId)).not.toContain(CONFIDENTIAL);
      expect(await scene.call('session', { hello: greedyHello(curious) })).toMatchObject({ reason: 'TOKEN_INVALID' });
      const objects = JSON.stringify([...pods.node.seen.values()]);
      for (const secret of [CONFIDENTIAL, curious.credential]) expect(objects).not.toContain(secret);
    });
  });

  describe('faults', () => {
    /** Lets the second attempt run, and checks that the first one was lost and had stopped before. */
    async function expectSuccessorWithoutOverlap(jobId: string): Promise<Job> {
      await jobs.untilWriting(jobId, 2);
      await jobs.untilWrittenFor(jobId, 500);
      const job = await jobs.release(jobId);
      expect(statesOf(job)).toEqual(['lost', 'succeeded']);
      expect(jobs.writers(jobId)).toEqual([1, 2]);
      return job;
    }

    it('an eviction is a loss, although the command exits with 0', async () => {
      const jobId = await jobs.submit({ exec: inPod(`trap 'exit 0' TERM; ${UNTIL_RELEASED}`) });
      const name = await jobs.untilWriting(jobId);
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
      await pods.plane.call('POST', `${API}/pods/${name}/eviction`, eviction);
      const job = await expectSuccessorWithoutOverlap(jobId);
      expect(job.attempts[0]?.message).toContain('EvictionByEvictionAPI');
      expect(job.lostAttempts).toBe(0);
    });

    it.each(['running', 'frozen'])(
      'a pod that is cut off stops before its successor starts (Node %s)',
      async (node) => {
        const jobId = await jobs.submit({
          lostAfterMs: SHORT_LEASE_MS,
          exec: inPod(`trap '' TERM; ${UNTIL_RELEASED}`),
        });
        const name = await jobs.untilWriting(jobId);
        pods.node.unattended.add(name);
        pods.node.pod(name).cutOff();
        if (node === 'frozen') process.kill(jobs.runtimePid(name), 'SIGSTOP');
        await expectSuccessorWithoutOverlap(jobId);
        pods.node.unattended.delete(name);
      },
    );

    it('a running pod whose object is deleted by force keeps its job until its lease lapses', async () => {
      const jobId = await jobs.submit({ lostAfterMs: SHORT_LEASE_MS, exec: inPod(UNTIL_RELEASED) });
      const name = await jobs.untilWriting(jobId);
      pods.node.unattended.add(name);
      await pods.plane.call('DELETE', `${API}/pods/${name}?gracePeriodSeconds=0`);
      // The launcher has reported the deletion by the time that it has run another job.
      await jobs.run({ exec: inPod('true') });
      expect(statesOf(await client.get(jobId))).toEqual(['running']);
      pods.node.pod(name).cutOff();
      await expectSuccessorWithoutOverlap(jobId);
      pods.node.unattended.delete(name);
    });

    it('a running pod survives the death of its launcher and of the leader', async () => {
      const { cluster } = pods;
      const lostAfterMs = 10_000;
      const jobId = await jobs.submit({ lostAfterMs, exec: inPod(UNTIL_RELEASED) });
      const name = await jobs.untilWriting(jobId);
      const leader = await cluster.leader();
      await Promise.all([cluster.process('l1').end('SIGKILL'), cluster.process(leader).end('SIGKILL')]);
      try {
        await jobs.untilWrittenFor(jobId, lostAfterMs);
      } finally {
        await cluster.startMember(leader);
        await pods.startLauncher('l1');
      }
      expect(statesOf(await jobs.release(jobId))).toEqual(['succeeded']);
      await untilDeleted(name);
    });

    it('a launcher whose watch has stalled in silence still learns that a pod was deleted', async () => {
      const jobId = await jobs.submit({ exec: onSpareNode('true') });
      const name = await jobs.untilPod(jobId);
      await jobs.untilExplained(jobId, /Unschedulable/);
      pods.apiProxy.stall();
      await pods.plane.call('DELETE', `${API}/pods/${name}`);
      addSpareNode();
      expect(await jobs.ended(jobId)).toMatchObject({ state: 'succeeded', lostAttempts: 0 });
    });

    it('8 jobs end without overlap or leftovers while the launcher, the leader and the API server are killed', () =>
      checkUnderKills(pods, { count: 8, rounds: 1, launchers: ['l1'] }));
  });
});
