import { join } from 'node:path';
import { ControlPlane } from '../harness/kubernetes/control-plane.js';
import { BUSYBOX_IMAGE } from '../harness/podman.js';
import { outputOf } from './guest.js';
import type { Guest } from './guest.js';
import { diagnosed } from './kubernetes/diagnosis.js';
import { API_SERVER_FLAGS, startNode } from './kubernetes/guest-node.js';
import { JOB_TEMPLATES, SHOP_NAMESPACE, SHOP_SECRET } from './kubernetes/job-templates.js';
import { BARE_IMAGE, buildJobImages, NOBODY_IMAGE, saveImages, SIGINT_IMAGE } from './kubernetes/node-images.js';
import { NODE_NAME } from './kubernetes/node-settings.js';
import { assignUser, POLICY_FLAGS } from './kubernetes/platform-user.js';
import { ServiceClient } from './kubernetes/service-client.js';
import type { Job } from './kubernetes/service-client.js';

const CHART = 'deploy/helm/synod';
const POD_NAMESPACE = 'synod-pods';
const LAUNCHER = 'synod-agent-launcher';
const JOB_PODS = 'app.kubernetes.io/managed-by=synod';
const UNTIL_TOLD = 'echo ready; until test -e /tmp/finish; do sleep 3; done';
const ARBITRARY_USER = 1_000_650_000;
/** This limit only ends a wait that hangs. */
const TIMEOUT = '--timeout=30m';
/** No lease lapses during a test, so each end of an attempt is one that the pod or the launcher has reported. */
const LOST_AFTER_MS = 60 * 60_000;

/** The node has one processor and no registry. With one coordinator, its own volume can be the value store. */
const VALUES = {
  image: { registry: 'localhost', tag: 'test', pullPolicy: 'Never' },
  coordinators: { replicas: 1, resources: { requests: { cpu: '100m' } } },
  valueStore: { location: '/data/values' },
  agents: { replicas: 0 },
  pods: { enabled: true, replicas: 1, templates: JOB_TEMPLATES },
};

function inBusybox(script: string, settings: object = {}): object {
  return { lostAfterMs: LOST_AFTER_MS, exec: { image: BUSYBOX_IMAGE, script, ...settings } };
}

