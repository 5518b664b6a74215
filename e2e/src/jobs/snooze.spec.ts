import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { SynodWorker, workflow } from '@synod/client';
import type { Job } from '@synod/client';
import { until } from '../harness/until.js';
import { LocalCluster } from '../index.js';

const statesOf = ({ attempts }: Job) => attempts.map(({ state }) => state);

describe('snoozing', () => {
  // Answers a job's first two attempts with 429, and takes Retry-After from the path.
  const service = createServer(({ url = '', headers }, response) => {
    const status = Number(headers['synod-attempt']) <= 2 ? 429 : 200;
    response.writeHead(status, { 'retry-after': url.slice(1) }).end();
  });
  const urlOf = (seconds: number) => `http://127.0.0.1:${(service.address() as AddressInfo).port}/${seconds}`;
  let cluster: LocalCluster;

  beforeAll(async () => {
    await once(service.listen(0, '127.0.0.1'), 'listening');
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1 });
  });
  afterAll(async () => {
    await cluster.stop();
    service.close();
  });

  const stdoutOf = async (line: string) => (await cluster.cli(line.split(' '))).stdout.trim();

  it.each([
    [0, ['failed']],
    [1, ['snoozed', 'failed']],
    [2, ['snoozed', 'snoozed', 'succeeded']],
  ])('a request with maxSnoozes %d has the attempts %j', async (maxSnoozes, states) => {
    const { jobId } = await cluster.client.submit({ http: { url: urlOf(1), maxSnoozes } });
    expect(statesOf(await cluster.client.wait(jobId))).toEqual(states);
  });

  it('a snoozed job says why it waits, and can be cancelled', async () => {
    const jobId = await stdoutOf(`submit --http ${urlOf(3_600)} --max-snoozes 5`);
    await until('the job to snooze', async () => (await cluster.client.get(jobId)).waitReason);
    expect(await stdoutOf(`job show ${jobId}`)).toMatch(/the end of its snooze.*snoozed for 1h/s);
    expect(await stdoutOf(`job explain ${jobId}`)).toContain('it is snoozed: the server answered 429');
    await cluster.client.cancel(jobId);
    expect((await cluster.client.get(jobId)).state).toBe('cancelled');
  });

  it('steps and array tasks snooze', async () => {
    const worker = new SynodWorker({
      addresses: cluster.addresses,
      handlers: { poll: ({ attempt, snooze }) => (attempt === 1 ? snooze(20) : 'ready') },
    });
    await worker.start();
    try {
      const flow = workflow()
        .step('call', { http: { url: urlOf(1), maxSnoozes: 2 } })
        .step('poll', { handler: { handler: 'poll' }, array: 3 }, { needs: ['call'] });
      const { jobId } = await cluster.client.submit(flow.job());
      expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
      expect(statesOf(await cluster.client.get(`${jobId}.poll.2`))).toEqual(['snoozed', 'succeeded']);
    } finally {
      await worker.stop();
    }
  });
});
