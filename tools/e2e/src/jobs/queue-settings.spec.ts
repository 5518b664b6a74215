import { writeFileSync } from 'node:fs';
import { Examples } from '../harness/examples.js';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster, untilPasses } from '../index.js';
import { testLimitCommands } from './limit-commands.spec-support.js';
import { testQueueKeys } from './queue-keys.spec-support.js';

const UNSET = { maxRunning: 0, maxRunningPerKey: 0, lostAfterMs: 0 };

describe('the settings of queues that share a cluster', () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1, capacity: 4, runCli: runCliInProcess });
  });

  afterAll(() => cluster.stop());

  const synod = (line: string) => cluster.cli(line.split(' '));
  const settingsOf = async (queue: string) => (await cluster.client.queues.get(queue)).settings;
  const delayedJob = (queue: string) => ({ queue, exec: { command: 'true' }, delayMs: 86_400_000 });

  it('fair-share.yaml: a small customer does not wait for the backlog of a large one', async () => {
    const examples = new Examples(cluster);
    await examples.ended(await examples.submit('fair-share.yaml'));
    expect(examples.lines('tenants')).toEqual(['large', 'small', 'large', 'large', 'large']);
  });

  it('a timed pause holds jobs back, and ends by itself', async () => {
    const { client } = cluster;
    expect((await synod('queue pause resting --for 1h')).stdout).toContain('is paused until');
    const { jobId } = await client.submit({ queue: 'resting', exec: { command: 'true' }, priority: -2_097_152 });
    const { pausedUntilMs } = await client.queues.get('resting');
    expect((await client.explain(jobId)).hindrances).toMatchObject([{ code: 'queuePaused', untilMs: pausedUntilMs }]);
    await client.queues.pause('napping', { forMs: 300 });
    await client.change(jobId, { queue: 'napping' });
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  });

  testQueueKeys(() => cluster);
  testLimitCommands(() => cluster);

  it('a payload is corrected while its job waits, and after the job has moved to the history', async () => {
    const { client } = cluster;
    const { jobId } = await client.submit({ queue: 'corrected', handler: { handler: 'mail', json: 1 } });
    const payload = async () => Buffer.from((await client.get(jobId)).spec.handler?.payload ?? []).toString();
    await client.change(jobId, { json: 2 });
    expect(await payload()).toBe('2');
    await client.cancel(jobId);
    expect(await synod(`job change ${jobId} --payload 3`)).toMatchObject({ status: 0 });
    await client.retry(jobId);
    expect(await payload()).toBe('3');
    // A ready job would take part in the fair shares that a later test checks.
    await client.cancel(jobId);
  });

  it('`queue set` sets them, keeps them and removes them', async () => {
    await synod('queue set all --weight 3 --fair --rate-per-key 10/1s --max-unfinished 5 --max-priority -7');
    expect(await settingsOf('all')).toMatchObject({ maxPriority: -7 });
    await synod('queue set all --max-priority 0');
    const ratePerKey = { tokens: 10, perMs: 1_000, burst: 10, fixedWindow: false };
    expect(await settingsOf('all')).toEqual({
      ...UNSET,
      weight: 3,
      fair: true,
      ratePerKey,
      maxUnfinished: 5,
      maxPriority: 0,
    });
    await synod('queue set all --weight none --no-fair --rate-per-key none --max-unfinished none --max-priority none');
    expect(await settingsOf('all')).toEqual(UNSET);
  });

  it('a retention is set by flags and by a file, is exported, and lets a waiting caller get the result', async () => {
    await synod('queue set brief --keep-succeeded 0 --keep-failed 30d');
    await synod('queue set brief --weight none');
    expect(await settingsOf('brief')).toEqual({ ...UNSET, keepSucceededMs: 0, keepFailedMs: 30 * 86_400_000 });
    expect(await synod('run --queue brief -- echo done')).toMatchObject({ status: 0, stdout: 'done\n' });
    expect((await synod('cluster export')).stdout).toMatch(/keepSucceeded: .*\n *keepFailed: 30d/);
    const file = cluster.dataOf('brief.yaml');
    writeFileSync(file, 'queues: { filed: { keepFailed: 1h } }');
    expect(await cluster.cli(['apply', file])).toMatchObject({ status: 0 });
    expect(await settingsOf('filed')).toEqual({ ...UNSET, keepFailedMs: 3_600_000 });
    await synod('queue set brief --keep-succeeded none --keep-failed none');
    expect(await settingsOf('brief')).toEqual(UNSET);
  });

  it.each([{ weight: 0 }, { weight: 1_001 }, { maxPriority: -2_097_153 }, { ratePerKey: { tokens: 0, perMs: 1 } }])(
    '%j is refused',
    async (settings) => {
      await expect(cluster.client.queues.set('bad', settings)).rejects.toMatchObject({ code: 'invalidArgument' });
    },
  );

  it('`diff` and `apply` notice a value that moves to another setting', async () => {
    const file = cluster.dataOf('queues.yaml');
    writeFileSync(file, 'queues: { applied: { weight: 3 } }');
    expect(await cluster.cli(['apply', file])).toMatchObject({ status: 0 });
    writeFileSync(file, 'queues: { applied: { maxUnfinished: 3, maxPriority: 0 } }');
    const { stdout } = await cluster.cli(['diff', file]);
    for (const name of ['weight', 'maxUnfinished', 'maxPriority']) expect(stdout).toContain(name);
    expect(await cluster.cli(['apply', file])).toMatchObject({ status: 0 });
    expect(await settingsOf('applied')).toEqual({ ...UNSET, maxUnfinished: 3, maxPriority: 0 });
  });

  it('a queue at its cap says when to try again, through every interface', async () => {
    const { client } = cluster;
    await client.queues.set('full', { maxUnfinished: 1 });
    await client.queues.pause('full');
    await client.submit(delayedJob('full'));
    await expect(client.submit(delayedJob('full'))).rejects.toMatchObject({
      facts: { code: 'resourceExhausted', reason: 'QUEUE_CAP_REACHED', retryAfterMs: 60_000 },
    });
    const refused = await synod('submit --queue full -- true');
    expect(refused.status).toBe(4);
    expect(refused.stderr).toContain('try again in 60 s');
    const response = await fetch(`${cluster.httpOf('c1')}/v1/jobs`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(delayedJob('full')),
    });
    expect(await response.json()).toMatchObject({ status: 429, code: 'QUEUE_CAP_REACHED' });
    expect(response.headers.get('retry-after')).toBe('60');
  });

  it('of two large submissions that do not fit together, one is accepted whole', async () => {
    const { client } = cluster;
    await client.queues.set('bulk', { maxUnfinished: 4_000 });
    const specs = Array.from({ length: 2_500 }, () => delayedJob('bulk'));
    const results = await Promise.allSettled([client.submitMany(specs), client.submitMany(specs)]);
    expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    expect((await client.queues.get('bulk')).unfinished).toBe(2_500);
  });

  it('a submitter fails only the jobs that find no room', async () => {
    await cluster.client.queues.set('narrow', { maxUnfinished: 1 });
    const submitter = cluster.client.submitter();
    const results = await Promise.allSettled(
      ['narrow', 'narrow', 'wide'].map((queue) => submitter.submit(delayedJob(queue))),
    );
    await submitter.close();
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  });

  it("a submitter's burst of large and small jobs is accepted in its order, although the large ones take turns", async () => {
    const submitter = cluster.client.submitter({ maxBatchJobs: 1 });
    const jobs = Array.from({ length: 32 }, (_, index) => ({
      queue: 'burst',
      handler: { handler: 'absent', payload: Buffer.alloc(index % 2 === 0 ? 200_000 : 1) },
    }));
    const jobIds = await Promise.all(jobs.map((job) => submitter.submit(job)));
    await submitter.close();
    expect(jobIds).toEqual([...new Set(jobIds)].sort());
    await cluster.client.bulk.cancel({ jobIds });
  });

  it('a redrive that reaches the cap says how far it got', async () => {
    const { client } = cluster;
    const failing = { queue: 'dead', exec: { command: 'false' } };
    for (const jobId of await client.submitMany([failing, failing])) await client.wait(jobId);
    await client.queues.set('dead', { maxUnfinished: 1 });
    await client.queues.pause('dead');
    expect((await synod('queue redrive dead')).stderr).toMatch(/only 1 job runs again.*try again in/);
  });

  it("large dead letters push out only their own queue's, and a redrive says how to reach those", async () => {
    const { client } = cluster;
    const { jobId } = await client.submit({ queue: 'quiet', exec: { command: 'false' } });
    await client.wait(jobId);
    await client.queues.pause('large');
    const exec = { command: 'cat', stdin: Buffer.alloc(200_000) };
    const jobs = Array.from({ length: 10 }, () => ({ queue: 'large', exec, scheduleToStartTimeoutMs: 1_000 }));
    for (let batch = 0; batch < 7; batch += 1) await client.submitMany(jobs);
    await untilPasses('all large jobs have expired', async () => {
      const { stdout } = await synod('bulk retry --queue large --dry-run');
      expect(stdout.trim().split('\n')).toHaveLength(70);
    });
    expect(await client.queues.redrive('quiet')).toEqual({ redriven: 1, more: false });
    expect((await synod('queue redrive large')).stdout).toMatch(/history.*synod bulk retry --queue large/);
  });

  it('`queue show` and the metrics have the share beside the weight', async () => {
    const { client } = cluster;
    await client.queues.set('heavy', { weight: 3 });
    const jobIds = await client.submitMany(
      ['heavy', 'light'].map((queue) => ({ queue, exec: { command: 'sleep', args: ['86400'] } })),
    );
    await untilPasses('both jobs run', async () => {
      expect(await client.queues.get('heavy')).toMatchObject({ share: 0.25, fairShare: 0.75 });
    });
    expect((await synod('queue show heavy')).stdout).toContain('25% of the cluster; its fair share at weight 3 is 75%');
    const metrics = await (await fetch(`${cluster.httpOf('c1')}/metrics`)).text();
    expect(metrics).toMatch(/^synod_queue_weight\{queue="light".*\} 1$/m);
    expect(metrics).toMatch(/^synod_queue_share_ratio\{queue="heavy".*\} 0.25$/m);
    expect(metrics).toMatch(/^synod_queue_fair_share_ratio\{queue="heavy".*\} 0.75$/m);
    for (const jobId of jobIds) await client.cancel(jobId);
  });
});