describe('jobs in pods on a real kubelet', () => {
  let plane: ControlPlane;
  let guest: Guest;
  let client: ServiceClient;

  async function run(program: 'helm' | 'kubectl', args: readonly string[], stdin?: string): Promise<string> {
    const { status, stdout, stderr } = await plane.run(program, args, stdin);
    if (status !== 0) throw new Error(`${program} ${args.join(' ')} failed:\n${stdout}${stderr}`);
    return stdout;
  }

  const kubectl = (...args: string[]) => run('kubectl', ['--namespace=synod', ...args]);
  const inPodNamespace = (...args: string[]) => run('kubectl', [`--namespace=${POD_NAMESPACE}`, ...args]);

  async function deploy(values: object): Promise<void> {
    const flags = ['--install', '--namespace=synod', '--create-namespace', '--values=-', TIMEOUT];
    await run('helm', ['upgrade', 'synod', CHART, ...flags], JSON.stringify(values));
    await kubectl('rollout', 'status', 'statefulset/synod-coordinator', TIMEOUT);
    await kubectl('rollout', 'status', `statefulset/${LAUNCHER}`, TIMEOUT);
  }

  async function logIn(): Promise<ServiceClient> {
    const ca = await kubectl('get', 'secret/synod-client-tls', String.raw`-o=jsonpath={.data.ca\.crt}`);
    await guest.write('ca.crt', Buffer.from(ca, 'base64'));
    const bootstrap = ['synod', 'token', 'bootstrap', '--data=/data/synod'];
    await guest.write('token', await kubectl('exec', 'synod-coordinator-0', '--', ...bootstrap));
    return connect();
  }

  async function connect(): Promise<ServiceClient> {
    return new ServiceClient(guest, await kubectl('get', 'service/synod', '-o=jsonpath={.spec.clusterIP}'));
  }

  /** Submits a script that prints `ready`, waits for that line, and returns the job's id and its pod's name. */
  async function startJob(script: string): Promise<{ jobId: string; pod: string }> {
    const jobId = await client.submitSpec(inBusybox(script));
    const { attempts } = await client.untilState(jobId, 'running');
    await client.untilPrinted(jobId, 'ready');
    return { jobId, pod: attempts[0]?.pod?.name ?? '' };
  }

  async function evict(pod: string): Promise<void> {
    await plane.call('POST', `/api/v1/namespaces/${POD_NAMESPACE}/pods/${pod}/eviction`, {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: pod },
    });
  }

  beforeAll(async () => {
    const programs = await outputOf(process.execPath, ['tools/fetch/kubernetes.mjs']);
    plane = await ControlPlane.start(programs, [...API_SERVER_FLAGS, ...POLICY_FLAGS]);
    const images = join(plane.directory, 'images.tar');
    await saveImages(images, buildJobImages);
    guest = await startNode(plane, images, {});
    await kubectl('create', 'namespace', SHOP_NAMESPACE);
    await deploy(VALUES);
    client = await logIn();
  });

  // Each test ends when Kubernetes has removed its pods and their Secrets. A test that has failed may have left a job.
  afterEach(async () => {
    for (const jobId of client.submitted.splice(0)) {
      if ((await client.job(jobId)).finishedAtMs === undefined) await client.cancel(jobId);
    }
    const ofJobs = ['pods,secrets', '--all-namespaces', `--selector=${JOB_PODS}`];
    await run('kubectl', ['wait', '--for=delete', ...ofJobs, '--timeout=10m']);
    expect(await inPodNamespace('get', 'pods,secrets', '-o=name')).toBe('');
    const restarts = await kubectl('get', 'pods', '-o=jsonpath={.items[*].status.containerStatuses[*].restartCount}');
    expect(restarts).toMatch(/^0( 0)*$/);
  });

  afterAll(async () => {
    await guest.close();
    await plane.stop();
  });

  describe('the rules of Kubernetes', () => {
    const itDiagnosed = (name: string, test: () => Promise<void>) =>
      it(name, () => diagnosed({ plane, guest, client }, test));

    /** Waits for the end of a job, but not for more attempts than it should need. */
    const untilFinished = (jobId: string, attemptCount: number) =>
      client.untilFinishedOr(jobId, ({ attempts }) => attempts.length > attemptCount);

    /** An attempt's worker is its pod only once the job has started there. */
    function expectOneFailureInPod(job: Job, reason: RegExp): void {
      expect(job).toMatchObject({ state: 'failed', lostAttempts: 0, attempts: [{ state: 'failed' }] });
      expect(job.attempts[0]?.message).toMatch(reason);
      expect(job.attempts[0]?.workerId).toBe(job.attempts[0]?.pod?.name);
    }

    itDiagnosed(
      'a job reads a Secret in its template’s namespace, as its image’s user with a read-only root',
      async () => {
        const inShop = (...args: string[]) => run('kubectl', [`--namespace=${SHOP_NAMESPACE}`, ...args]);
        await inShop('create', 'secret', 'generic', SHOP_SECRET, '--from-literal=user=ann', '--from-literal=pin=1234');
        const secretBefore = await inShop('get', 'secret', SHOP_SECRET, '-o=json');
        const script = `
        echo "$LOGIN $(cat /login/pin) $(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace) $(id -u)"
        touch file
        touch /tmp/file 2>&1 || true`;
        const spec = inBusybox(script, { image: NOBODY_IMAGE, podTemplate: 'shop' });
        const jobId = await client.submitSpec({ ...spec, queue: 'shop' });
        expect(await untilFinished(jobId, 1)).toMatchObject({ state: 'succeeded', attempts: [{ state: 'succeeded' }] });
        expect(await client.outputOfJob(jobId)).toBe('ann 1234 shop 65534\ntouch: /tmp/file: Read-only file system\n');
        await inShop('wait', '--for=delete', 'pods', '--all', '--timeout=10m');
        expect(await inShop('get', 'secret', SHOP_SECRET, '-o=json')).toBe(secretBefore);
      },
    );

    itDiagnosed('a job whose image has another STOPSIGNAL is told of an eviction, which costs it nothing', async () => {
      const script = `
        test "$SYNOD_ATTEMPT" = 1 || exit 0
        trap "echo told to stop; exit 1" TERM
        echo ready
        sleep 365d & wait`;
      const jobId = await client.submitSpec(inBusybox(script, { image: SIGINT_IMAGE }));
      const started = await client.untilFinishedOr(jobId, ({ attempts }) => attempts[0]?.state === 'running');
      await client.untilPrinted(jobId, 'ready');
      await evict(started.attempts[0]?.pod?.name ?? '');
      const job = await untilFinished(jobId, 2);
      expect(job).toMatchObject({ lostAttempts: 0, attempts: [{ state: 'lost' }, { state: 'succeeded' }] });
      expect(job.attempts[0]?.message).toContain('Eviction API: evicting');
      expect(await client.get(`jobs/${jobId}/logs?attempt=1`)).toContain('told to stop');
    });

    itDiagnosed('a job that exceeds its disk limit fails once, with the kubelet’s reason', async () => {
      // The working directory is in a volume. This node measures a container's own files only every ten minutes.
      const script = 'dd if=/dev/zero of=file bs=1M count=400; sleep 365d';
      const jobId = await client.submitSpec(inBusybox(script, { podTemplate: 'small-disk' }));
      expectOneFailureInPod(await untilFinished(jobId, 1), /Evicted.*ephemeral local storage usage exceeds/);
    });

    itDiagnosed(
      'a job that outlasts its template’s activeDeadlineSeconds fails once, with the kubelet’s reason',
      async () => {
        const jobId = await client.submitSpec(inBusybox('sleep 365d', { podTemplate: 'deadline' }));
        expectOneFailureInPod(await untilFinished(jobId, 1), /DeadlineExceeded.*longer than the specified deadline/);
      },
    );
  });

  it('a workflow passes a file to a step whose image has neither a shell nor a C library', async () => {
    const program =
      'BEGIN { while ((getline row < (ENVIRON["SYNOD_INPUTS"] "/write/rows")) > 0) sum += row; print sum }';
    const sum = { lostAfterMs: LOST_AFTER_MS, exec: { image: BARE_IMAGE, command: 'awk', args: [program] } };
    const steps = [
      { name: 'write', job: inBusybox('seq 1000 > rows', { outputs: ['rows'] }) },
      { name: 'sum', needs: { write: 'succeeded' }, job: sum },
    ];
    const jobId = await client.submitSpec({ workflow: { steps } });
    await client.untilAnswer(`jobs/${jobId}`, '"finishedAtMs"');
    expect(await client.outputOfJob(`${jobId}.sum`)).toBe('500500\n');
  });

  it('a job that the kernel kills at its memory limit fails, and the failure names the limit', async () => {
    const limits = { memoryMaxBytes: 32 * 2 ** 20 };
    const jobId = await client.submitSpec(inBusybox('dd if=/dev/zero of=/dev/null bs=512M count=1', { limits }));
    const { attempts } = await client.untilState(jobId, 'failed');
    // The container's limit includes Synod's 112 MiB.
    expect(attempts).toMatchObject([{ state: 'failed', message: expect.stringMatching(/OOMKilled.*144Mi/) as string }]);
  });

  it('a job whose image is missing is explained with its pod’s name and the kubelet’s reason', async () => {
    const jobId = await client.submitSpec(inBusybox('true', { image: 'localhost/missing:test' }));
    const explanation = await client.untilAnswer(`jobs/${jobId}/explain`, 'ErrImagePull|ImagePullBackOff');
    const pod = await inPodNamespace('get', 'pods', '-o=jsonpath={.items[0].metadata.name}');
    expect(JSON.stringify(explanation)).toContain(pod);
    await client.cancel(jobId);
    await client.untilState(jobId, 'cancelled');
  });

  it('a drain without --force loses an attempt although its command exits with 0, and the next succeeds', async () => {
    const { jobId } = await startJob(`
      test "$SYNOD_ATTEMPT" = 1 || exit 0
      trap "exit 0" TERM
      echo ready
      sleep 365d & wait`);
    // The only node also runs the coordinator and the launcher, so the drain is limited to the jobs' pods.
    try {
      await kubectl('drain', NODE_NAME, `--pod-selector=${JOB_PODS}`, '--delete-emptydir-data', TIMEOUT);
    } finally {
      await kubectl('uncordon', NODE_NAME);
    }
    const { attempts } = await client.untilState(jobId, 'succeeded');
    expect(attempts.map(({ state }) => state)).toEqual(['lost', 'succeeded']);
  });

  it('a job succeeds and its pod is deleted, although a second container never ends', async () => {
    const jobId = await client.submitSpec(inBusybox('echo done', { podTemplate: 'sidecar' }));
    expect(await client.outputOfJob(jobId)).toBe('done\n');
  });

  it('a job that runs while its launcher restarts succeeds at its first attempt', async () => {
    const { jobId, pod } = await startJob(UNTIL_TOLD);
    await kubectl('delete', 'pod', `${LAUNCHER}-0`, TIMEOUT);
    // Only the new launcher can start this job, so it has also compared the running pod with the cluster's attempts.
    expect(await client.outputOfJob(await client.submitSpec(inBusybox('echo after')))).toBe('after\n');
    await inPodNamespace('exec', pod, '--container=job', '--', 'touch', '/tmp/finish');
    expect((await client.untilState(jobId, 'succeeded')).attempts).toHaveLength(1);
  });

  it('a running pod outlives an upgrade and an uninstall of the chart, and its attempt succeeds', async () => {
    const { jobId, pod } = await startJob(UNTIL_TOLD);
    const fields = '{.metadata.ownerReferences[*].kind} {.status.phase} {.metadata.deletionTimestamp}';
    const stateOfPod = async () => (await inPodNamespace('get', 'pod', pod, `-o=jsonpath=${fields}`)).trim();
    const launcherUid = () => kubectl('get', 'pod', `${LAUNCHER}-0`, '-o=jsonpath={.metadata.uid}');

    const uidBefore = await launcherUid();
    await deploy({ ...VALUES, pods: { ...VALUES.pods, capacity: 50 } });
    expect(await launcherUid()).not.toBe(uidBefore);
    expect(await stateOfPod()).toBe('Namespace Running');

    await run('helm', ['uninstall', 'synod', '--namespace=synod', TIMEOUT]);
    // Only the garbage collector deletes these pods, so it has then acted on the uninstall.
    await kubectl('wait', '--for=delete', 'pod/synod-coordinator-0', `pod/${LAUNCHER}-0`, TIMEOUT);
    expect(await stateOfPod()).toBe('Namespace Running');

    await deploy(VALUES);
    client = await connect();
    client.submitted.push(jobId);
    await inPodNamespace('exec', pod, '--container=job', '--', 'touch', '/tmp/finish');
    expect((await client.untilState(jobId, 'succeeded')).attempts).toHaveLength(1);
  });

  it('with platformUser, a job’s pod runs as an arbitrary user', async () => {
    await assignUser(plane, ARBITRARY_USER);
    await deploy({ ...VALUES, platformUser: true });
    const jobId = await client.submitSpec(inBusybox('touch file && id -u'));
    expect(await client.outputOfJob(jobId)).toBe(`${ARBITRARY_USER}\n`);
  });
});
