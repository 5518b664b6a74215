// The only end-to-end tests in `npm test`: one pass over the main features, on one cluster of real processes.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineHandler, SynodClient, SynodWorker, workflow } from '@synod/client';
import type { LocalCluster } from './harness/cluster.js';
import { tokenCluster } from './harness/token-cluster.js';
import { until } from './harness/until.js';

describe('a cluster (3 coordinators, 1 agent) that requires tokens', () => {
  let cluster: LocalCluster;
  let worker: SynodWorker;

  const double = defineHandler<number, number>('double');
  const quadruple = defineHandler<number, number>('quadruple');
  const listFiles = defineHandler<undefined, { files: string[] }>('listFiles');
  const nameLength = defineHandler<undefined, number>('nameLength');

  beforeAll(async () => {
    cluster = await tokenCluster(3, 1);
    await cluster.startAll();
    const { token } = await cluster.client.access.createToken({ role: 'worker' });
    worker = new SynodWorker({
      addresses: cluster.addresses,
      token,
      handlers: [
        double.handler(({ payload }) => payload * 2),
        quadruple.handler(async ({ payload, step, sleep, call }) => {
          const doubled = await step('first', () => payload * 2);
          await sleep('pause', 1);
          return call('second', double.job(doubled));
        }),
        listFiles.handler(() => ({ files: ['a.csv', 'other.csv'] })),
        nameLength.handler(({ item = '' }) => item.length),
      ],
    });
    await worker.start();
  });

  afterAll(async () => {
    await worker.stop({ graceMs: 0 });
    await cluster.stop();
  });

  async function submitScript(script: string): Promise<string> {
    const { jobId } = await cluster.client.submit({ exec: { command: 'sh', args: ['-c', script] } });
    return jobId;
  }

  async function untilRunning(jobId: string): Promise<void> {
    await until(`job ${jobId} to run`, async () => (await cluster.client.get(jobId)).state === 'running' || undefined);
  }

  it('runs a command, and `synod run` passes on its output and exit status', async () => {
    const result = await cluster.cli(['run', '--', 'sh', '-c', 'echo hello from $SYNOD_WORKER_ID; exit 3']);
    expect(result).toMatchObject({ status: 3, stdout: 'hello from w1\n' });
  });

  it('retries a command that fails, but only on request', async () => {
    const script = 'echo attempt $SYNOD_ATTEMPT; [ $SYNOD_ATTEMPT -ge 2 ]';
    expect(await cluster.cli(['run', '--', 'sh', '-c', script])).toMatchObject({ status: 1, stdout: 'attempt 1\n' });
    const retried = await cluster.cli(['run', '--retries', '3', '--', 'sh', '-c', script]);
    expect(retried).toMatchObject({ status: 0, stdout: 'attempt 2\n' });
  });

  it('a pipe gets only the last attempt of each array task, even if that attempt prints nothing', async () => {
    const script = '[ $SYNOD_ATTEMPT = 2 ] || { echo half; exit 1; }; [ $SYNOD_ARRAY_INDEX = 0 ] || echo whole';
    const result = await cluster.cli(['run', '--array', '2', '--retries', '1', '--', 'sh', '-c', script]);
    expect(result).toMatchObject({ status: 0, stdout: '[1] whole\n' });
  });

  it('cancels a running command', async () => {
    const jobId = await submitScript('exec sleep 3600');
    await untilRunning(jobId);
    await cluster.client.cancel(jobId);
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'cancelled' });
  });

  it('runs a handler and returns its result', async () => {
    expect(await cluster.client.run(double.job(21))).toBe(42);
  });

  it('runs a durable handler that stores a step, sleeps and calls another job', async () => {
    expect(await cluster.client.run(quadruple.job(10))).toBe(40);
  });

  it('accepts a job over HTTP once, although it is sent to two coordinators', async () => {
    const post = (coordinatorId: string): Promise<Response> =>
      fetch(`${cluster.httpOf(coordinatorId)}/v1/jobs`, {
        method: 'POST',
        headers: {
          authorization: `Bearer ${cluster.token}`,
          'content-type': 'application/json',
          'idempotency-key': 'smoke',
        },
        body: JSON.stringify({ exec: { command: 'true' } }),
      });

    const response = await post('c1');
    expect(response.status).toBe(201);
    const { jobId } = (await response.json()) as { jobId: string };
    expect(await (await post('c2')).json()).toMatchObject({ jobId, replayed: true });
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  });

  it('serves the console', async () => {
    const response = await fetch(cluster.httpOf('c1'), { headers: { accept: 'text/html' } });
    expect(response.status).toBe(200);
    expect(await response.text()).toContain('<title>Synod');
  });

  it('fires a schedule', async () => {
    const { schedules } = cluster.client;
    await schedules.set('tick', { timing: { cron: '* * * * * *' }, job: { exec: { command: 'true' } } });
    const jobId = await until('the first firing', async () => {
      const { ledger } = await schedules.get('tick');
      return ledger.find((firing) => firing.jobId !== undefined)?.jobId;
    });
    await schedules.pause('tick');
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  });

  it("runs a workflow's step once for each item of an earlier step's result", async () => {
    const flow = workflow()
      .step('list', listFiles.job())
      .step('lengths', nameLength.job(), { forEach: 'list.files' })
      .step('last', double.job(1), { needs: ['lengths'] });
    const { jobId } = await cluster.client.submit(flow.job());
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
    expect(await flow.result(cluster.client, jobId, 'lengths')).toEqual([5, 9]);
  });

  it("allows only what a token's role permits, and nothing after the token is revoked", async () => {
    const { id, token } = await cluster.client.access.createToken({ role: 'reader' });
    const reader = new SynodClient({ addresses: cluster.addresses, token });
    try {
      await expect(reader.queues.list()).resolves.toBeInstanceOf(Array);
      await expect(reader.submit(double.job(1))).rejects.toMatchObject({ facts: { reason: 'WRONG_ROLE' } });
      await cluster.client.access.revokeToken(id);
      await expect(reader.queues.list()).rejects.toMatchObject({ facts: { reason: 'TOKEN_REVOKED' } });
    } finally {
      reader.close();
    }
  });

  it('keeps a running job and accepts new ones when the leader is killed, and the old leader catches up', async () => {
    const gate = join(cluster.directory, 'leader-is-dead');
    const runningJobId = await submitScript(`until [ -e ${gate} ]; do sleep 0.1; done`);
    await untilRunning(runningJobId);

    const leader = await cluster.leader();
    await cluster.process(leader).end('SIGKILL');
    const newJobId = await submitScript('true');
    writeFileSync(gate, '');

    expect(await cluster.client.wait(runningJobId)).toMatchObject({ state: 'succeeded' });
    expect(await cluster.client.wait(newJobId)).toMatchObject({ state: 'succeeded' });
    await cluster.startCoordinator(leader);
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });
});
