import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { buildImages, imageOf } from '../harness/images.js';
import { BUSYBOX_IMAGE, podmanMissing, TestPodman } from '../harness/podman.js';
import { ROOT } from '../harness/processes.js';
import { until, untilPasses } from '../harness/until.js';

interface Service {
  readonly restart: string;
  readonly cap_add?: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly healthcheck?: { readonly test: readonly string[] };
}

/** The containers take their restart policy, capabilities and certificates from the Compose file. */
const { services } = parse(readFileSync(join(ROOT, 'deploy/compose.yaml'), 'utf8'), { merge: true }) as {
  services: Record<'certificates' | 'c1' | 'w1', Service>;
};

const COORDINATORS = ['c1', 'c2', 'c3'];
const addressOf = (id: string): string => `127.0.0.1:740${id.slice(1)}`;
const ADDRESSES = COORDINATORS.map(addressOf).join(',');

/** All containers share the loopback interface of the container `network`, and have read-only root file systems. */
const CONFINED = [
  '--network=container:network',
  '--read-only',
  '--read-only-tmpfs=false',
  '--cap-drop=ALL',
  '--security-opt=no-new-privileges',
];

function certificateOf(id: string): string[] {
  return [
    `--volume=${id}-tls:/tls:ro`,
    `--env=SYNOD_TLS_CERT=/tls/${id}.pem`,
    `--env=SYNOD_TLS_KEY=/tls/${id}.key`,
    '--env=SYNOD_TLS_CA=/tls/ca.pem',
  ];
}

const missing = podmanMissing();
if (missing !== undefined) process.stderr.write(`skipped: a cluster of our images: ${missing}\n`);

