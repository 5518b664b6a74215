import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LocalCluster } from './harness/cluster.js';
import { fileOf, SnippetRun, snippetsOf } from './harness/snippets.js';
import { ROOT, until } from './index.js';

/** A Python with grpcio-tools; another one than `python3` of the PATH with SYNOD_TEST_PYTHON. */
const PYTHON = process.env['SYNOD_TEST_PYTHON'] ?? 'python3';
const PAGE = 'docs/clients.md';

const hasGrpc = (() => {
  try {
    execFileSync(PYTHON, ['-c', 'import grpc, grpc_tools.protoc'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
})();
if (!hasGrpc)
  process.stderr.write(
    `the Python client of ${PAGE} was not run: ${PYTHON} has no grpcio-tools (set SYNOD_TEST_PYTHON to what node tools/python.mjs prints, or pip install grpcio grpcio-tools)\n`,
  );

const MOST_LINES = 150;

it(`the client and the worker of ${PAGE} have ${String(MOST_LINES)} lines together at most`, () => {
  const module = snippetsOf(readFileSync(join(ROOT, PAGE), 'utf8')).find((it) => fileOf(it) === 'synod_python.py');
  expect(module?.text.trimEnd().split('\n').length).toBeLessThanOrEqual(MOST_LINES);
});

(hasGrpc ? describe : describe.skip)('a client and a worker in Python (needs grpcio-tools; 3 coordinators)', () => {
  let cluster: LocalCluster;
  let directory: string;
  let run: SnippetRun;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
    directory = mkdtempSync(join(tmpdir(), 'synod-python-'));
    env = {
      ...process.env,
      SYNOD_ADDRESS: cluster.addresses.join(','),
      PROTO: join(ROOT, 'proto'),
      PYTHONUNBUFFERED: '1',
    };
    run = new SnippetRun({ directory, env, prelude: `python3() { ${JSON.stringify(PYTHON)} "$@"; }` });
  });

  afterAll(async () => {
    await run.close();
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  it('made from the page alone, they do what it shows', async () => {
    await expect(run.follow(PAGE)).resolves.toBe(4);
  });

  it('survive the death of the leader: every job ends well, and none runs twice', async () => {
    const jobsEver = async () =>
      Object.values((await cluster.status()).jobsByState).reduce((sum, count) => sum + count, 0);
    const leader = await cluster.leader();
    const jobsBefore = await jobsEver();
    const ask = spawn(PYTHON, ['ask.py'], { cwd: directory, env: { ...env, PYTHONPATH: 'generated' } });
    let stdout = '';
    let stderr = '';
    ask.stdout.on('data', (data: Buffer) => (stdout += data.toString()));
    ask.stderr.on('data', (data: Buffer) => (stderr += data.toString()));
    const ended = new Promise<number | null>((resolve) => ask.once('close', resolve));
    // Those that have ended count as well: on a busy machine none may be seen running.
    await until('some jobs', async () => ((await jobsEver()) > jobsBefore + 5 ? true : undefined));
    await cluster.process(leader).end('SIGKILL');
    expect({ status: await ended, stdout, stderr }).toEqual({ status: 0, stdout: '2450 1\n', stderr: '' });
  });
});
