import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { until } from '../harness/until.js';

/** Makes jobs wait on a real cluster, then runs the remedies that `synod job explain` suggests, exactly as printed. */
describe('explain (1 coordinator, 1 agent of 2 attempts)', () => {
  let cluster: LocalCluster;
  let marks: string;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1, capacity: 2, runCli: runCliInProcess });
    marks = join(cluster.directory, 'marks');
    mkdirSync(marks);
  });

  afterEach(async () => {
    for await (const { jobId } of cluster.client.list({ states: ['running', 'assigned', 'ready', 'waiting'] })) {
      await cluster.client.cancel(jobId);
      await cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
    }
  });

  afterAll(async () => {
    await cluster.stop();
  });

  let last = 0;

  /**
   * Submits a job that writes a marker file and then runs until it is cancelled. Returns the job's id and the file's
   * path.
   */
  async function submit(...flags: readonly string[]): Promise<{ readonly jobId: string; readonly mark: string }> {
    const mark = join(marks, String((last += 1)));
    const script = `echo x >> ${mark}; sleep 600`;
    const { stdout } = await cluster.cli(['submit', ...flags, '--output', 'json', '--', 'sh', '-c', script]);
    return { jobId: (JSON.parse(stdout) as { jobId: string }).jobId, mark };
  }

  async function running(...flags: readonly string[]): Promise<string> {
    const { jobId, mark } = await submit(...flags);
    await until('the job to run', () => (existsSync(mark) ? true : undefined));
    return jobId;
  }

  /**
   * For each reason why the job is waiting, runs the CLI command that `synod job explain` suggests. Then waits until
   * the job has started.
   */
  async function follow(
    { jobId, mark }: { readonly jobId: string; readonly mark: string },
    codes: readonly string[],
    byHand: Readonly<Record<string, () => Promise<unknown>>> = {},
  ): Promise<void> {
    const { hindrances } = await until(`${codes.join()} to hold it`, async () => {
      const found = await cluster.client.explain(jobId);
      return found.hindrances.map(({ code }) => code).join() === codes.join() ? found : undefined;
    });
    expect(existsSync(mark)).toBe(false);
    // The job's place in line comes last, but it has to move ahead before an earlier job can take the new room.
    const inOrder = hindrances.toSorted(
      (left, right) => Number(right.code === 'ahead') - Number(left.code === 'ahead'),
    );
    for (const { code, remedy } of inOrder) {
      const command = /synod (.+)$/.exec(remedy)?.[1]?.split(' ');
      if (byHand[code] !== undefined) await byHand[code]();
      else expect([remedy, await cluster.cli(command ?? [])]).toMatchObject([remedy, { status: 0 }]);
    }
    // The shell creates the file before it writes to it.
    expect(await until(`${jobId} to start`, () => readFileSync(mark, 'utf8') || undefined)).toBe('x\n');
    expect((await cluster.client.explain(jobId)).hindrances).toEqual([]);
  }

  it('a delay', async () => {
    await follow(await submit('--delay', '1h'), ['delay']);
  });

  it('a queue that is paused', async () => {
    await cluster.cli(['queue', 'pause', 'p', '--reason', 'repairs']);
    await follow(await submit('--queue', 'p'), ['queuePaused']);
  });

  it('a queue that is full, and others before the job', async () => {
    await cluster.cli(['queue', 'set', 'f', '--max-running', '1']);
    await running('--queue', 'f');
    await submit('--queue', 'f', '--priority', '3');
    await follow(await submit('--queue', 'f'), ['queueFull', 'ahead']);
  });

  it('a limit key', async () => {
    await cluster.cli(['queue', 'set', 'k', '--max-running-per-key', '1']);
    await running('--queue', 'k', '--limit-key', 'acme');
    await follow(await submit('--queue', 'k', '--limit-key', 'acme'), ['keyFull']);
  });

  it('a rate', async () => {
    await cluster.cli(['queue', 'set', 'r', '--rate', '1/1h']);
    await running('--queue', 'r');
    await follow(await submit('--queue', 'r'), ['rateLimited']);
  });

  it('a worker that is cordoned', async () => {
    await cluster.cli(['worker', 'cordon', 'w1']);
    await follow(await submit(), ['workersClosed']);
  });

  it('workers that are full: another one is started', async () => {
    await running();
    await running();
    const another = await submit();
    await follow(another, ['workersFull'], { workersFull: () => cluster.startAgent('w2') });
    await cluster.process('w2').end('SIGTERM');
  });
});
