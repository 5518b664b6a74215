import { join } from 'node:path';
import { writeFileSync } from 'node:fs';
import { LocalCluster } from '../harness/cluster.js';
import { AppProcess } from '../harness/processes.js';
import { until } from '../harness/until.js';

/** Tests the CLI against a real cluster. Its help and error messages are tested in apps/cli. */
describe('synod on a cluster (1 coordinator, 2 agents)', () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 2 });
  });

  afterAll(async () => {
    await cluster.stop();
  });

  it('run keeps stdout and stderr apart and exits with the status of the command', async () => {
    const run = await cluster.cli(['run', '--', 'sh', '-c', 'echo out; echo err >&2; exit 7']);
    expect(run).toMatchObject({ status: 7, stdout: 'out\n' });
    // On a busy machine, a new cluster may answer so slowly that the CLI first prints a notice.
    expect(run.stderr).toMatch(/^(synod: .*still trying.*\n)?err\n$/);
  });

  it('run passes every byte of a long output, and stdin', async () => {
    const lines = Array.from({ length: 50_000 }, (_value, index) => `line ${String(index)}\n`).join('');
    const run = await cluster.cli(['run', '--stdin', '--', 'wc', '-c'], { stdin: 'twelve bytes' });
    expect(run).toMatchObject({ status: 0, stdout: '12\n' });
    const long = await cluster.cli([
      'run',
      '--',
      'sh',
      '-c',
      'i=0; while [ $i -lt 50000 ]; do echo "line $i"; i=$((i+1)); done',
    ]);
    expect(long.status).toBe(0);
    expect(long.stdout === lines).toBe(true);
  });

  it('placement show names the worker that then gets the job, and simulate what its leaving would move', async () => {
    const json = async (...words: readonly string[]): Promise<unknown> =>
      JSON.parse((await cluster.cli([...words, '--output', 'json'])).stdout);
    const shown = (await json('placement', 'show', 'customer-1')) as { owner: string; chosen: string };
    expect(shown.owner).not.toBe('');
    expect(shown.chosen).toBe(shown.owner);
    const keyed = ['--placement', 'consistentHash', '--placement-key', 'customer-1'];
    const where = ['--', 'sh', '-c', 'echo $SYNOD_WORKER_ID'];
    expect(await cluster.cli(['run', ...keyed, ...where])).toMatchObject({ status: 0, stdout: `${shown.owner}\n` });
    for (const policy of ['roundRobin', 'weightedRoundRobin', 'spread', 'binPack', 'powerOfChoices', 'random']) {
      expect(await cluster.cli(['run', '--placement', policy, '--', 'true'])).toMatchObject({ status: 0 });
    }
    const leaving = (await json('placement', 'simulate', '--remove', shown.owner)) as {
      workers: { workerId: string; change: string; shareAfter: number }[];
    };
    expect(leaving.workers.find(({ workerId }) => workerId === shown.owner)).toMatchObject({
      change: 'leaves',
      shareAfter: 0,
    });
    const unknown = await cluster.cli(['placement', 'simulate', '--remove', 'nobody']);
    expect(unknown.status).not.toBe(0);
    expect(unknown.stderr).toContain('nobody');
  });

  it('times in tables are of the zone of the user', async () => {
    await cluster.client.submit({ exec: { command: 'true' }, queue: 'zones' });
    const minutes = async (zone: string): Promise<number> => {
      const { stdout } = await cluster.cli(['jobs', '--queue', 'zones'], { env: { TZ: zone } });
      const [, hour, minute] = / (\d\d):(\d\d):\d\d/.exec(stdout) ?? [];
      return Number(hour) * 60 + Number(minute);
    };
    expect(((await minutes('Asia/Kolkata')) - (await minutes('UTC')) + 1_440) % 1_440).toBe(330);
  });

  it('run exits with 128 + N for a command that a signal ended', async () => {
    const run = await cluster.cli(['run', '--', 'sh', '-c', 'kill -9 $$']);
    expect(run.status).toBe(137);
  });

  it('a job over its time is ended with its whole process group', async () => {
    const pids = join(cluster.directory, 'pids');
    const script = `trap "" TERM; sleep 1000 & echo $! $$ > ${pids}; wait; sleep 1000`;
    const run = await cluster.cli(['run', '--timeout', '500ms', '--kill-grace', '300ms', '--', 'sh', '-c', script]);
    expect(run.status).not.toBe(0);
    const jobs = JSON.parse((await cluster.cli(['jobs', '--output', 'json'])).stdout) as { jobId: string }[];
    const shown = JSON.parse((await cluster.cli(['job', 'show', jobs[0]?.jobId ?? '', '--output', 'json'])).stdout) as {
      attempts: { state: string }[];
    };
    expect(shown.attempts[0]?.state).toBe('timedOut');
    const alive = await cluster.cli([
      'run',
      '--',
      'sh',
      '-c',
      // `kill -0` won't do here: it also finds a dead process until init has reaped it.
      `for p in $(cat ${pids}); do grep -s '^State:.[^ZX]' /proc/$p/status; done; true`,
    ]);
    expect(alive.stdout).toBe('');
  });

  it('submit, wait, show and logs report the same job', async () => {
    // To make the order of stdout and stderr deterministic, the job waits until each line has reached its output file.
    // Those files are in the parent of its working directory.
    const arrived = (stream: string): string => `until [ -s ../${stream}.0 ]; do sleep 0.01; done`;
    const script = `echo text; ${arrived('stdout')}; echo error >&2; ${arrived('stderr')}; echo more; exit 3`;
    const submitted = await cluster.cli(['submit', '--output', 'json', '--', 'sh', '-c', script]);
    const { jobId } = JSON.parse(submitted.stdout) as { jobId: string };
    expect((await cluster.cli(['job', 'wait', jobId])).status).toBe(3);
    const job = JSON.parse((await cluster.cli(['job', 'show', jobId, '--output', 'json'])).stdout) as Record<
      string,
      unknown
    >;
    expect(job).toMatchObject({
      jobId,
      state: 'failed',
      attempts: [{ exitCode: 3, workerId: expect.stringMatching(/^w/) as string }],
    });
    expect(await cluster.cli(['job', 'logs', jobId])).toMatchObject({ stdout: 'text\nmore\n', stderr: 'error\n' });
    const chunks = (await cluster.cli(['job', 'logs', jobId, '--output', 'json'])).stdout.trim().split('\n');
    const streams = chunks.map((line) => (JSON.parse(line) as { stream: string }).stream);
    expect(streams).toEqual(['stdout', 'stderr', 'stdout']);
  });

  it('one idempotency key submits one job', async () => {
    const ids = await Promise.all(
      Array.from({ length: 10 }, () =>
        cluster.client.submit({ exec: { command: 'true' } }, { idempotencyKey: 'only-once' }),
      ),
    );
    expect(new Set(ids.map(({ jobId }) => jobId)).size).toBe(1);
  });

  it('cancel ends a running job', async () => {
    const { jobId } = await cluster.client.submit({ exec: { command: 'sleep', args: ['1000'] } });
    await until('the job runs', async () => ((await cluster.client.get(jobId)).state === 'running' ? true : undefined));
    expect((await cluster.cli(['job', 'cancel', jobId])).status).toBe(0);
    expect((await cluster.client.wait(jobId)).state).toBe('cancelled');
  });

  it.each([
    { what: 'an unknown flag', args: ['run', '--tiemout', '3s', '--', 'true'], status: 2, message: /--timeout/ },
    { what: 'an empty command', args: ['run', '--'], status: 2, message: /command/ },
    { what: 'an unknown job', args: ['job', 'show', 'j0000000000zz0000'], status: 3, message: /j0000000000zz0000/ },
    { what: 'a job id that is none', args: ['job', 'show', 'nonsense!'], status: 2, message: /job/ },
    {
      what: 'a program that is not there',
      args: ['run', '--', 'no-such-program'],
      status: 127,
      message: /no-such-program/,
    },
  ])('$what: status $status and a line that says why', async ({ args, status, message }) => {
    const result = await cluster.cli(args);
    expect(result.stderr).toMatch(message);
    expect(result.stderr).not.toMatch(/\n\s+at /);
    expect(result.status).toBe(status);
  });

  it('without a value store, 5 MiB of input are refused, and the cluster stays healthy', async () => {
    const file = join(cluster.directory, 'large');
    writeFileSync(file, Buffer.alloc(5 * 1024 * 1024, 'x'));
    const result = await cluster.cli(['submit', '--handler', 'any', '--payload-file', file]);
    expect(result.status).toBe(2);
    expect(result.stderr).toMatch(/at most 262144.*--value-store/s);
    await expect(
      cluster.client.submit({ handler: { handler: 'any', payload: Buffer.alloc(5 * 1024 * 1024) } }),
    ).rejects.toMatchObject({ code: 'invalidArgument' });
    expect((await cluster.cli(['run', '--', 'echo', 'still here'])).stdout).toBe('still here\n');
  });

  it('no coordinator at an address: status 4 and one line', async () => {
    const result = await cluster.cli(['jobs'], { env: { SYNOD_ADDRESS: '127.0.0.1:1' } });
    expect(result.status).toBe(4);
    expect(result.stderr.trim().split('\n').length).toBeLessThanOrEqual(3);
    expect(result.stderr).toMatch(/127\.0\.0\.1:1/);
  });

  it.each([
    {
      what: 'a data directory that is in use',
      args: ['--id', 'c1', '--listen', '127.0.0.1:0'],
      data: 'c1',
      status: 1,
      message: /in use|held|another/,
    },
    { what: 'a port in use', args: ['--id', 'c9'], data: 'c9', status: 1, message: /in use/, port: true },
    {
      what: 'an address beyond loopback without credentials',
      args: ['--id', 'c8', '--listen', '0.0.0.0:0'],
      data: 'c8',
      status: 1,
      message: /--insecure/,
    },
    {
      what: 'an unknown flag',
      args: ['--id', 'c8', '--lisen', '127.0.0.1:0'],
      data: 'c8',
      status: 2,
      message: /--listen/,
    },
    {
      what: 'the directory of another coordinator',
      args: ['--id', 'cx', '--listen', '127.0.0.1:0'],
      data: 'other',
      status: 2,
      message: /belongs to/,
    },
  ])('a coordinator with $what stops with a clear line', async ({ args, data, status, message, port }) => {
    if (data === 'other') await createDirectoryOf('cy', join(cluster.directory, data));
    const listen = port === true ? ['--listen', cluster.addressOf('c1')] : [];
    const coordinator = new AppProcess(
      'coordinator',
      'extra',
      [...args, ...listen, '--access', 'open', '--data', join(cluster.directory, data)],
      join(cluster.directory, 'logs', 'extra.log'),
    );
    expect((await coordinator.waitForExit()).code).toBe(status);
    expect(coordinator.stderr).toMatch(message);
    expect(coordinator.stderr).not.toMatch(/\n\s+at /);
    await cluster.allHealthy();
  });

  async function createDirectoryOf(id: string, directory: string): Promise<void> {
    const args = ['--id', id, '--listen', '127.0.0.1:0', '--access', 'open', '--data', directory];
    const coordinator = new AppProcess('coordinator', id, args, join(cluster.directory, 'logs', `${id}.log`));
    await coordinator.ready();
    await coordinator.end('SIGTERM');
  }
});
