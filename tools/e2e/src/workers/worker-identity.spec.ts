import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { SynodWorker, type RecordedEvent } from '@synod/client';
import { LocalCluster, until } from '../index.js';

describe('cluster (1 coordinator)', () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1 });
  });

  afterAll(() => cluster.stop());

  it('of two agents with one id, the newer one wins; the older ends what runs and stops with status 1 and what to do', async () => {
    const older = cluster.process('w1');
    const { jobId } = await cluster.client.submit({ exec: { command: 'sleep', args: ['600'] } });
    await until('the job runs', async () => ((await cluster.client.get(jobId)).state === 'running' ? true : undefined));
    const [{ incarnation } = { incarnation: 0 }] = await cluster.client.workers();
    const data = join(cluster.directory, 'w1-again');
    mkdirSync(data);
    const newer = await cluster.startAgent('w1', [], data);
    expect(await older.waitForExit()).toEqual({ code: 1, signal: null });
    expect(older.stderr).toContain("another worker with the id 'w1' has registered after this one");
    expect(older.stderr).toContain('give each its own --id');
    // The older agent's attempt is lost, and the job runs again on the newer agent, which is the only worker.
    const job = await until('the job runs again', async () => {
      const found = await cluster.client.get(jobId);
      return found.state === 'running' && found.attempts.length === 2 ? found : undefined;
    });
    expect(job.attempts[0]).toMatchObject({ state: 'lost', workerId: 'w1' });
    expect(newer.isRunning).toBe(true);
    const [worker] = await cluster.client.workers();
    expect(worker).toMatchObject({ workerId: 'w1', state: 'online' });
    expect(worker?.incarnation).toBeGreaterThan(incarnation);
    await cluster.client.cancel(jobId);
  });

  it('a worker changes its capacity in one session and learns its outcomes, and events carry its jobs', async () => {
    const { client } = cluster;
    const releases: (() => void)[] = [];
    const recorded: RecordedEvent[] = [];
    const worker = new SynodWorker({
      addresses: cluster.addresses,
      workerId: 'resized',
      capacity: 1,
      log: false,
      maxBlockedMs: 0,
      handlers: {
        hold: async ({ progress, log }) => {
          progress(0.5, 'half', { rows: 5 });
          log('x'.repeat(10_000));
          await new Promise<void>((resolve) => releases.push(resolve));
          return 'done';
        },
      },
    }).on('recorded', (event) => recorded.push(event));
    const spec = { queue: 'resized', handler: { handler: 'hold', json: 'card', secretPayload: true } };
    try {
      await worker.start();
      const events = client.watchEvents({ queue: 'resized', types: ['jobFinished'], withJobs: true });
      const firstEvent = events.next();
      const [first = '', , , last = ''] = await client.submitMany([spec, spec, spec, spec]);
      worker.setCapacity(3);
      await until('three handlers run', async () => releases.length === 3 || undefined);
      expect((await client.progress(first, { follow: false }).next()).value).toMatchObject({ value: { rows: 5 } });

      worker.setCapacity(0);
      await until(
        'the worker drains',
        async () => (await client.worker('resized')).scheduling === 'draining' || undefined,
      );
      for (const release of releases) release();
      await until('three outcomes are recorded', async () => recorded.length === 3 || undefined);
      const { finishedAtMs } = await client.get(first);
      expect(recorded[0]).toMatchObject({ jobId: first, outcome: 'succeeded', finalState: 'succeeded', finishedAtMs });
      expect(await client.get(last)).toMatchObject({ state: 'ready', attempts: [] });

      const job = (await firstEvent).value?.job;
      await events.return();
      expect(job?.attempts).toMatchObject([{ result: Buffer.from('done'), progressValue: '{"rows":5}' }]);
      expect(Buffer.from(job?.spec.handler?.payload ?? []).toString()).toBe('[synod:secret]');

      worker.setCapacity(1);
      (await until('the last handler runs', async () => releases[3]))();
      expect(cluster.process('c1').stderr.match(/"worker":"resized".*agent session open/g)).toHaveLength(1);
    } finally {
      await worker.stop({ graceMs: 0 });
    }
  });
});
