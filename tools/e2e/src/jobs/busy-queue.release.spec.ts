import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, SynodWorker } from '@synod/client';
import type { JobSpec } from '@synod/client';
import { LocalCluster, until } from '../index.js';

const NIGHTS = 3;
const HISTORY_JOBS = 500;
const BUSY_JOBS = 3_000;
/** Together, these failing jobs are larger than the room for dead letters. */
const LARGE_FAILURES = 70;
const LARGE_PAYLOAD = Buffer.alloc(200_000, 'x');
/** Several times the 4 KiB of output that a job's record holds. */
const LINES = 5_000;
/** What the smallest bundle takes from the budget. */
const BUNDLE_BYTES = 16 * 1024;
const INVOICE: JobSpec = { queue: 'web', handler: { handler: 'serve' } };

const numbers = Array.from({ length: LINES }, (_value, index) => `${String(index + 1)}\n`).join('');

describe('a cluster of three with small limits, and one busy queue', () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    const coordinatorArgs = [
      ['--history-jobs', String(HISTORY_JOBS)],
      ['--bundle-retention', '1s'],
      ['--log-kept-slots', '100'],
    ].flat();
    cluster = await LocalCluster.start({ coordinators: 3, joining: 1, agents: 1, coordinatorArgs });
  });
  afterAll(() => cluster.stop());

  /** Deploys the nightly workflow with new files, runs it, and returns the run's id. */
  async function runNight(night: number): Promise<string> {
    const { client } = cluster;
    const cwd = cluster.dataOf('project');
    mkdirSync(cwd, { recursive: true });
    writeFileSync(join(cwd, 'load.sh'), `echo version ${String(night)}; seq ${String(LINES)}`);
    // On a slow machine, the upload may expire before the schedule names it.
    await until('the schedule to be set', async () => {
      const files = await client.uploadFiles(['load.sh'], { cwd });
      const steps = [
        { name: 'extract', job: { exec: { command: 'seq', args: [String(LINES)] } } },
        {
          name: 'load',
          needs: { extract: 'succeeded' as const },
          job: { exec: { command: 'sh', args: ['load.sh'], files } },
        },
      ];
      return client.schedules.set('nightly', { job: { queue: 'reports', workflow: { steps } } });
    });
    const { jobId = '' } = await client.schedules.trigger('nightly');
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded' });
    return jobId;
  }

  async function approve(): Promise<string> {
    const { client } = cluster;
    const { jobId } = await client.submit({
      queue: 'deploy',
      workflow: { steps: [{ name: 'go', job: { wait: {} } }] },
    });
    await client.signal(`${jobId}.go`, { reason: 'looks good' });
    await client.wait(jobId);
    return jobId;
  }

  /** Runs the busy queue's jobs, of which some fail, and returns the id of one of the first. */
  async function flood(): Promise<string> {
    const { client, addresses } = cluster;
    const handlers = { serve: () => Promise.resolve(), fail: () => Promise.reject(new Error('no such page')) };
    const worker = new SynodWorker({ addresses, workerId: 'web', capacity: 200, handlers });
    await worker.start();
    try {
      const { jobId } = await client.submit(INVOICE);
      await client.wait(jobId);
      for (let count = 0; count < LARGE_FAILURES; count += 1) {
        await client.submit({ queue: 'web', handler: { handler: 'fail', payload: LARGE_PAYLOAD } });
      }
      const handlerOf = (index: number) => (index % 20 === 0 ? 'fail' : 'serve');
      await client.submitMany(
        Array.from({ length: BUSY_JOBS }, (_value, index) => ({
          queue: 'web',
          handler: { handler: handlerOf(index) },
        })),
      );
      await until('the busy queue to be empty', async () => {
        const { total } = await client.bulk.count({ states: ['waiting', 'ready', 'assigned', 'running'] });
        return total === 0 || undefined;
      });
      return jobId;
    } finally {
      await worker.stop();
    }
  }

  async function through(id: string, use: (client: SynodClient) => Promise<unknown>): Promise<void> {
    const client = new SynodClient({ addresses: [cluster.addressOf(id)] });
    try {
      await use(client);
    } finally {
      client.close();
    }
  }

  it('takes nothing from anyone else, although the agent is deleted and a coordinator is replaced', async () => {
    const { client } = cluster;
    const runs: string[] = [];
    for (let night = 0; night < NIGHTS; night += 1) runs.push(await runNight(night));
    const deadLetter = await client.submit({
      queue: 'mail',
      exec: { command: '', script: `seq ${String(LINES)}; exit 1` },
    });
    expect(await client.wait(deadLetter.jobId)).toMatchObject({ state: 'failed' });
    const approved = await approve();
    const invoice = await client.submit(INVOICE, { idempotencyKey: 'invoice-17' });

    const dropped = await flood();
    for (const id of cluster.coordinatorIds()) {
      await through(id, (own) => until(`${id} to drop jobs`, async () => (await own.clusterStatus()).history?.notKept));
    }
    await until('the retention of the earlier files to end', async () => {
      const metrics = await (await fetch(`${cluster.httpOf('c1')}/metrics`)).text();
      return Number(/^synod_bundle_used_bytes\S* (\d+)/m.exec(metrics)?.[1]) === BUNDLE_BYTES || undefined;
    });
    await cluster.process('w1').end('SIGTERM');
    rmSync(cluster.dataOf('w1'), { recursive: true });
    await cluster.process('c3').end('SIGKILL');
    rmSync(cluster.dataOf('c3'), { recursive: true });
    await cluster.joinCoordinator('c4', 'c3');
    await cluster.voters('c1', 'c2', 'c4');

    for (const id of ['c1', 'c2', 'c4']) {
      const grid = (await (await fetch(`${cluster.httpOf(id)}/v1/schedules/nightly/runs`)).json()) as object;
      expect(grid).toMatchObject({ runs: [...runs].reverse().map((jobId) => ({ jobId, state: 'succeeded' })) });
      expect(grid).not.toHaveProperty('notKept');
      await through(id, async (own) => {
        for (const [night, jobId] of runs.entries()) {
          expect(await stdoutOf(own, `${jobId}.extract`)).toBe(numbers);
          expect(await stdoutOf(own, `${jobId}.load`)).toBe(`version ${String(night)}\n${numbers}`);
        }
        expect(await stdoutOf(own, deadLetter.jobId)).toBe(numbers);
        expect(await own.get(approved)).toMatchObject({ state: 'succeeded' });
      });
    }
    expect((await cluster.cli(['audit'])).stdout).toMatch(/signalled.*looks good/);
    expect(await client.submit(INVOICE, { idempotencyKey: 'invoice-17' })).toMatchObject({ jobId: invoice.jobId });
    expect(await client.queues.redrive('mail')).toMatchObject({ redriven: 1 });

    await cluster.startAgent('w2');
    const [oldest = ''] = runs;
    await client.retry(`${oldest}.load`);
    expect(await client.wait(oldest)).toMatchObject({ state: 'succeeded' });
    expect((await client.get(`${oldest}.load`)).attempts.at(-1)).toMatchObject({ workerId: 'w2' });
    expect(await stdoutOf(client, `${oldest}.load`)).toBe(`version 0\n${numbers}`);

    // The busy queue has lost its own oldest jobs, and every view of them says so.
    const notice = /no longer kept.*--history-jobs/;
    expect((await cluster.cli(['job', 'show', dropped])).stderr).toMatch(notice);
    expect((await cluster.cli(['count', '--queue', 'web'])).stderr).toMatch(notice);
    expect((await cluster.cli(['jobs', '--queue', 'web', '--label', 'no=such'])).stderr).toMatch(notice);
    expect((await cluster.cli(['jobs', '--queue', 'reports'])).stderr).toBe('');
    expect((await cluster.cli(['cluster', 'status'])).stdout).toMatch(/^history: complete since .*queue web/m);
  });
});

async function stdoutOf(client: SynodClient, jobId: string): Promise<string> {
  let text = '';
  for await (const { stream, data } of client.logs(jobId))
    if (stream === 'stdout') text += Buffer.from(data).toString();
  return text;
}
