import { createHash, randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { container, script, workflow, type Job } from '@synod/client';
import { ImageRegistry } from '../harness/image-registry.js';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { FOLLOWED } from '../harness/pages.js';
import { ENGINE, engineMissing, startEngine } from '../harness/engines.js';
import { BUSYBOX_IMAGE, type TestEngine } from '../harness/test-engine.js';
import { ownEnv } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import { LocalCluster, ROOT } from '../index.js';

const describeWithEngine = engineMissing() === undefined ? describe : describe.skip;

describeWithEngine('jobs in containers (1 coordinator, 1 agent with an engine)', () => {
  let engine: TestEngine;
  let registry: ImageRegistry;
  let cluster: LocalCluster;

  beforeAll(async () => {
    [engine, registry] = await Promise.all([startEngine(), ImageRegistry.start()]);
    await engine.reach(registry.address);
    // The manual and the example name this image.
    await engine.run('tag', BUSYBOX_IMAGE, 'docker.io/library/busybox');
    const flags = () => ['--containers', ENGINE, '--secrets', folder('secrets'), '--allow-mounts', folder('shared')];
    const keyFile = () => join(cluster.directory, 'secrets.key');
    cluster = await LocalCluster.create({
      coordinators: 1,
      agents: 1,
      agentWrapper: engine.wrapper,
      argsOf: (id) => (id === 'w1' ? flags() : ['--secrets-key-file', keyFile()]),
      runCli: runCliInProcess,
    });
    writeFileSync(keyFile(), randomBytes(32).toString('base64'), { mode: 0o600 });
    writeFileSync(join(folder('secrets'), 'db-password'), 'from-the-file', { mode: 0o600 });
    // The jobs of an agent that has secrets don't run as root.
    chmodSync(folder('shared'), 0o777);
    await cluster.startAll();
  });

  afterAll(async () => {
    await cluster.stop();
    await Promise.all([engine.stop(), registry.stop()]);
  });

  function folder(name: string): string {
    const path = join(cluster.directory, name);
    mkdirSync(path, { recursive: true, mode: 0o700 });
    return path;
  }

  const inBusybox = ['run', '--image', BUSYBOX_IMAGE];
  const ended = async (submitted: Promise<{ readonly jobId: string }>) => cluster.client.wait((await submitted).jobId);
  const stdoutOf = ({ attempts }: Job) => Buffer.from(attempts.at(-1)?.stdoutTail ?? []).toString();

  it('pass on standard input, both output streams and the exit status, and leave no container', async () => {
    const line = 'test -f /bin/busybox -a ! -d /usr && tr a-z A-Z; echo warning >&2; exit 3';
    const ran = await cluster.cli([...inBusybox, '--stdin', '--', 'sh', '-c', line], { stdin: 'hello\n' });
    expect(ran).toMatchObject({ status: 3, stdout: 'HELLO\n', stderr: expect.stringContaining('warning') as string });
    expect(await engine.containers()).toEqual([]);
  });

  it('get their script, files, parameters, secrets and mounts', async () => {
    const path = join(folder('job'), 'job.json');
    writeFileSync(join(folder('job'), 'data.txt'), 'from-a-file');
    const job = {
      image: BUSYBOX_IMAGE,
      script: 'echo "$(cat data.txt) $SYNOD_PARAM_REGION $FILED $MARKED $1" | tee /out/seen; ! touch /in/new',
      args: ['an argument'],
      files: ['data.txt'],
      params: { region: { default: 'eu' } },
      env: { MARKED: 'marked-value' },
      secretEnv: ['MARKED'],
      secrets: { FILED: 'db-password' },
      mounts: [`${folder('shared')}:/out`, `${folder('shared')}:/in:ro`],
    };
    writeFileSync(path, JSON.stringify(job));
    const submitted = await cluster.cli(['submit', path, '--param', 'region=north', '--wait']);
    // The CLI reports progress if the container is slow to start.
    const errors = submitted.stderr.replace(/^synod: 0 of 1 jobs have ended.*\n/gm, '');
    expect([submitted.status, errors]).toEqual([0, '']);
    const seen = readFileSync(join(folder('shared'), 'seen'), 'utf8');
    expect(seen).toBe('from-a-file north from-the-file marked-value an argument\n');
    const logs = await cluster.cli(['job', 'logs', submitted.stdout.trim()]);
    expect(logs.stdout).toBe('from-a-file north [synod:secret] [synod:secret] an argument\n');
  });

  it('get named secrets unchanged, and mask them', async () => {
    const values = { line: ` a$b "c" #d' `, lines: 'first line\r\nsecond line\n', large: 'xyz-'.repeat(16 * 1024) };
    for (const [name, value] of Object.entries(values)) {
      await cluster.client.secrets.set(name, { value, queues: ['default'] });
    }
    const secrets = { A: 'cluster:line', B: 'cluster:lines', C: 'cluster:large' };
    const args = ['-c', 'echo "$C"; printf %s "$A$B$C" | sha256sum'];
    const job = await ended(cluster.client.submit({ exec: { image: BUSYBOX_IMAGE, command: 'sh', args, secrets } }));
    const hash = createHash('sha256').update(Object.values(values).join('')).digest('hex');
    expect(stdoutOf(job)).toBe(`[synod:secret]\n${hash}  -\n`);
  });

  it('run as nobody, because their agent is root and has secrets', async () => {
    expect(await cluster.cli([...inBusybox, '--', 'id', '-un'])).toMatchObject({ status: 0, stdout: 'nobody\n' });
  });

  it("pull an image, run its entrypoint in its directory, and record the registry's digest", async () => {
    const config = { Entrypoint: ['sh', '-c', 'echo "$PWD $0"'], Cmd: ['default'], WorkingDir: '/etc' };
    const digest = registry.publish('app', engine.busyboxTar, config);
    const image = `${registry.address}/app`;
    const pulled = await ended(cluster.client.submit({ exec: container(image) }));
    expect(pulled).toMatchObject({ state: 'succeeded', attempts: [{ imageDigest: digest }] });
    expect(stdoutOf(pulled)).toBe('/etc default\n');
    expect((await cluster.cli(['job', 'logs', pulled.jobId])).stderr).toContain(image);
    const shown = await cluster.cli(['job', 'show', pulled.jobId]);
    expect(shown.stdout).toContain(`image:      ${image}\n`);
    expect(shown.stdout).toContain(`image ${digest}\n`);

    const pinned = ['--image', `${image}@${digest}`, '--pull', 'never', '--cwd', '/tmp'];
    const again = await cluster.cli(['run', ...pinned, '--keep-entrypoint', '--', 'given']);
    expect(again).toMatchObject({ status: 0, stdout: '/tmp given\n' });
  });

  it.each([
    ['missing', /manifest unknown/],
    ['never', /pull/],
  ] as const)('fail in their first attempt if the image is unknown (pull: %s)', async (pull, cause) => {
    const job = await ended(cluster.client.submit({ exec: container(`${registry.address}/wrong`, { pull }) }));
    expect(job).toMatchObject({ state: 'failed', lostAttempts: 0, attempts: [{ state: 'failed', imageDigest: '' }] });
    expect(job.attempts[0]?.message).toMatch(cause);
  });

  it('inherit the image of a workflow that a program has built', async () => {
    const steps = workflow({ image: BUSYBOX_IMAGE }).step('inside', { exec: script('test ! -d /usr') });
    expect(await ended(cluster.client.submit(steps.job()))).toMatchObject({ state: 'succeeded' });
  });

  it('containers.yaml: steps inherit the image and pass results on, and one runs on the host', async () => {
    const submitted = await cluster.cli(['submit', join(ROOT, 'examples/containers.yaml'), '--wait']);
    expect(submitted).toMatchObject({ status: 0 });
    const stepOf = (name: string) => cluster.client.wait(`${submitted.stdout.trim()}.${name}`);
    const steps = await Promise.all([stepOf('count'), stepOf('report'), stepOf('tell')]);
    expect(steps.map(({ attempts }) => attempts[0]?.imageDigest.slice(0, 7))).toEqual(['sha256:', 'sha256:', '']);
    expect(stdoutOf(steps[1])).toMatch(/"programs": ?[1-9]\d*/);
  });

  it('the manual can be followed', async () => {
    const env = { ...ownEnv(), SYNOD_ADDRESS: cluster.addresses.join() };
    const prelude = `synod() { "${process.execPath}" "${ROOT}/dist/apps/cli/main.cjs" "$@"; }`;
    const run = new SnippetRun({ directory: folder('manual'), env, prelude });
    expect(await run.follow(FOLLOWED['containers/jobs.spec.ts'][0])).toBeGreaterThan(0);
  });
});
