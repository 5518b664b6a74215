import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resultOf, SynodClient, waitForSignal, workflow } from '@synod/client';
import type { TokenRequest } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster } from '../index.js';

const WEEK_MS = 7 * 86_400_000;

describe('steps that wait for a signal, in a cluster with tokens', () => {
  const home = mkdtempSync(join(tmpdir(), 'synod-signals-'));
  const deployment = workflow({ queue: 'deploy' })
    .step('approve', waitForSignal<{ replicas: number }>({ prompt: 'Apply?', timeoutMs: 8 * WEEK_MS }))
    .step('confirm', waitForSignal(), { needs: ['approve'] })
    .step(
      'apply',
      { exec: { command: 'sh', args: ['-c', 'cat "$SYNOD_RESULTS/approve"'] } },
      { needs: ['confirm'], when: 'approve.replicas > 0' },
    );
  let cluster: LocalCluster;

  beforeAll(async () => {
    const key = join(home, 'cluster.key');
    writeFileSync(key, 'k'.repeat(32), { mode: 0o600 });
    cluster = await LocalCluster.start({
      coordinators: 3,
      agents: 1,
      argsOf: () => ['--cluster-key-file', key],
      runCli: runCliInProcess,
    });
    cluster.useToken((await cluster.cli(['cluster', 'access', 'tokens'])).stdout.trim());
  });
  afterAll(async () => {
    await cluster.stop();
    rmSync(home, { recursive: true });
  });

  const stdoutOf = async (line: string) => (await cluster.cli(line.split(' '))).stdout;
  const tokenOf = async (request: TokenRequest) => (await cluster.client.access.createToken(request)).token;

  it('only a submitter of the queue may signal, and the job and the audit name it', async () => {
    const { jobId } = await cluster.client.submit(deployment.job());
    const rejectAs = async (request: TokenRequest) =>
      fetch(`${cluster.httpOf('c1')}/v1/jobs/${jobId}.approve:signal`, {
        method: 'POST',
        headers: { authorization: `Bearer ${await tokenOf(request)}`, 'content-type': 'application/json' },
        body: JSON.stringify({ reject: true, reason: 'wrong region' }),
      });
    expect((await rejectAs({ role: 'runner' })).status).toBe(403);
    expect((await rejectAs({ role: 'submitter', queues: ['other'] })).status).toBe(403);

    const other = new SynodClient({
      addresses: cluster.addresses,
      token: await tokenOf({ role: 'reader', queues: ['other'] }),
    });
    const listed = await other.list({ awaitingSignal: true }).next();
    other.close();
    expect(listed.done).toBe(true);

    const answer = await rejectAs({ role: 'submitter', name: 'anna', queues: ['deploy'] });
    expect(await answer.json()).toEqual({ outcome: 'delivered' });
    expect(await stdoutOf(`job show ${jobId}`)).toMatch(/step approve rejected by .*anna.*: wrong region/);
    expect(await stdoutOf('audit')).toMatch(/anna.*rejected.*step approve/);
  });

  describe('steps that wait for the run of a schedule', () => {
    // Both schedules have ended, so their timers start no run. A run of orders succeeds only when it is retried.
    const file = `
schedules:
  report:
    cron: 0 3 * * *
    until: 2026-04-01T12:00:00
    jobs:
      orders: { wait: { schedule: orders, timeout: 12h }, queue: reports }
  orders:
    cron: 0 2 * * *
    overlap: allowAll
    until: 2026-04-01T12:00:00
    job: { exec: test $SYNOD_ATTEMPT -gt 1, queue: orders }
`;
    const run = (line: string) => cluster.cli(line.split(' '));
    const trigger = async (scheduleId: string, date: string) =>
      (await stdoutOf(`schedule trigger ${scheduleId} --date ${date}`)).trim();

    beforeAll(async () => {
      const { status, stderr } = await cluster.cli(['submit', '-f', '-'], { stdin: file });
      if (status !== 0) throw new Error(stderr);
    });

    it('the command line names the awaited run, and the runs that used a day which runs again', async () => {
      const { client } = cluster;
      const reportId = await trigger('report', '2026-03-02');
      expect(await stdoutOf(`job explain ${reportId}`)).toContain('synod schedule trigger orders --date 2026-03-02');
      expect(await stdoutOf('jobs --awaiting-signal')).not.toContain(reportId);

      const ordersId = await trigger('orders', '2026-03-02');
      expect(await client.wait(ordersId)).toMatchObject({ state: 'failed' });
      const views = ['job show', 'job explain', 'workflow graph'].map((command) => stdoutOf(`${command} ${reportId}`));
      for (const text of await Promise.all(views)) {
        expect(text).toMatch(new RegExp(`waits for the run of orders for 2026-03-02.+${ordersId}.+failed`));
      }

      expect((await run(`job retry ${ordersId}`)).stderr).not.toContain('outdated');
      expect(await client.wait(reportId)).toMatchObject({ state: 'succeeded' });
      expect(await stdoutOf(`job show ${reportId}`)).toContain('step orders used the run of orders for 2026-03-02');

      expect(await stdoutOf('schedule dependents orders --from 2026-03-02')).toContain(`${reportId} --from orders`);
      const repeat = /1 run becomes outdated.* backfill orders --from \S+ --through 2026-03-02 --missing --downstream/;
      expect((await run('bulk retry --schedule orders --state succeeded --dry-run')).stderr).toMatch(repeat);
      expect((await run(`job retry ${ordersId}`)).stderr).toMatch(repeat);
      await client.wait(ordersId);
      const reruns = [
        `job resubmit ${ordersId}`,
        'schedule trigger orders --date 2026-03-02',
        'schedule backfill orders --from 2026-03-01 --through 2026-03-02',
      ];
      for (const { stderr } of await Promise.all(reruns.map(run))) {
        expect(stderr).toMatch(repeat);
      }
      expect((await run('schedule trigger orders --date 2026-02-27')).stderr).not.toContain('outdated');

      const token = await tokenOf({ role: 'reader', queues: ['orders'] });
      const limited = new SynodClient({ addresses: cluster.addresses, token });
      const seen = await limited.schedules.dependents('orders', { from: '2026-03-02' }).finally(() => limited.close());
      expect(seen).toEqual({ scheduleIds: [], runs: [], incomplete: false, hiddenSchedules: 1 });
      expect((await run(`schedule dependents orders --token ${token}`)).stderr).toContain(
        "1 schedule that your token can't read",
      );
    });

    it('a signal overrides the wait, and the run has then not used that day', async () => {
      const { client } = cluster;
      const reportId = await trigger('report', '2026-03-10');
      expect(await stdoutOf(`job signal ${reportId}.orders`)).toContain('went on without the run of orders');
      const step = await client.wait(`${reportId}.orders`);
      expect(resultOf(step)).toEqual({ schedule: 'orders', date: '2026-03-10', outcome: 'overridden' });
      expect((await client.schedules.dependents('orders', { from: '2026-03-10' })).runs).toEqual([]);
    });

    it('a change of the awaited schedule gets a notice about the schedule that waits for it', async () => {
      const { stderr } = await run('schedule edit orders --time-zone Asia/Tokyo');
      expect(stderr).toMatch(/step orders of the schedule report waits for orders.+Asia\/Tokyo/);
    });

    it('the command line warns of a waiting run when its day is taken away, and when its upstream is deleted', async () => {
      const reportId = await trigger('report', '2026-03-20');
      const { stderr } = await run('schedule edit orders --until 2026-03-15T12:00Z');
      expect(stderr).toContain(`run ${reportId} will wait in vain`);
      await stdoutOf('schedule delete report');
      expect((await run('schedule delete orders')).stderr).toContain(`run ${reportId} will fail`);
    });
  });

  it('a wait, its timeout and a kept signal outlive the leader', async () => {
    const { client } = cluster;
    await client.queues.set('deploy', { maxRunning: 1 });
    const { jobId } = await client.submit(deployment.job());
    expect(await client.signal(`${jobId}.confirm`)).toEqual({ outcome: 'kept' });
    const { waitsUntilMs } = await client.get(`${jobId}.approve`);
    const beside = await client.submit({ queue: 'deploy', exec: { command: 'true' } });
    expect(await client.wait(beside.jobId)).toMatchObject({ state: 'succeeded' });

    cluster.process(await cluster.leader()).kill('SIGKILL');

    expect(await client.get(`${jobId}.approve`)).toMatchObject({ waitReason: 'signal', waitsUntilMs });
    expect(await stdoutOf('jobs --awaiting-signal')).toContain(`${jobId}.approve`);
    for (const command of ['job show', 'job explain', 'workflow graph']) {
      const text = await stdoutOf(`${command} ${jobId}`);
      expect(text).toContain('waits for a signal: "Apply?"');
      expect(text).toContain(`synod job signal ${jobId}.approve`);
    }
    const data = '{"replicas":3,"id":1234567890123456789}';
    // The command sends the signal again if the new leader is slow to answer, and then reports the repetition.
    expect(await stdoutOf(`job signal ${jobId}.approve --data ${data}`)).toMatch(/is approved|was approved before/);
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded' });
    expect(await stdoutOf(`job logs ${jobId}.apply`)).toBe(data);
    expect(await deployment.result(client, jobId, 'approve')).toMatchObject({ replicas: 3 });
    expect(await client.signal(`${jobId}.approve`, { dataText: data })).toEqual({ outcome: 'repeated' });
    await expect(client.signal(`${jobId}.approve`, { reject: true })).rejects.toMatchObject({
      facts: { reason: 'SIGNAL_CONFLICT' },
    });
  });
});
