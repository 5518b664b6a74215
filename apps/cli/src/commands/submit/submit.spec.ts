import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../bootstrap.js';
import { FakeCluster, type Fate } from '../../testing/fake-cluster.spec-support.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';

let cluster: FakeCluster;
let io: FakeIo;
let directory: string;

beforeEach(async () => {
  cluster = await new FakeCluster().start();
  io = new FakeIo({ SYNOD_ADDRESS: cluster.address });
  directory = mkdtempSync(join(tmpdir(), 'synod-cli-'));
});

afterEach(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

const run = (...argv: string[]) => runCli(argv, io);
const fated = (fate: Fate) => (cluster.fate = fate);
const printed = (): unknown => JSON.parse(io.stdout.text);

describe('submit', () => {
  it('prints the id, or {"jobId"}', async () => {
    await expect(run('submit', '--', 'true')).resolves.toBe(0);
    expect(io.stdout.text).toBe('j1\n');
    io = new FakeIo({ SYNOD_ADDRESS: cluster.address, SYNOD_OUTPUT: 'json' });
    await expect(run('submit', '--idempotency-key', 'mine', '--', 'true')).resolves.toBe(0);
    expect(printed()).toEqual({ jobId: 'j2' });
    expect(cluster.keys[1]).toBe('mine');
  });

  it('the idempotency key and its lifetime come from flags or from the file; flags take precedence', async () => {
    const file = join(directory, 'keyed.yaml');
    writeFileSync(
      file,
      'idempotencyKey: report\nidempotencyKeyLifetime: 1h\njobs: [{exec: "true"}]\n---\n{exec: "false"}\n',
    );
    await expect(run('submit', file)).resolves.toBe(0);
    await expect(run('submit', file, '--idempotency-key', 'mine')).resolves.toBe(0);
    const flags = ['--idempotency-key', 'mine', '--idempotency-key-lifetime', '5s'];
    await expect(run('submit', ...flags, '--', 'true')).resolves.toBe(0);
    expect(cluster.keys).toEqual(['report', 'report', 'mine', 'mine', 'mine']);
    // Exactly one hour would make the cluster count these keys as generated.
    expect(cluster.keyLifetimesMs).toEqual(['3600001', '3600001', '3600001', '3600001', '5000']);
    await expect(run('submit', '--idempotency-key-lifetime', '5s', '--', 'true')).resolves.toBe(2);
    expect(io.stderr.text).toContain('--idempotency-key-lifetime needs --idempotency-key');
  });

  it.each([
    ['idempotencyKeyLifetime: 1h\njobs: [{exec: "true"}]', 'without an idempotencyKey'],
    [
      '{idempotencyKey: a, jobs: [{exec: "true"}]}\n---\n{idempotencyKey: b, jobs: [{exec: "true"}]}',
      'a second idempotencyKey',
    ],
  ])('a file that says %j is refused: %s', async (text, because) => {
    const file = join(directory, 'bad-key.yaml');
    writeFileSync(file, text);
    await expect(run('submit', file)).resolves.toBe(2);
    expect(io.stderr.text).toContain(because);
    expect(cluster.keys).toEqual([]);
  });

  it('a handler’s payload comes from the flag, a file or the standard input', async () => {
    const file = join(directory, 'payload');
    writeFileSync(file, 'from file');
    io.input = [Buffer.from('from stdin')];
    await run('submit', '--handler', 'h', '--payload', 'from flag');
    await run('submit', '--handler', 'h', '--payload-file', file);
    await run('submit', '--handler', 'h', '--payload-file', '-');
    const payloads = cluster.submitted.map((spec) => spec.handler?.payload.toString());
    expect(payloads).toEqual(['from flag', 'from file', 'from stdin']);
  });

  it('-f takes YAML and JSON, one job or many, and says {"jobIds"}', async () => {
    const file = join(directory, 'jobs.yaml');
    writeFileSync(
      file,
      [
        '- exec: echo 1',
        '- {exec: [ls, -l], queue: night, timeout: 30s, labels: {a: 1}}',
        '- {handler: resize, payload: {image: 7}}',
      ].join('\n'),
    );
    await expect(run('submit', '-f', file, '--output', 'json')).resolves.toBe(0);
    expect(printed()).toEqual({ jobIds: ['j1', 'j2', 'j3'] });
    expect(cluster.sources[0]).toEqual([`${userInfo().username}@${hostname()}`, file]);
    expect(cluster.submitted).toMatchObject([
      { exec: { command: 'sh', args: ['-c', 'echo 1'] } },
      { exec: { command: 'ls', args: ['-l'] }, queue: 'night', startToCloseTimeoutMs: 30_000, labels: { a: '1' } },
      { handler: { handler: 'resize', payload: Buffer.from('{"image":7}') } },
    ]);
    io.input = [Buffer.from('{"exec": {"command": "true"}}')];
    await expect(run('submit', '-f', '-')).resolves.toBe(0);
    expect(cluster.submitted[3]).toMatchObject({ exec: { command: 'true' } });
  });

  it('the argument - reads jobs from standard input, and is not taken for a command', async () => {
    io.input = [Buffer.from('exec: [ls]')];
    await expect(run('submit', '-', '--wait')).resolves.toBe(0);
    await expect(run('submit', '-', 'ls')).resolves.toBe(2);
    await expect(run('run', '-')).resolves.toBe(2);
    expect(cluster.submitted).toMatchObject([{ exec: { command: 'ls' } }]);
  });

  it('-f takes requests and limits, too', async () => {
    const jobs = [
      '- {exec: {command: make, umask: "027", ulimits: {nofile: 64, core: "0:unlimited"}, memory: 512m, cpus: 0.5, pids: 9}}',
      '- {http: "http://h/"}',
      '- {http: {url: "http://h/", method: put, body: {n: 1}, expectStatus: [200, 300-302], requestTimeout: 5s}}',
    ];
    io.input = [Buffer.from(jobs.join('\n'))];
    await expect(run('submit', '-f', '-')).resolves.toBe(0);
    expect(cluster.submitted).toMatchObject([
      { exec: { limits: { umask: 23, memoryMaxBytes: '536870912', cpuMaxPercent: 50, pidsMax: 9 } } },
      { http: { url: 'http://h/' } },
      { http: { method: 'PUT', body: Buffer.from('{"n":1}'), requestTimeoutMs: 5_000 } },
    ]);
    expect(cluster.submitted[0]?.exec?.limits?.ulimits).toMatchObject([
      { name: 'nofile', soft: '64', hard: '64' },
      { name: 'core', soft: '0', hard: '-1' },
    ]);
    expect(cluster.submitted[2]?.http?.expectedStatuses).toMatchObject([
      { from: 200, to: 200 },
      { from: 300, to: 302 },
    ]);
  });

  it('--stdin, and a request with its body from a file', async () => {
    io.input = [Buffer.from('input')];
    await expect(run('submit', '--stdin', '--', 'cat')).resolves.toBe(0);
    const file = join(directory, 'body');
    writeFileSync(file, 'body');
    await expect(run('submit', '--http', 'http://h/', '--method', 'PUT', '--body-file', file)).resolves.toBe(0);
    expect(cluster.submitted).toMatchObject([
      { exec: { stdin: Buffer.from('input') } },
      { http: { method: 'PUT', body: Buffer.from('body') } },
    ]);
  });

  it.each<[string, string]>([
    ['- [', 'invalid YAML or JSON'],
    ['[]', 'holds no job, no schedule and no queue'],
    ['- {queue: x}', 'job 1 needs one of the keys exec, script, http and handler'],
    ['- {exec: ls}\n- {exec: ls, http: "http://h/"}', ':2: job 2 has exec and http, which exclude each other'],
    ['- {exec: {command: ls, umask: 027}}', 'umask must be octal in quotes'],
    ['- {exec: {command: ls, memory: lots}}', 'memory must be a size'],
    ['- {exec: {command: ls, ulimits: {files: 1}}}', 'ulimits must be NAME=SOFT'],
    ['- {http: {url: "http://h/", expectStatus: 20}}', 'expectStatus must be statuses'],
    ['- {http: {uri: "http://h/"}}', 'http has the key uri'],
    ['- {exec: ls, qeue: x}', 'has the key qeue; did you mean queue?'],
    ['- {exec: ls, colour: x}', 'has the key colour; known are exec, script, http'],
    ['- {exec: ls, timeout: 30x}', 'timeout must be a duration from 0ms to 49d, such as 500ms, 10s or 5m, not "30x"'],
    ['- {exec: ls, timeout: 30}', 'timeout must say the unit: 30s or 30ms'],
    ['- {exec: ls, startToCloseTimeoutMs: 30s}', 'startToCloseTimeoutMs needs a whole number, not "30s"'],
  ])('a file with %j is refused, and nothing is submitted', async (text, message) => {
    io.input = [Buffer.from(text)];
    await expect(run('submit', '-f', '-')).resolves.toBe(2);
    expect(io.stderr.text).toContain(message);
    expect(cluster.submitted).toEqual([]);
  });

  it('several files are submitted together, and errors name the file, line and job', async () => {
    const files = {
      'a.yaml': 'exec: a',
      'b.YML': '[{exec: b}, {exec: c}]',
      'c.json': '\n- {exec: d}\n- {exec: [refused]}',
    };
    const [a, b, c] = Object.entries(files).map(([name, text]) => {
      writeFileSync(join(directory, name), text);
      return join(directory, name);
    }) as [string, string, string];
    await expect(run('submit', a, b)).resolves.toBe(0);
    expect(io.stdout.text).toBe('j1\nj2\nj3\n');
    expect(cluster.keys).toEqual(Array(3).fill(cluster.keys[0]));
    await expect(run('submit', '-f', a, c)).resolves.toBe(2);
    expect(io.stderr.text).toBe(`synod: ${c}:3: job 2: exec.command: no\n`);
  });

  it.each([
    [['jobs.yaml', 'true'], 'jobs.yaml is a file of jobs, and true is none'],
    [['-f', 'jobs', 'true'], 'jobs is a file of jobs, and true is none'],
  ])('%j is neither files nor a command', async (words, message) => {
    await expect(run('submit', ...words)).resolves.toBe(2);
    expect(io.stderr.text).toContain(message);
    await expect(run('submit', '--', 'cat', 'jobs.yaml')).resolves.toBe(0);
    expect(cluster.submitted).toMatchObject([{ exec: { command: 'cat', args: ['jobs.yaml'] } }]);
  });

  it('a file of another name is no command, unless it is a program or a script', async () => {
    const file = join(directory, 'jobs.txt');
    writeFileSync(file, 'exec: ./report.sh');
    await expect(run('submit', file)).resolves.toBe(2);
    expect(io.stderr.text).toContain(`to submit the jobs in it: synod submit -f ${file}`);
    await expect(run('run', file)).resolves.toBe(2);
    await expect(run('submit', '-f', file)).resolves.toBe(0);
    chmodSync(file, 0o755);
    await expect(run('submit', file)).resolves.toBe(0);
    expect(cluster.submitted).toMatchObject([{ exec: { command: 'sh' } }, { exec: { command: file } }]);
    // The CLI accepts a path even if no such executable exists locally, because one may exist on the workers.
    const script = join(directory, 'nightly.sh');
    writeFileSync(script, '#!/bin/sh\ntrue\n');
    const unknown = `${'x'.repeat(300)}.sh`;
    for (const command of [script, unknown]) await expect(run('submit', command)).resolves.toBe(0);
    expect(cluster.submitted.slice(2)).toMatchObject([{ exec: { command: script } }, { exec: { command: unknown } }]);
  });

  it('UTF-16 is read, and another encoding refused with its line', async () => {
    io.input = [Buffer.from('\ufeffexec: [cp, é]\r\n', 'utf16le')];
    await expect(run('submit', '-f', '-')).resolves.toBe(0);
    expect(cluster.submitted).toMatchObject([{ exec: { args: ['é'] } }]);
    io.input = [Buffer.from('exec:\n  [cp, é]', 'latin1')];
    await expect(run('submit', '-f', '-')).resolves.toBe(2);
    expect(io.stderr.text).toContain('the standard input:2 is not UTF-8: save it as UTF-8');
  });

  it('a file with a key of its own goes alone, or under one key for all', async () => {
    const keyed = join(directory, 'keyed.yaml');
    writeFileSync(keyed, '{idempotencyKey: report, jobs: [{exec: a}]}');
    await expect(run('submit', keyed, keyed)).resolves.toBe(2);
    expect(io.stderr.text).toContain('keyed.yaml has an idempotencyKey of its own');
    await expect(run('submit', keyed, keyed, '--idempotency-key', 'all')).resolves.toBe(0);
    expect(cluster.keys).toEqual(['all', 'all']);
  });

  it('--wait exits with the command’s own status, for a file with that of the first that failed', async () => {
    fated({ state: 'JOB_STATE_FAILED', attempt: { state: 'ATTEMPT_STATE_FAILED', exitCode: 5 } });
    await expect(run('submit', '--wait', '--', 'false')).resolves.toBe(5);
    io.input = [Buffer.from('[{exec: a}, {exec: b}]')];
    await expect(run('submit', '-f', '-', '--wait')).resolves.toBe(5);
    expect(io.stderr.text).toContain('2 of 2 jobs have not succeeded');
  });
});
