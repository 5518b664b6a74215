import { join } from 'node:path';
import { LAST_RELEASE } from '@synod/testkit';
import { ControlPlane } from '../harness/kubernetes/control-plane.js';
import { outputOf } from './guest.js';
import type { Guest } from './guest.js';
import { API_SERVER_FLAGS, startNode } from './kubernetes/guest-node.js';
import { buildReleaseImages, saveImages, unpackRelease } from './kubernetes/node-images.js';
import { SETTINGS } from './kubernetes/node-settings.js';
import { assignUser, POLICY_FLAGS } from './kubernetes/platform-user.js';
import { ServiceClient } from './kubernetes/service-client.js';

const CHART = 'deploy/helm/synod';
const FOUNDERS = ['synod-coordinator-0', 'synod-coordinator-1', 'synod-coordinator-2'];
const ARBITRARY_USER = 1_000_650_000;
/** This limit only ends a wait that hangs. */
const TIMEOUT = '--timeout=30m';
/** The node has one processor and no registry. */
const VALUES = [
  'image.registry=localhost,image.pullPolicy=Never',
  'coordinators.resources.requests.cpu=100m',
  'agents.replicas=1,agents.resources.limits.memory=512Mi',
].join(',');

describe('the Helm chart on a real kubelet', () => {
  let plane: ControlPlane;
  let guest: Guest;
  let client: ServiceClient;
  let release: string;
  let firstJobId: string;

  async function inNamespace(program: 'helm' | 'kubectl', args: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await plane.run(program, ['--namespace=synod', ...args]);
    if (status !== 0) throw new Error(`${program} ${args.join(' ')} failed:\n${stdout}${stderr}`);
    return stdout;
  }

  const kubectl = (...args: string[]) => inNamespace('kubectl', args);
  const helm = (...args: string[]) => inNamespace('helm', [...args, TIMEOUT]);
  const addressOf = (pod: string) => kubectl('get', 'pod', pod, '-o=jsonpath={.status.podIP}');

  async function untilRolledOut(): Promise<void> {
    await kubectl('rollout', 'status', 'statefulset/synod-coordinator', TIMEOUT);
    await kubectl('rollout', 'status', 'deployment/synod-agent', TIMEOUT);
  }

  /** Checks that a job which runs throughout `action` succeeds at its first attempt. */
  async function underRunningJob(action: () => Promise<void>): Promise<void> {
    const jobId = await client.submit('until test -e /tmp/$SYNOD_JOB_ID; do sleep 3; done');
    const { attempts } = await client.untilState(jobId, 'running');
    await action();
    await kubectl('exec', attempts[0]?.workerId ?? '', '--', 'touch', `/tmp/${jobId}`);
    expect((await client.untilState(jobId, 'succeeded')).attempts).toHaveLength(1);
  }

  /** Checks that the first job and the members' ids remain. A coordinator that loses its data rejoins under a new id. */
  async function expectDataKept(): Promise<void> {
    expect((await client.untilHealthy()).members.map(({ id }) => id)).toEqual(FOUNDERS);
    await client.untilState(firstJobId, 'succeeded');
  }

  beforeAll(async () => {
    const programs = await outputOf(process.execPath, ['tools/fetch/kubernetes.mjs']);
    plane = await ControlPlane.start(programs, [...API_SERVER_FLAGS, ...POLICY_FLAGS]);
    release = join(plane.directory, 'release');
    const images = join(plane.directory, 'images.tar');
    await unpackRelease(LAST_RELEASE.commit, release);
    await saveImages(images, (podman) => buildReleaseImages(podman, release));
    guest = await startNode(plane, images, {
      '/usr/local/bin/kubectl': join(programs, 'kubectl'),
      '/opt/cli': join(release, 'dist/apps/cli'),
    });
  });

  afterEach(async () => {
    const restarts = await kubectl('get', 'pods', '-o=jsonpath={.items[*].status.containerStatuses[*].restartCount}');
    expect(restarts).toMatch(/^0( 0)*$/);
  });

  afterAll(async () => {
    await guest.close();
    await plane.stop();
  });

  it('the last release installs, and the commands in its notes run a job', async () => {
    const notes = await helm(
      'install',
      'synod',
      join(release, CHART),
      '--create-namespace',
      `--set=${VALUES},image.tag=released`,
    );
    await untilRolledOut();
    client = new ServiceClient(guest, await kubectl('get', 'service/synod', '-o=jsonpath={.spec.clusterIP}'));
    const commands = notes.split('\n').filter((line) => line.startsWith('  '));
    // The ports are forwarded in the background, and the token is saved for later tests.
    const output = await guest.run(`
      export KUBECONFIG=${SETTINGS}/kubeconfig
      synod() { node /opt/cli/main.cjs "$@"; }
      kubectl() {
        case $3 in
          port-forward) env kubectl "$@" & until ss -Hltn sport = 7501 | grep .; do sleep 1; done ;;
          exec) command kubectl "$@" | tee token ;;
          *) command kubectl "$@" ;;
        esac
      }
      ${commands.join('\n')}
      kill $!`);
    expect(output).toMatch(/^hello$/m);
    firstJobId = await client.submit('true');
  });

  it('helm upgrade keeps the volumes, lets a running job finish, and enables the new feature level', async () => {
    await underRunningJob(async () => {
      await helm('upgrade', 'synod', CHART, '--reuse-values', '--set=image.tag=test');
      await untilRolledOut();
    });
    await client.untilAnswer('cluster', String.raw`"featureLevel":([0-9]+),"maxFeatureLevel":\1,`);
    await expectDataKept();
  });

  it('a job runs as the user 1000, and can’t read its agent’s key', async () => {
    expect(await client.outputOf('id -u; test -e /tls/tls.key && ! test -r /tls/tls.key')).toBe('1000\n');
  });

  it('a running job survives the deletion of the leader’s pod, which returns at another address', async () => {
    const { leaderId } = await client.untilHealthy();
    const address = await addressOf(leaderId);
    await underRunningJob(async () => {
      await kubectl('delete', 'pod', leaderId, TIMEOUT);
      expect(await client.outputOf('echo after')).toBe('after\n');
      await untilRolledOut();
    });
    await expectDataKept();
    expect(await addressOf(leaderId)).not.toBe(address);
  });

  it('the agent kills a job that outgrows the pod’s memory, before the kernel kills the pod', async () => {
    const jobId = await client.submit(
      'node -e "const all = []; setInterval(() => all.push(Buffer.alloc(4e6, 1)), 100)"',
    );
    expect((await client.untilState(jobId, 'failed')).attempts[0]?.message).toContain('out of memory');
  });

  it('with platformUser, all pods run as an arbitrary user, and the coordinators keep their volumes', async () => {
    await assignUser(plane, ARBITRARY_USER);
    await kubectl('label', 'namespace/synod', 'pod-security.kubernetes.io/enforce=restricted');
    await helm('upgrade', 'synod', CHART, '--reuse-values', '--set=platformUser=true');
    await untilRolledOut();
    await expectDataKept();
    expect(await guest.run(`pgrep --count --uid ${ARBITRARY_USER} --group 0 --full coordinator/main`)).toBe('3\n');
    expect(await client.outputOf('touch file ~/file && id -u && id -g')).toBe(`${ARBITRARY_USER}\n0\n`);
  });
});
