import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { createWorkDirectory } from '../harness/work-directory.js';
import { appMain, freePorts, killOnExit, LocalCluster, ROOT, runToEnd, until } from '../index.js';

const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
const ESBUILD = join(ROOT, 'node_modules/.bin/esbuild');
const NEXT = 'node_modules/next/dist/bin/next';

function esbuildArguments(format: string, outfile: string): string[] {
  const flags = ['--bundle', '--minify', '--platform=node', '--log-level=warning'];
  return ['bundled.mjs', ...flags, `--format=${format}`, `--outfile=${outfile}`];
}

/** Installs the tools that tools/toolchains pins, the client's package and the test programs. Returns their folder. */
async function install(): Promise<string> {
  const directory = createWorkDirectory('synod-toolchains-');
  cpSync(join(ROOT, 'tools/toolchains'), directory, { recursive: true });
  cpSync(join(__dirname, 'programs'), directory, { recursive: true });
  expect(await runToEnd('npm', ['ci', '--ignore-scripts', '--prefer-offline'], { cwd: directory })).toMatchObject({
    status: 0,
  });
  const client = join(directory, 'node_modules/@synod/client');
  const archive = join(ROOT, 'dist/packages', `synod-client-${version}.tgz`);
  mkdirSync(client, { recursive: true });
  expect(await runToEnd('tar', ['-xzf', archive, '--strip-components=1', '-C', client])).toMatchObject({ status: 0 });
  symlinkSync(join(ROOT, 'node_modules/@opentelemetry'), join(directory, 'node_modules/@opentelemetry'));
  return directory;
}

describe("the client's package with the bundlers and test runners of users", () => {
  let cluster: LocalCluster;
  let cwd: string;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    cwd = await install();
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    const [unusedPort] = await freePorts(1);
    env = {
      SYNOD_ADDRESS: cluster.addresses.join(','),
      SYNOD_CLI: appMain('cli'),
      SYNOD_CLI_NODE: process.execPath,
      UNUSED_ADDRESS: `127.0.0.1:${unusedPort}`,
      NEXT_TELEMETRY_DISABLED: '1',
      NODE_ENV: undefined,
    };
  });

  afterAll(() => cluster.stop());

  it.each<[string, string, string, (folder: string) => string[]]>([
    ['webpack', 'program.cjs', process.execPath, (folder) => ['webpack-build.cjs', folder]],
    ['Vite', 'program.mjs', process.execPath, (folder) => ['vite-build.mjs', folder]],
    ['esbuild', 'program.cjs', ESBUILD, (folder) => esbuildArguments('cjs', join(folder, 'program.cjs'))],
    ['esbuild', 'program.mjs', ESBUILD, (folder) => esbuildArguments('esm', join(folder, 'program.mjs'))],
  ])(
    'a producer and a worker run when %s has bundled and minified them as %s',
    async (_, file, command, argumentsFor) => {
      const alone = createWorkDirectory('synod-bundle-');
      expect(await runToEnd(command, argumentsFor(alone), { cwd, env })).toMatchObject({ status: 0, stderr: '' });
      const ran = await runToEnd(process.execPath, [file, file], { cwd: alone, env });
      expect(ran).toMatchObject({ status: 0 });
      expect(JSON.parse(ran.stdout.trim().split('\n').at(-1) ?? '')).toEqual({
        doubled: 42,
        stepRuns: 1,
        length: 100_000,
        whileBlocked: 'its event loop is blocked',
        doubledInTest: 4,
        packedFiles: 1,
        error: ['SynodClientError', true],
      });
    },
  );

  it.each(['--turbopack', '--webpack'])('a route of Next.js submits a job after `next build %s`', async (bundler) => {
    const built = await runToEnd(process.execPath, [NEXT, 'build', 'next-app', bundler], { cwd, env });
    expect(built).toMatchObject({ status: 0 });
    const [port] = await freePorts(1);
    const args = [NEXT, 'start', 'next-app', '--hostname', '127.0.0.1', '--port', String(port)];
    const server = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env }, stdio: 'ignore' });
    killOnExit(server);
    const closed = once(server, 'close');
    try {
      const url = `http://127.0.0.1:${port}/double`;
      await until('Next.js to listen', () => fetch(url, { method: 'OPTIONS' }));
      const response = await fetch(url, { method: 'POST', body: '21' });
      const { jobId } = (await response.json()) as { jobId: string };
      expect((await cluster.client.get(jobId)).spec).toMatchObject({ handler: { handler: 'next-double' } });
    } finally {
      server.kill('SIGKILL');
      await closed;
    }
  });

  it.each([
    ['before', 'forks'],
    ['after', 'forks'],
    ['before', 'threads'],
    ['before', 'vmThreads'],
  ])("calls settle under Vitest's fake timers, installed %s the import, in the pool %s", async (moment, pool) => {
    const args = ['node_modules/vitest/vitest.mjs', 'run', `--pool=${pool}`, `--testTimeout=${HANG_LIMIT_MS}`];
    expect(await runToEnd(process.execPath, args, { cwd, env: { ...env, FAKED: moment } })).toMatchObject({
      status: 0,
    });
  });
});
