import { join } from 'node:path';
import { ControlPlane } from '../harness/kubernetes/control-plane.js';
import { BUSYBOX_IMAGE } from '../harness/podman.js';
import { outputOf } from './guest.js';
import type { Guest } from './guest.js';
import { API_SERVER_FLAGS, startNode } from './kubernetes/guest-node.js';
import { BARE_IMAGE, buildJobImages, saveImages } from './kubernetes/node-images.js';
import { assignUser, POLICY_FLAGS } from './kubernetes/platform-user.js';
import { ServiceClient } from './kubernetes/service-client.js';

const CHART = 'deploy/helm/synod';
const POD_NAMESPACE = 'synod-pods';
const LAUNCHER = 'synod-agent-launcher';
const ARBITRARY_USER = 1_000_650_000;
/** This limit only ends a wait that hangs. */
const TIMEOUT = '--timeout=30m';
/** No lease lapses during a test, so each end of an attempt is one that the pod or the launcher has reported. */
const LOST_AFTER_MS = 60 * 60_000;

const SIDECAR = {
  name: 'sidecar',
  image: BUSYBOX_IMAGE,
  command: ['sleep', '365d'],
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
};

/** The node has one processor and no registry. With one coordinator, its own volume can be the value store. */
const VALUES = {
  image: { registry: 'localhost', tag: 'test', pullPolicy: 'Never' },
  coordinators: { replicas: 1, resources: { requests: { cpu: '100m' } } },
  valueStore: { location: '/data/values' },
  agents: { replicas: 0 },
  pods: {
    enabled: true,
    replicas: 1,
    templates: { sidecar: { queues: ['default'], spec: { containers: [SIDECAR] } } },
  },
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
    return new ServiceClient(guest, await kubectl('get', 'service/synod', '-o=jsonpath={.spec.clusterIP}'));
  }

  /** Submits a script that prints `ready`, waits for that line, and returns the job's id and its pod's name. */
  async function startJob(script: string): Promise<{ jobId: string; pod: string }> {
    const jobId = await client.submitSpec(inBusybox(script));
    const { attempts } = await client.untilState(jobId, 'running');
    await client.untilPrinted(jobId, 'ready');
    return { jobId, pod: attempts[0]?.pod?.name ?? '' };
  }

  beforeAll(async () => {
    const programs = await outputOf(process.execPath, ['tools/kubernetes.mjs']);
    plane = await ControlPlane.start(programs, [...API_SERVER_FLAGS, ...POLICY_FLAGS]);
    const images = join(plane.directory, 'images.tar');
    await saveImages(images, buildJobImages);
    guest = await startNode(plane, images, {});
    await deploy(VALUES);
    client = await logIn();
  });

  // Each test ends when Kubernetes has removed its pods and their Secrets.
  afterEach(async () => {
    await inPodNamespace('wait', '--for=delete', 'pods,secrets', '--all', '--timeout=5m');
    expect(await inPodNamespace('get', 'pods,secrets', '-o=name')).toBe('');
    const restarts = await kubectl('get', 'pods', '-o=jsonpath={.items[*].status.containerStatuses[*].restartCount}');
    expect(restarts).toMatch(/^0( 0)*$/);
  });

  afterAll(async () => {
    await guest.close();
    await plane.stop();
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

  it('an evicted attempt is lost although its command exits with 0, and the next attempt succeeds', async () => {
    const { jobId, pod } = await startJob(`
      test "$SYNOD_ATTEMPT" = 1 || exit 0
      trap "exit 0" TERM
      echo ready
      sleep 365d & wait`);
    await plane.call('POST', `/api/v1/namespaces/${POD_NAMESPACE}/pods/${pod}/eviction`, {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: pod },
    });
    const { attempts } = await client.untilState(jobId, 'succeeded');
    expect(attempts.map(({ state }) => state)).toEqual(['lost', 'succeeded']);
  });

  it('a job succeeds and its pod is deleted, although a second container never ends', async () => {
    const jobId = await client.submitSpec(inBusybox('echo done', { podTemplate: 'sidecar' }));
    expect(await client.outputOfJob(jobId)).toBe('done\n');
  });

  it('a job that runs while its launcher restarts succeeds at its first attempt', async () => {
    const { jobId, pod } = await startJob('echo ready; until test -e /tmp/finish; do sleep 3; done');
    await kubectl('delete', 'pod', `${LAUNCHER}-0`, TIMEOUT);
    // Only the new launcher can start this job, so it has also compared the running pod with the cluster's attempts.
    expect(await client.outputOfJob(await client.submitSpec(inBusybox('echo after')))).toBe('after\n');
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
