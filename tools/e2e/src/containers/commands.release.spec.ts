import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecTaskSpec, Job, JobSpec, StepSpec } from '@synod/client';
import { ImageRegistry } from '../harness/image-registry.js';
import { ENGINE, ENGINE_CLIENTS, engineMissing, startEngine } from '../harness/engines.js';
import { BUSYBOX_IMAGE, type TestEngine } from '../harness/test-engine.js';
import { LocalCluster, until, untilPasses } from '../index.js';

const KEY = '-----BEGIN KEY-----\nc2VjcmV0LWxpbmUtb25l\n-----END KEY-----';
const USER_IMAGE = 'localhost/busybox:user';

const missing = engineMissing();
if (missing !== undefined) process.stderr.write(`skipped: commands in containers: ${missing}\n`);

const text = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString();

// The jobs of w1 run as root, and those of w2 as nobody.
(missing === undefined ? describe : describe.skip).each(ENGINE_CLIENTS)('a command run by %s', (client) => {
  let engine: TestEngine;
  let registry: ImageRegistry;
  let digest: string;
  let cluster: LocalCluster;
  const path = (name: string) => join(engine.directory, name);

  beforeAll(async () => {
    engine = await startEngine(client);
    await engine.addImage(USER_IMAGE, 'USER nobody', 'WORKDIR /tmp', 'ENTRYPOINT ["echo", "entry"]', 'CMD ["default"]');
    registry = await ImageRegistry.start();
    await engine.reach(registry.address);
    digest = registry.publish('app', engine.busyboxTar, { Env: ['PATH=/bin', 'ORIGIN=registry'] });
    for (const name of ['secrets', 'values', 'data', 'files/lib', 'login']) mkdirSync(path(name), { recursive: true });
    writeFileSync(path('secrets/key'), KEY, { mode: 0o600 });
    writeFileSync(path('files/lib/input'), 'from a bundle\n');
    writeFileSync(path('login/config.json'), '{}');
    symlinkSync(path('secrets'), path('data/link'));
    const args: Record<string, string[]> = {
      w1: ['--job-user=root', '--restart-grace=60s', `--secrets=${path('secrets')}`, `--allow-mounts=${path('data')}`],
      w2: ['--job-user=nobody', '--allow-users=daemon', '--allow-images=localhost/busybox'],
    };
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 2,
      coordinatorArgs: ['--value-store', path('values')],
      agentWrapper: [...engine.wrapper, `DOCKER_CONFIG=${path('login')}`],
      argsOf: (id) => (id === 'c1' ? [] : [`--containers=${client}`, `--labels=name=${id}`, ...(args[id] ?? [])]),
    });
  });

  afterEach(() => {
    registry.login = undefined;
  });

  afterAll(async () => {
    await cluster.stop();
    await registry.stop();
    await engine.stop();
  });

  function specOf(task: Partial<ExecTaskSpec>, rest: object = {}, name = 'w1'): JobSpec {
    const exec = { command: '', image: BUSYBOX_IMAGE, ...task };
    return { exec, workerLabels: { name }, lostAfterMs: 600_000, ...rest };
  }

  function summaryOf({ attempts }: Job) {
    const [attempt] = attempts;
    const { stdoutTail, stderrTail, result } = attempt ?? {};
    return { ...attempt, stdout: text(stdoutTail), stderr: text(stderrTail), result: text(result) };
  }

  async function run(...args: Parameters<typeof specOf>) {
    return summaryOf(await cluster.client.wait((await cluster.client.submit(specOf(...args))).jobId));
  }

  it('has its input, both outputs, its result and its exit status, even the engine’s own 125', async () => {
    const script = 'cat; echo "attempt $SYNOD_ATTEMPT $1" > /dev/stderr; echo 42 > "$SYNOD_RESULT"; exit 125';
    // These are the keys with which a terminal detaches from a container.
    const stdin = Buffer.from('in\u0010\u0011put');
    expect(await run({ script, args: ['--rm'], stdin })).toMatchObject({
      state: 'failed',
      exitCode: 125,
      stdout: stdin.toString(),
      stderr: 'attempt 1 --rm\n',
      result: '42\n',
    });
  });

  it.each([
    ['nowhere', 127],
    ['/etc/passwd', 126],
  ])('fails as in a shell if %s can’t be run', async (command, exitCode) => {
    expect(await run({ command })).toMatchObject({ state: 'failed', exitCode });
  });

  it('gets secrets and variables exactly, and they don’t configure the client', async () => {
    const env = { DOCKER_HOST: `unix://${path('none.sock')}`, CONTAINERS_CONF: '/none', ODD: ' "a" $b # c\\ ' };
    const script = 'echo "$KEY"; printf %s "$KEY" | wc -c; echo "$DOCKER_HOST|$CONTAINERS_CONF|$ODD|"';
    const { stdout } = await run({ script, env, secrets: { KEY: 'key' } });
    expect(stdout).not.toContain('c2VjcmV0');
    expect(stdout).toContain(`\n${String(KEY.length)}\n${Object.values(env).join('|')}|\n`);
  });

  it('is pulled, which shows in its output, and records the digest', async () => {
    const image = `${registry.address}/app:latest`;
    const { stderr, ...attempt } = await run({ script: 'echo $ORIGIN', image });
    expect(attempt).toMatchObject({ state: 'succeeded', stdout: 'registry\n', imageDigest: digest });
    expect(stderr).toContain(`Pulling ${image}\n`);
    expect(await run({ command: 'true', image })).toMatchObject({ stderr: '', imageDigest: digest });
  });

  it('fails with the cause if the registry has no such image', async () => {
    const { state, message } = await run({ command: 'true', image: `${registry.address}/app:2` });
    expect([state, message]).toEqual(['failed', expect.stringContaining('manifest unknown')]);
  });

  it('is pulled from a private registry with the engine’s login, and fails with the cause without it', async () => {
    registry.publish('private', engine.busyboxTar);
    registry.login = 'robot:password';
    const task = { command: 'true', image: `${registry.address}/private:latest` };
    const { state, message } = await run(task);
    expect([state, message]).toEqual([
      'failed',
      expect.stringMatching(/unauthorized|authentication required|no basic auth/),
    ]);
    // Both clients read this file, which `docker login` writes.
    const auths = { [registry.address]: { auth: btoa(registry.login) } };
    writeFileSync(path('login/config.json'), JSON.stringify({ auths }));
    expect(await run(task)).toMatchObject({ state: 'succeeded' });
  });

  it('has its image’s entrypoint, user and directory unless it names its own', async () => {
    expect((await run({ image: USER_IMAGE })).stdout).toBe('entry default\n');
    expect((await run({ image: USER_IMAGE, args: ['mine'] })).stdout).toBe('entry mine\n');
    expect((await run({ image: USER_IMAGE, script: 'id -un; pwd' })).stdout).toBe('nobody\n/tmp\n');
  });

  it.each([
    ['the image’s user', USER_IMAGE, 'w1'],
    ['the agent’s --job-user', BUSYBOX_IMAGE, 'w2'],
  ])('can change its files, and pass on a result, as %s', async (_user, image, worker) => {
    const files = await cluster.client.uploadFiles(['lib'], { cwd: path('files') });
    const script = 'id -u >> lib/input; cp lib/input "$SYNOD_RESULT"';
    const steps: StepSpec[] = [
      { name: 'a', job: specOf({ image, script, files }, {}, worker) },
      { name: 'b', needs: { a: 'succeeded' }, job: specOf({ image, script: 'cat "$SYNOD_RESULTS/a"' }, {}, worker) },
    ];
    const { jobId } = await cluster.client.submit({ workflow: { steps } });
    await cluster.client.wait(jobId);
    expect(summaryOf(await cluster.client.get(`${jobId}.b`)).stdout).toContain('from a bundle\n65534');
  });

  it('hands its outputs to a container of another user, unless the agent can’t read its working directory', async () => {
    await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
    const make = { image: USER_IMAGE, script: 'mkdir out; pwd > out/where', outputs: ['out'] };
    const use = { script: 'cat "$SYNOD_INPUTS/make/out/where"; id -un' };
    const steps: StepSpec[] = [
      { name: 'make', job: specOf(make) },
      { name: 'use', needs: { make: 'succeeded' }, job: specOf(use, {}, 'w2') },
    ];
    const { jobId } = await cluster.client.submit({ workflow: { steps } });
    await cluster.client.wait(jobId);
    expect(summaryOf(await cluster.client.get(`${jobId}.use`)).stdout).toBe('/synod/work\nnobody\n');
    expect((await run({ ...make, cwd: '/tmp' })).message).toContain('set it within /synod/work');
  });

  it('writes to an allowed mount, unless that is read-only', async () => {
    const mounts = ['/rw', '/ro'].map((target) => ({ source: path('data'), target, readOnly: target === '/ro' }));
    expect((await run({ script: 'echo a > /rw/out; echo b > /ro/out', mounts })).stderr).toContain('Read-only');
    expect(readFileSync(path('data/out'), 'utf8')).toBe('a\n');
  });

  it('fails if it asks for more than the agent allows', async () => {
    const mounts = [{ source: path('data/link'), target: '/mnt', readOnly: true }];
    const refusals = await Promise.all([
      run({ command: 'true', mounts }),
      run({ command: 'true', network: 'host' }),
      run({ command: 'true', user: 'root' }, {}, 'w2'),
      run({ command: 'true', image: `${registry.address}/app:latest` }, {}, 'w2'),
    ]);
    expect(refusals.map(({ state, message }) => [state, /--allow-[a-z-]+/.exec(message ?? '')?.[0]])).toEqual([
      ['failed', '--allow-mounts'],
      ['failed', '--allow-host-network'],
      ['failed', '--allow-users'],
      ['failed', '--allow-images'],
    ]);
  });

  it('has its limits and reservations, and every process gets SIGTERM when it is cancelled', async () => {
    // With any ulimit, Podman forgets its configured ones, and its own default for processes may be too high here.
    const ulimits = (['nofile', 'nproc'] as const).map((name) => ({ name, soft: 100, hard: 200 }));
    const limits = {
      ulimits,
      umask: 0o27,
      memoryMaxBytes: 0,
      cpuMaxPercent: 0,
      pidsMax: 50,
      policy: 'require',
    } as const;
    // The outer shell runs its trap only after the inner one has ended.
    const script = `trap 'echo tidied; exit' TERM; umask; ulimit -n; sh -c 'echo waiting; exec sleep 600' || :`;
    const rest = { resources: { cpu: 0.5, memory: 2 ** 26 }, killGraceMs: 600_000 };
    const { jobId } = await cluster.client.submit(specOf({ script, limits }, rest));
    for await (const { data } of cluster.client.logs(jobId, { follow: true }))
      if (text(data).includes('waiting')) break;
    const [container = ''] = await engine.containers();
    const format = '--format={{.HostConfig.Memory}} {{.HostConfig.CpuQuota}} {{.HostConfig.PidsLimit}}';
    expect(await engine.run('inspect', format, container)).toBe('67108864 50000 50');
    await cluster.client.cancel(jobId);
    const stdout = '0027\n100\nwaiting\ntidied\n';
    expect(summaryOf(await cluster.client.wait(jobId))).toMatchObject({ state: 'cancelled', stdout });
    expect(await engine.containers()).toEqual([]);
  });

  // Podman 4.3 tells only its own client of such a kill.
  if (client === ENGINE) {
    it.each([
      ['failed', 'true'],
      ['cancelled', 'sleep 600'],
    ])('names its memory limit after a kill in a pipeline, if it ends as %s', async (state, last) => {
      const script = `dd if=/dev/zero of=/dev/null bs=200M count=1 | cat; echo survived; ${last}`;
      const { jobId } = await cluster.client.submit(
        specOf({ script }, { resources: { memory: 2 ** 26 }, killGraceMs: 0 }),
      );
      let log = '';
      for await (const { data } of cluster.client.logs(jobId, { follow: true })) {
        log += text(data);
        if (state === 'cancelled' && text(data).includes('survived')) await cluster.client.cancel(jobId);
      }
      const job = await cluster.client.wait(jobId);
      const note: unknown = expect.stringContaining('a memory limit of 64 MiB');
      expect([job.state, job.attempts[0]?.message, log]).toEqual([state, note, note]);
    });
  }

  it('is lost if the engine kills it', async () => {
    const { jobId } = await cluster.client.submit(specOf({ script: 'echo up; sleep 600' }, { mode: 'atMostOnce' }));
    for await (const { data } of cluster.client.logs(jobId, { follow: true })) if (text(data).includes('up')) break;
    await engine.run('kill', ...(await engine.containers()));
    expect(summaryOf(await cluster.client.wait(jobId))).toMatchObject({ state: 'lost' });
  });

  // Podman's API for Docker may cut a list of past events short, so only the engine's own client is tested.
  if (client === ENGINE) {
    it('fails if it is killed from within', async () => {
      expect(await run({ script: 'kill -KILL $$' })).toMatchObject({ state: 'failed', exitCode: 137 });
    });
  }

  it('keeps running while its agent is restarted', async () => {
    const mounts = [{ source: path('data'), target: '/data', readOnly: false }];
    const script = 'until [ -e /data/finish ]; do sleep 0.1; done; echo done';
    const { jobId } = await cluster.client.submit(specOf({ script, mounts }));
    await until('the start', async () => (await cluster.client.get(jobId)).state === 'running' || undefined);
    await cluster.process('w1').end('SIGKILL');
    await cluster.startAgent('w1');
    writeFileSync(path('data/finish'), '');
    expect(summaryOf(await cluster.client.wait(jobId))).toMatchObject({ state: 'succeeded', stdout: 'done\n' });
  });

  it('only the agent whose plain jobs can reach the engine warns of that', async () => {
    await untilPasses('the warning', () => expect(cluster.process('w1').stderr).toContain('can reach the container'));
    expect(cluster.process('w2').stderr).not.toContain('reach the container');
  });
});
