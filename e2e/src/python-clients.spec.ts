import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from './harness/cluster.js';
import { fileOf, SnippetRun, snippetsOf } from './harness/snippets.js';
import { ROOT, until } from './index.js';
import { createWorkDirectory } from './harness/work-directory.js';

const PAGE = 'docs/using/clients.md';

const lookup = spawnSync(process.execPath, [join(ROOT, 'tools/python.mjs')], { encoding: 'utf8' });
const hasGrpc = lookup.status === 0;
/** The path of a Python with grpcio-tools. */
const PYTHON = lookup.stdout.trim();
if (!hasGrpc) process.stderr.write(`skipped: the Python client of ${PAGE}: ${lookup.stderr}`);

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
    directory = createWorkDirectory('synod-python-');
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
  });

  it('built from the page alone, they do what it shows', async () => {
    await expect(run.follow(PAGE)).resolves.toBe(4);
  });

  it('survive the death of the leader: every job succeeds, and none runs twice', async () => {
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
    // Wait until the script has submitted a few jobs. Finished jobs count too, because a job may start and finish
    // between two checks.
    await until('some jobs', async () => ((await jobsEver()) > jobsBefore + 5 ? true : undefined));
    await cluster.process(leader).end('SIGKILL');
    expect({ status: await ended, stdout, stderr }).toEqual({ status: 0, stdout: '2450 1\n', stderr: '' });
  });
});
