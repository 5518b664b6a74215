import { SynodClient, workflow } from '@synod/client';
import { TestClient } from '@synod/client/testing';
import { runCli } from '../bootstrap.js';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { FakeSchedules } from '../testing/fake-schedules.spec-support.js';
import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';

const cli = useCli();
useProjectFolder({ 'extract.py': 'top', 'etl/extract.py': 'extract', 'etl/load.py': 'load', 'etl/lib/db.py': 'db' });

async function bundleOf(cwd: string, ...paths: string[]) {
  const [bundle] = await new TestClient().uploadFiles(paths, { cwd });
  return bundle;
}

function submit(text: string, command = 'submit'): Promise<number> {
  writeFiles({ 'etl/jobs.yaml': text });
  return cli.run(command, 'etl/jobs.yaml');
}

describe('files in a job file', () => {
  it.each([
    ['beside exec', '{exec: ls, files: [extract.py, lib/]}'],
    ['inside exec', '{exec: {command: ls, files: [extract.py, lib/]}}'],
    ['beside script', '{script: ls, files: [extract.py, lib/]}'],
    ['beside jobs', '{files: [extract.py, lib/], jobs: [{exec: ls}, {http: "http://h/"}]}'],
  ])('are sent when written %s, relative to the job file', async (_, text) => {
    expect(await submit(text)).toBe(0);
    const bundle = await bundleOf('etl', 'extract.py', 'lib/');
    expect(cli.cluster.submitted[0]?.exec?.files).toEqual([bundle]);
    expect(cli.cluster.bundles.uploads).toEqual([bundle?.sha256]);
  });

  it('are relative to the current directory if the job file comes from standard input', async () => {
    cli.io.input = [Buffer.from('{exec: ls, files: extract.py}')];
    expect(await cli.run('submit', '-f', '-')).toBe(0);
    expect(cli.cluster.submitted[0]?.exec?.files).toEqual([await bundleOf('.', 'extract.py')]);
  });

  it("put a job's own files after those that it inherits", async () => {
    await submit('{files: [lib], jobs: [{exec: ls, files: [load.py]}]}');
    const expected = [await bundleOf('etl', 'lib'), await bundleOf('etl', 'load.py')];
    expect(cli.cluster.submitted[0]?.exec?.files).toEqual(expected);
  });

  it('are uploaded once, however many steps name them', async () => {
    const status = await submit(`
      files: [lib/]
      onFailure: {exec: ls, files: [extract.py]}
      jobs:
        a: {exec: ls, files: [load.py]}
        b: {exec: ls, files: [./load.py]}
        c: {exec: ls, files: [lib]}`);
    expect([status, cli.io.stderr.text]).toEqual([0, '']);
    const bundles = await Promise.all(['lib/', 'load.py', 'extract.py'].map((path) => bundleOf('etl', path)));
    expect(cli.cluster.submitted[0]?.workflow?.files).toEqual([bundles[0]]);
    expect(cli.cluster.bundles.uploads).toEqual(bundles.map((bundle) => bundle?.sha256));
  });

  it.each(['validate', 'plan'])('are checked by %s, and not uploaded', async (command) => {
    expect(await submit('{exec: ls, files: [lib/]}', command)).toBe(0);
    expect(await submit('{exec: ls, files: [gone.py]}', command)).toBe(2);
    expect(cli.cluster.bundles.uploads).toEqual([]);
  });

  it.each([
    [
      'a missing file',
      '- {exec: ls, files: [lib]}\n- {exec: ls, files: [gone.py]}',
      /jobs.yaml:2: job 2: files: .*gone/,
    ],
    ['a path outside', '{exec: ls, files: [../extract.py]}', /files: "..\/extract.py" is outside/],
    ['an archive outside', '{exec: ls, files: [{archive: ../extract.py}]}', /is outside/],
    ['an archive that is none', '{exec: ls, files: [{archive: load.py}]}', /not a complete gzipped tar/],
    ['a pattern', '{exec: ls, files: ["*.py"]}', /Patterns aren't expanded/],
    ['files beside schedules', '{files: [lib], schedules: {x: {job: {exec: ls}}}}', /write files in each schedule/],
    ['files with cwd', '{exec: ls, cwd: /srv, files: [lib]}', /together with cwd/],
    ['inherited files with cwd', '{files: [lib], jobs: {a: {exec: ls}, b: {exec: ls, cwd: /srv}}}', /step b.* cwd/],
    ['files for a request', '{http: "http://h/", files: [lib]}', /only for commands and scripts/],
    ['a mistake in a step', 'jobs:\n  a: {exec: ls}\n  b: {exec: ls, files: [lib], needs: c}', /jobs.yaml:3: step b/],
  ])('refuse %s, and send nothing', async (_, text, message) => {
    expect(await submit(text)).toBe(2);
    expect(cli.io.stderr.text).toMatch(message);
    expect([...cli.cluster.bundles.uploads, ...cli.cluster.submitted]).toEqual([]);
  });

  it('are uploaded for workflow retry --file', async () => {
    cli.cluster.fate = { state: 'JOB_STATE_FAILED' };
    await submit('jobs: {a: {exec: ls}, b: {exec: ls}}');
    const jobId = cli.io.stdout.text.trim();
    writeFiles({ 'etl/jobs.yaml': 'jobs: {a: {exec: ls}, b: {exec: ls, files: [load.py]}}' });
    expect(await cli.run('workflow', 'retry', jobId, '--file', 'etl/jobs.yaml')).toBe(0);
    expect(cli.cluster.bundles.uploads).toEqual([(await bundleOf('etl', 'load.py'))?.sha256]);
  });
});

describe('--with', () => {
  it.each(['run', 'submit'])('sends all its paths as one bundle with %s', async (command) => {
    expect(await cli.run(command, '--with', 'extract.py', '--with', 'etl/lib/', '--', 'ls')).toBe(0);
    const bundle = await bundleOf('.', 'extract.py', 'etl/lib/');
    expect(cli.cluster.submitted[0]?.exec?.files).toEqual([bundle]);
    expect(cli.cluster.bundles.uploads).toEqual([bundle?.sha256]);
  });

  it('is shown by job show', async () => {
    await cli.run('submit', '--with', 'extract.py', '--with', 'etl/lib/', '--', 'ls');
    await cli.run('job', 'show', cli.io.stdout.text.trim());
    expect(cli.io.stdout.text).toMatch(/^files: +extract.py etl\/lib\/ \(bundle [0-9a-f]{12}\)$/m);
  });

  it('uploads nothing with plan', async () => {
    expect(await cli.run('plan', '--with', 'extract.py', '--', 'ls')).toBe(0);
    expect(cli.cluster.bundles.uploads).toEqual([]);
  });

  it.each([
    ['submit', '--cwd', '/srv', '--', 'ls'],
    ['submit', '--http', 'http://h/'],
    ['submit', '--handler', 'resize'],
    ['submit', '--with', 'gone.py', '--', 'ls'],
    ['schedule', 'create', 'x', '--handler', 'resize'],
  ])('is refused in: %s %s %s', async (...argv) => {
    const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
    expect(await cli.run(...argv.toSpliced(end, 0, '--with', 'extract.py'))).toBe(2);
    expect(cli.io.stderr.text).toContain('--with');
    expect(cli.cluster.bundles.uploads).toEqual([]);
  });
});

describe("a schedule's files", () => {
  let cluster: FakeSchedules;
  beforeEach(async () => void (cluster = await new FakeSchedules().start()));
  afterEach(() => cluster.stop());
  const run = (...argv: string[]) => runCli(argv, new FakeIo({ SYNOD_ADDRESS: cluster.address }));
  const stored = () => cluster.known.get('x')?.spec?.job?.exec?.files;

  it.each(['{job: {exec: ls, files: [lib]}}', '{files: [lib], job: {exec: ls}}'])('are read from %s', async (text) => {
    writeFiles({ 'etl/jobs.yaml': `schedules: {x: ${text}}` });
    expect(await run('submit', 'etl/jobs.yaml')).toBe(0);
    expect(stored()).toEqual([await bundleOf('etl', 'lib')]);
    expect(cluster.bundles.uploads).toHaveLength(1);
  });

  it('are kept by an edit, replaced by --with and removed by --unset', async () => {
    await run('schedule', 'create', 'x', '--with', 'extract.py', '--', 'ls');
    await run('schedule', 'edit', 'x', '--', 'ls', '-l');
    expect(stored()).toEqual([await bundleOf('.', 'extract.py')]);
    await run('schedule', 'edit', 'x', '--with', 'etl');
    expect(stored()).toEqual([await bundleOf('.', 'etl')]);
    await run('schedule', 'edit', 'x', '--unset', 'with');
    expect(stored()).toEqual([]);
    expect(cluster.bundles.uploads).toHaveLength(2);
  });
});

describe('client.uploadFiles', () => {
  let client: SynodClient;
  beforeEach(() => void (client = new SynodClient({ addresses: [cli.cluster.address] })));
  afterEach(() => client.close());

  it('returns the files for a workflow', async () => {
    const files = await client.uploadFiles(['lib/'], { cwd: 'etl' });
    const steps = workflow({ files }).step('a', { exec: { command: 'ls' } });
    await client.submit(steps.job());
    expect(cli.cluster.submitted[0]?.workflow?.files).toEqual([
      { sha256: cli.cluster.bundles.uploads[0], paths: ['lib/'] },
    ]);
  });

  it('refuses a folder with credentials, and uploads nothing', async () => {
    writeFiles({ 'etl/lib/.env': 'PASSWORD=made-up' });
    const refusal = { code: 'invalidArgument', facts: { reason: 'BUNDLE_HAS_CREDENTIALS' } };
    await expect(client.uploadFiles(['lib/'], { cwd: 'etl' })).rejects.toMatchObject(refusal);
    expect(cli.cluster.bundles.uploads).toEqual([]);
  });

  it.each([[['gone.py']], [['..']], [[]], ['extract.py']])('refuses %j', async (paths) => {
    await expect(client.uploadFiles(paths as string[])).rejects.toMatchObject({ code: 'invalidArgument' });
  });
});
