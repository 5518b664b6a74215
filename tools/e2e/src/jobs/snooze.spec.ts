import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { SynodWorker, workflow } from '@synod/client';
import type { Job } from '@synod/client';
import { until } from '../harness/until.js';
import { LocalCluster } from '../index.js';

const statesOf = ({ attempts }: Job) => attempts.map(({ state }) => state);

describe('snoozing', () => {
  // Answers a job's first two attempts with 429, and takes Retry-After from the path. At /0, it answers them with 404.
  const service = createServer(({ url = '', headers }, response) => {
    const refusal = url === '/0' ? 404 : 429;
    const status = Number(headers['synod-attempt']) <= 2 ? refusal : 200;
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

  it('a request and the items of a script poll until they are ready, without any retry', async () => {
    const poll = { everyMs: 10 };
    const script = 'test "$SYNOD_ATTEMPT" -ge "$SYNOD_ITEM"';
    const flow = workflow()
      .step('request', { http: { url: urlOf(0) }, poll })
      .step('files', { exec: { command: '', script }, poll }, { needs: ['request'], forEach: ['1', '2'] });
    const { jobId } = await cluster.client.submit(flow.job());
    expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
    expect(statesOf(await cluster.client.get(`${jobId}.request`))).toEqual(['snoozed', 'snoozed', 'succeeded']);
    expect(statesOf(await cluster.client.get(`${jobId}.files.1`))).toEqual(['snoozed', 'succeeded']);
  });

  it('a job that polls says so, and shows the output of its last check', async () => {
    const jobId = await stdoutOf('submit --poll-every 1h --poll-timeout 12h -- cat /no/such/file');
    await until('the first check', async () => (await cluster.client.get(jobId)).pollChecks);
    expect(await stdoutOf(`job show ${jobId}`)).toMatch(/its next check.*1 said not yet.*stderr:\s+cat: /s);
    expect(await stdoutOf(`job explain ${jobId}`)).toContain('it polls every 1h, for up to 12h');
    expect(await stdoutOf('jobs --state waiting')).toContain('[polling] cat');
    await cluster.client.cancel(jobId);
  });

  it('a poll that times out fails with its reason, and a missing command fails at once', async () => {
    const gaveUp = await cluster.cli('run --poll-timeout 50ms --retries 3 -- false'.split(' '));
    expect(gaveUp.stderr).toContain('timed out: gave up polling after 50ms');
    const { jobId } = await cluster.client.submit({ exec: { command: 'no-such-command' }, poll: {} });
    expect(statesOf(await cluster.client.wait(jobId))).toEqual(['failed']);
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
