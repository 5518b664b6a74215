import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecTaskSpec, JobSpec } from '@synod/client';
import { dockerMissing, TestDocker } from '../harness/docker.js';
import { untilRunning } from '../harness/jobs.js';
import { podmanMissing, TestPodman } from '../harness/podman.js';
import { BUSYBOX_IMAGE } from '../harness/test-engine.js';
import { LocalCluster, until } from '../index.js';

const PROXY = 'http://robot:s3cret%21word@127.0.0.1:9';
const NUMERIC_USER_IMAGE = 'localhost/busybox:numeric';
const PYTHON = '/usr/bin/python3';
/** The host's directories that give a container the host's Python. */
const PYTHON_DIRECTORIES = ['/usr', '/lib', '/lib64'].filter((path) => existsSync(path));

const missing = dockerMissing() ?? podmanMissing();
if (missing !== undefined) process.stderr.write(`skipped: hosts of containers: ${missing}\n`);

const text = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString();

// w1 has Docker, w2 has Podman, and w3 has Docker with userns-remap.
(missing === undefined ? describe : describe.skip)('hosts of containers', () => {
  let directory: string;
  let docker: TestDocker;
  let podman: TestPodman;
  let remapped: TestDocker;
  let cluster: LocalCluster;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'synod-runtime-'));
    const runtime = join(directory, 'runtime');
    writeFileSync(runtime, '#!/bin/sh\nexec runc "$@"\n', { mode: 0o755 });
    [docker, podman, remapped] = await Promise.all([
      TestDocker.start({
        settings: { runtimes: { removable: { path: runtime } }, 'default-runtime': 'removable' },
        clientConfig: { proxies: { default: { httpsProxy: PROXY } } },
      }),
      TestPodman.start(),
      TestDocker.start({ remapsUsers: true }),
    ]);
    await docker.addImage(NUMERIC_USER_IMAGE, 'USER 4343');
    const agentArgs = (id: string) => [
      `--containers=${id === 'w2' ? 'podman' : 'docker'}`,
      `--labels=name=${id}`,
      '--resources=gpu=1',
      `--allow-mounts=${PYTHON_DIRECTORIES.map((path) => `${path}:ro`).join()}`,
    ];
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 3,
      argsOf: (id) => (id === 'c1' ? [] : agentArgs(id)),
      agentWrapperOf: (id) => {
        if (id === 'w2') return [...podman.wrapper, `HTTPS_PROXY=${PROXY}`];
        return id === 'w1' ? docker.wrapper : remapped.wrapper;
      },
    });
  });

  afterAll(async () => {
    await cluster.stop();
    await Promise.all([docker.stop(), podman.stop(), remapped.stop()]);
    rmSync(directory, { recursive: true, force: true });
  });

  async function submit(name: string, task: Partial<ExecTaskSpec>, rest: object = {}): Promise<string> {
    const exec = { command: '', image: BUSYBOX_IMAGE, ...task };
    const spec: JobSpec = { exec, workerLabels: { name }, lostAfterMs: 600_000, ...rest };
    return (await cluster.client.submit(spec)).jobId;
  }

  async function run(name: string, task: Partial<ExecTaskSpec>) {
    const { state, attempts } = await cluster.client.wait(await submit(name, task));
    const { stdoutTail, stderrTail, message } = attempts.at(-1) ?? {};
    return { state, message, attempts: attempts.length, output: text(stdoutTail) + text(stderrTail) };
  }

  const problemOf = async (name: string) => (await cluster.client.worker(name)).labels['synod.containers.problem'];
  const untilProblem = (name: string) => until(`a problem of ${name}`, () => problemOf(name));

  async function expectOneLossThenSuccess(jobId: string): Promise<void> {
    const { attempts, lostAttempts } = await cluster.client.wait(jobId);
    expect(attempts).toMatchObject([{ state: 'lost', errorType: 'notStarted' }, { state: 'succeeded' }]);
    expect(lostAttempts).toBe(0);
    expect(await problemOf('w1')).toBeUndefined();
  }

  describe.each([
    ['Docker', 'w1'],
    ['Podman', 'w2'],
  ])('with %s', (_engine, worker) => {
    it('a uid that the image doesn’t know has a name and a home', async () => {
      const script = 'mkdir ~/.cache && echo "$(whoami) $USER $HOME"; id -u nobody';
      const output = 'user4242 user4242 /synod/home\n65534\n';
      expect(await run(worker, { script, user: '4242' })).toMatchObject({ state: 'succeeded', output });
    });

    (existsSync(PYTHON) ? it : it.skip)('Python finds the name and the home of such a uid', async () => {
      const mounts = PYTHON_DIRECTORIES.map((path) => ({ source: path, target: path, readOnly: true }));
      const code = 'import getpass, os, pwd; print(getpass.getuser(), pwd.getpwuid(os.getuid()).pw_dir)';
      const task = { command: PYTHON, args: ['-c', code], user: '4242', mounts };
      expect(await run(worker, task)).toMatchObject({ output: 'user4242 /synod/home\n' });
    });

    it('the password in the engine’s proxy variables is masked', async () => {
      const script = 'echo "$HTTPS_PROXY"; echo "${#HTTPS_PROXY}"';
      const output = `http://[synod:secret]@127.0.0.1:9\n${String(PROXY.length)}\n`;
      expect(await run(worker, { script })).toMatchObject({ output });
    });

    it('a job has the limit `as`, which the engine doesn’t know', async () => {
      const ulimits = [{ name: 'as', soft: 2 ** 30, hard: 2 ** 31 }] as const;
      const limits = { ulimits, memoryMaxBytes: 0, cpuMaxPercent: 0, pidsMax: 0, policy: 'prefer' } as const;
      const script = 'ulimit -S -v; ulimit -H -v';
      expect(await run(worker, { script, limits })).toMatchObject({ output: '1048576\n2097152\n' });
    });

    it('a mount that can’t work fails its job, and the worker has no problem', async () => {
      const mounts = [{ source: '/usr', target: '/bin/busybox', readOnly: true }];
      expect(await run(worker, { command: 'true', mounts })).toMatchObject({ state: 'failed', attempts: 1 });
      expect(await problemOf(worker)).toBeUndefined();
    });
  });

  it.each(['kill', 'restart'])('podman %s loses the attempt, and the loss doesn’t count', async (command) => {
    const script = '[ "$SYNOD_ATTEMPT" != 1 ] || sleep 600';
    const jobId = await submit('w2', { script }, { maxLostAttempts: 1 });
    await untilRunning(cluster.client, [jobId]);
    const container = await podman.run('ps', '--all', '--quiet', `--filter=label=synod.job=${jobId}`);
    // The command fails if the agent has removed the container before the command is done.
    await podman.run(command, container).catch(() => undefined);
    expect((await cluster.client.wait(jobId)).attempts).toMatchObject([{ state: 'lost' }, { state: 'succeeded' }]);
  });

  it('nobody, and an image’s own user without an account, can write to their homes', async () => {
    const script = 'mkdir ~/.cache && whoami';
    expect(await run('w1', { script, user: 'nobody' })).toMatchObject({ output: 'nobody\n' });
    expect(await run('w1', { script, image: NUMERIC_USER_IMAGE })).toMatchObject({ output: 'user4343\n' });
  });

  it('a worker whose Docker remaps users says so, gets no containers, and runs other jobs', async () => {
    expect(await untilProblem('w3')).toContain('userns-remap');
    const boxed = await submit('w3', { command: 'true' });
    const plain = await cluster.client.submit({ exec: { command: 'true' }, workerLabels: { name: 'w3' } });
    expect((await cluster.client.wait(plain.jobId)).state).toBe('succeeded');
    expect((await cluster.client.get(boxed)).attempts).toEqual([]);
  });

  it('without its runtime a worker takes no containers, and an atMostOnce job waits for the repair', async () => {
    renameSync(join(directory, 'runtime'), join(directory, 'removed'));
    const jobId = await submit('w1', { command: 'true' }, { mode: 'atMostOnce' });
    expect(await untilProblem('w1')).toMatch(/^docker can't start containers: .*no such file/);
    renameSync(join(directory, 'removed'), join(directory, 'runtime'));
    await expectOneLossThenSuccess(jobId);
  });

  it('without NVIDIA’s toolkit a worker offers no GPUs until it is installed, and runs other containers', async () => {
    const needsGpu = { mode: 'atMostOnce', resources: { gpu: 1 } };
    const jobId = await submit('w1', { command: 'true' }, needsGpu);
    await submit('w2', { command: 'true' }, needsGpu);
    expect(await untilProblem('w1')).toMatch(/with GPUs: could not select device driver/);
    expect(await untilProblem('w2')).toMatch(/with GPUs: .*nvidia\.com\/gpu/);
    expect(await run('w1', { command: 'true' })).toMatchObject({ state: 'succeeded', attempts: 1 });
    await until('the reason', async () => {
      return (await cluster.cli(['job', 'explain', jobId])).stdout.includes('offers no GPUs') || undefined;
    });
    // Docker looks for the toolkit's hook when it starts.
    writeFileSync(join(docker.directory, 'helpers/nvidia-container-runtime-hook'), '#!/bin/sh\n', { mode: 0o755 });
    await docker.restart();
    await expectOneLossThenSuccess(jobId);
  });
});