(missing === undefined ? describe : describe.skip)('a cluster of containers built from deploy/Dockerfile', () => {
  let engine: TestPodman;
  let token = '';

  const inspect = (name: string, format: string) => engine.podman('inspect', `--format=${format}`, name);

  function synod(...args: string[]): Promise<string> {
    const settings = [`--env=SYNOD_ADDRESS=${ADDRESSES}`, `--env=SYNOD_TOKEN=${token}`, '--volume=c1:/data'];
    return engine.podman('run', '--rm', ...CONFINED, ...certificateOf('admin'), ...settings, imageOf('cli'), ...args);
  }

  async function status() {
    return JSON.parse(await synod('cluster', 'status', '--output', 'json')) as { leaderId: string };
  }

  function issueCertificates(): Promise<string> {
    const script = (services.certificates.entrypoint?.at(-1) ?? '').replaceAll('$$', '$');
    const volumes = [...COORDINATORS, 'w1', 'admin'].map((id) => `--volume=${id}-tls:/out/${id}`);
    const asRoot = ['--rm', '--network=none', '--user=0', '--entrypoint=sh'];
    return engine.podman('run', ...asRoot, ...volumes, imageOf('cli'), '-ec', script);
  }

  function start(id: string, service: Service, image: string, args: readonly string[]): Promise<string> {
    return engine.podman(
      'run',
      '--detach',
      `--name=${id}`,
      `--hostname=${id}`,
      `--restart=${service.restart}`,
      `--volume=${id}:/data`,
      ...CONFINED,
      ...(service.cap_add ?? []).map((capability) => `--cap-add=${capability}`),
      ...certificateOf(id),
      ...(service === services.w1 ? ['--tmpfs=/var/tmp'] : []),
      image,
      `--id=${id}`,
      ...args,
    );
  }

  /** The state and the name of each process in the agent's container, such as `S sleep`. */
  async function agentProcesses(): Promise<string[]> {
    const table = await engine.podman('exec', 'w1', 'ps', '-o', 'stat,comm');
    return table.split('\n').map((line) => line.replace(/^(\w)\S*\s+/, '$1 '));
  }

  beforeAll(async () => {
    engine = await TestPodman.start();
    await buildImages(engine);
    await engine.podman('run', '--detach', '--name=network', '--network=none', BUSYBOX_IMAGE, 'sleep', '3600');
    await issueCertificates();
    const members = `--initial-members=${COORDINATORS.map((id) => `${id}=${addressOf(id)}`).join(',')}`;
    for (const id of COORDINATORS) {
      await start(id, services.c1, imageOf('coordinator'), [`--listen=${addressOf(id)}`, members]);
    }
    await start('w1', services.w1, imageOf('worker-agent'), [`--coordinators=${ADDRESSES}`]);
    token = await until('the first token', () => synod('token', 'bootstrap', '--data', '/data'));
  });

  afterAll(() => engine.stop());

  test.each(['coordinator', 'registry', 'cli'] as const)('the %s image has a numeric user', async (target) => {
    expect(await inspect(imageOf(target), '{{.Config.User}}')).toBe('1000:1000');
  });

  test("a coordinator passes the Compose file's health check", async () => {
    const [kind, ...command] = services.c1.healthcheck?.test ?? [];
    expect(kind).toBe('CMD');
    await until('a healthy coordinator', () => engine.podman('exec', 'c1', ...command));
  });

  test('the registry starts, and stops at SIGTERM', async () => {
    await engine.podman('run', '--detach', '--name=r1', ...CONFINED, imageOf('registry'));
    await untilPasses('the registry', async () => expect(await engine.podman('logs', 'r1')).toContain('"ready":true'));
    await engine.podman('kill', '--signal=TERM', 'r1');
    expect(await engine.podman('wait', 'r1')).toBe('0');
  });

  test("a job runs as user 1000, and can't read the agent's key or data", async () => {
    const script = 'id -u; for path in /tls/w1.key /data; do [ -r $path ] || echo closed; done';
    expect(await synod('run', '--', 'sh', '-c', script)).toBe('1000\nclosed\nclosed');
  });

  describe('as an arbitrary user in the group 0, who is not in /etc/passwd', () => {
    const run = (...args: string[]) =>
      engine.podman(
        'run',
        '--network=container:network',
        '--cap-drop=ALL',
        '--user=1000650000:0',
        '--passwd=false',
        ...args,
      );

    test('a coordinator, an agent and the command line run a job, which can write to its home', async () => {
      const address = addressOf('c9');
      await run(
        '--detach',
        '--name=c9',
        imageOf('coordinator'),
        '--id=c9',
        '--access=open',
        `--listen=${address}`,
        `--initial-members=c9=${address}`,
      );
      await run('--detach', '--name=w9', imageOf('worker-agent'), `--coordinators=${address}`);
      const job = ['run', `--address=${address}`, '--', 'sh', '-c', 'touch file ~/file && id -u'];
      expect(await until('the job', () => run('--rm', imageOf('cli'), ...job))).toBe('1000650000');
      await engine.podman('stop', 'w9', 'c9');
    });

    test('the import of a crontab asks for the user of its jobs', async () => {
      const script = 'echo "@daily true" > jobs && synod import crontab --pin any jobs';
      await expect(run('--rm', '--entrypoint=sh', imageOf('cli'), '-c', script)).rejects.toThrow('--no-user');
    });
  });

  test('the daemon of a cancelled job is ended and reaped, without --init and CAP_SYS_PTRACE', async () => {
    const id = await synod('submit', '--', 'sh', '-c', '(setsid tail -f /dev/null &); exec sleep 600');
    await untilPasses('the daemon', async () => expect(await agentProcesses()).toContain('S tail'));
    await synod('job', 'cancel', id);
    await untilPasses('the end of the daemon', async () => {
      expect((await agentProcesses()).filter((it) => it.endsWith(' tail'))).toEqual([]);
    });
  });

  test('a running job and the cluster survive the loss of the leader', async () => {
    const script =
      'touch /var/tmp/started; until [ -e /var/tmp/go ]; do sleep 0.1; done; echo "attempt $SYNOD_ATTEMPT"';
    const running = synod('run', '--lost-after', '10m', '--', 'sh', '-c', script);
    await until('the job to start', () => engine.podman('exec', 'w1', 'test', '-e', '/var/tmp/started'));
    const { leaderId } = await status();
    await engine.podman('stop', '--time=0', leaderId);
    expect(await synod('run', '--', 'echo', 'after')).toBe('after');
    expect(COORDINATORS.filter((id) => id !== leaderId)).toContain((await status()).leaderId);
    await engine.podman('exec', 'w1', 'touch', '/var/tmp/go');
    expect(await running).toBe('attempt 1');
    await engine.podman('start', leaderId);
  });

  test('a member that is removed stays stopped', async () => {
    await until('the removal', () => synod('cluster', 'remove', 'c3'));
    await untilPasses('c3 to exit', async () => expect(await inspect('c3', '{{.State.Status}}')).toBe('exited'));
    expect(await synod('run', '--', 'echo', 'two are left')).toBe('two are left');
    expect(await inspect('c3', '{{.State.Status}} {{.State.ExitCode}} {{.RestartCount}}')).toBe('exited 0 0');
  });

  test("the agent's init passes signals on, and exits with the agent's status", async () => {
    await engine.podman('kill', '--signal=HUP', 'w1');
    expect(await synod('run', '--', 'echo', 'still here')).toBe('still here');
    await engine.podman('stop', '--time=120', 'w1');
    expect(await inspect('w1', '{{.State.ExitCode}} {{.RestartCount}}')).toBe('0 0');
    await expect(engine.podman('run', '--rm', ...CONFINED, imageOf('worker-agent'), '--wrong')).rejects.toThrow(
      'status 2',
    );
  });
});
