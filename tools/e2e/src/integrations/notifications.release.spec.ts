import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Webhook } from 'standardwebhooks';
import { failAndKill, failOnce, LocalCluster, Receivers, until } from '../index.js';

const CHATS = ['slack', 'teams', 'discord', 'mattermost'];
const MAIL = 'ops@example.org';

describe('notifications (3 coordinators, 1 agent)', () => {
  let cluster: LocalCluster;
  let receivers: Receivers;
  let key: string;

  const submit = (stdin: string) => cluster.cli(['submit', '-f', '-'], { stdin });
  /** Waits for a webhook and parses it with the Standard Webhooks library, which verifies its signature. */
  const hook = async (title: string) => {
    const { body, headers } = await receivers.first('/hook', title);
    return new Webhook(key).verify(body, headers) as { readonly incidentKey: string };
  };

  beforeAll(async () => {
    receivers = await Receivers.start();
    const coordinatorArgs = [
      '--smtp',
      receivers.smtp,
      '--mail-from',
      'synod@example.org',
      '--console-url',
      'https://synod.example.org/',
    ];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 1, coordinatorArgs });
    const { stderr } = await submit(
      `notifications: {ops: {to: [${receivers.url}/hook, ${CHATS.map((chat) => `${chat}:${receivers.url}/${chat}`).join(', ')}, mailto:${MAIL}]}}`,
    );
    key = /whsec_\S+/.exec(stderr)?.[0] ?? stderr;
  });
  afterAll(async () => {
    await cluster.stop();
    await receivers.stop();
  });

  it('warn of a backlog near its budget, as the status does, until an admin raises the budget', async () => {
    const post = (path: string, body: object) =>
      fetch(`${cluster.httpOf('c2')}/v1/${path}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
    const stdin = Buffer.alloc(220_000);
    const large = { exec: { command: 'true', stdin }, delayMs: 86_400_000 };
    expect((await cluster.cli(['cluster', 'backlog', '--budget', '1Mi'])).stdout).toContain('of 1.0 MiB');
    await cluster.client.submitMany([large, large, large, large]);

    const warning = 'the backlog is at 83% of its budget of 1.0 MiB';
    const began = await hook('The cluster is running out of room for jobs');
    expect(began).toMatchObject({
      type: 'cluster',
      details: expect.arrayContaining([expect.stringContaining(warning)]) as unknown,
    });
    const { verdict, members } = await cluster.client.clusterStatus();
    expect(verdict).toContain(warning);
    expect(members.some(({ memoryBytes = 0 }) => memoryBytes > 0)).toBe(true);
    const refusal = await post('jobs', { exec: { command: 'true', stdin: stdin.toString('base64') } });
    expect(await refusal.json()).toMatchObject({ status: 429, code: 'TOO_MANY_JOBS' });

    expect((await post('cluster:setBacklogBudget', { budgetBytes: 4 })).status).toBe(400);
    expect((await post('cluster:setBacklogBudget', { budgetBytes: 2 ** 32 })).ok).toBe(true);
    expect(await hook('The cluster has room for jobs again')).toMatchObject({ incidentKey: began.incidentKey });
  });

  it('report a failing schedule with status, last lines, host and link, and under the same key when it is over', async () => {
    const mended = join(cluster.directory, 'mended');
    const script = `test -e ${mended} || { printf '\\033[31mdisk full <!channel>\\n' >&2; exit 3; }`;
    await cluster.client.schedules.set('backup', {
      everyMs: 1_000,
      job: { exec: { command: 'sh', args: ['-c', script] } },
    });
    const began = await hook('Schedule backup failed');
    const { host } = await cluster.client.worker('w1');
    expect(began).toMatchObject({
      type: 'failed',
      status: 'began',
      scheduleId: 'backup',
      job: { exitCode: 3, host, lastLines: ['disk full <!channel>'] },
    });
    for (const to of [MAIL, '/slack', '/teams', '/discord?wait=true', '/mattermost']) {
      const { body } = await receivers.first(to, 'Schedule backup failed');
      for (const part of ['Exit status: 3', 'disk full', host, 'https://synod.example.org/jobs/', began.incidentKey])
        expect(body).toContain(part);
    }
    await until('a second failure', async () =>
      (await cluster.client.notifications.list())[0]?.incidents.find(({ count }) => count > 1),
    );
    writeFileSync(mended, '');
    expect(await hook('Over: Schedule backup')).toMatchObject({ status: 'over', incidentKey: began.incidentKey });
    expect(new Set(receivers.with('/hook', 'backup').map(({ body }) => body)).size).toBe(2);
    await cluster.client.schedules.delete('backup');
  });

  it('name the day and the values of a run, which lists find by its date, and are not ended by another day', async () => {
    const { client } = cluster;
    const stdoutOf = async (line: string) => (await cluster.cli(line.split(' '))).stdout;
    const jobs = '{approve: {wait: {prompt: Delete}}}';
    await submit(`schedules: {orders: {params: {shop: {}}, jobs: ${jobs}}}`);
    const runFor = async (date: string) =>
      (await client.schedules.trigger('orders', { date, params: { shop: 'bern' } })).jobId ?? '';
    const monday = await runFor('2025-03-03');
    const tuesday = await runFor('2025-03-04');

    const waiting = await stdoutOf('jobs --awaiting-signal --date 2025-03-03');
    expect(waiting).toMatch(new RegExp(`^JOB.*\\n${monday}.approve .* 2025-03-03 shop=bern .*\\n$`));
    expect(await stdoutOf(`job show ${monday}.approve`)).toMatch(/^date: +2025-03-03\nparams: +shop=bern$/m);
    expect(await stdoutOf(`job signal ${monday}.approve --reject`)).toContain('for 2025-03-03 shop=bern');
    const began = await hook('Schedule orders failed for 2025-03-03');
    expect(began).toMatchObject({ run: { date: '2025-03-03', params: { shop: 'bern' } } });

    await client.signal(`${tuesday}.approve`);
    await client.wait(tuesday);
    const incidents = (await client.notifications.list())[0]?.incidents;
    expect(incidents?.map(({ incidentKey }) => incidentKey)).toContain(began.incidentKey);
    const listed = await fetch(`${cluster.httpOf('c1')}/v1/jobs?date=2025-03-04`);
    expect(await listed.json()).toMatchObject({ jobs: [{ jobId: tuesday, state: 'succeeded' }] });
    expect(await client.bulk.count({ date: '2025-03-04', childJobs: true })).toMatchObject({ total: 1 });
    await expect(client.bulk.retry({ filter: { date: 'today' } })).rejects.toThrow('must be a day of the calendar');

    expect(await stdoutOf('bulk retry --date 2025-03-03')).toBe(`${monday}\n`);
    await client.signal(`${monday}.approve`);
    const over = await hook('Over: Schedule orders has succeeded for 2025-03-03');
    expect(over).toMatchObject({ incidentKey: began.incidentKey, failedRuns: [] });
    await client.schedules.delete('orders');
  });

  it('report a schedule that is late though nothing fails', async () => {
    await submit('schedules: {report: {every: 1s, late: 1s, paused: true, job: {exec: "true"}}}');
    expect(await hook('Schedule report is late')).toMatchObject({
      type: 'late',
      link: 'https://synod.example.org/schedules/report',
    });
    expect((await cluster.client.schedules.get('report')).lateSinceMs).toBeDefined();
    await cluster.client.schedules.trigger('report');
    await hook('Over: Schedule report');
    await cluster.client.schedules.delete('report');
  });

  it('are tried again, become dead letters when refused, and can be sent again; lists show no secret', async () => {
    const statuses = [503, 400];
    receivers.answer = ({ to, body }) => (to === '/hook' && body.includes('picky') ? (statuses.shift() ?? 200) : 200);
    const { title } = await failOnce(cluster, 'picky');
    await until('a dead letter', async () =>
      (await cluster.client.notifications.list())[0]?.unsent.find(({ nextTryMs }) => nextTryMs === undefined),
    );
    expect((await cluster.cli(['notify', 'list'])).stderr).toMatch(/status 400.*synod notify redrive ops/s);
    expect(await (await fetch(`${cluster.httpOf('c1')}/v1/notifications`)).text()).not.toMatch(/whsec_|\/hook|\/slack/);
    expect(await cluster.client.notifications.redrive('ops')).toBe(1);
    await until('a third try', () => receivers.with('/hook', title)[2]);
    expect(new Set(receivers.with('/hook', title).map(({ headers }) => headers['webhook-id'])).size).toBe(1);
  });

  it('name the queue that fills the room for idempotency keys, before its new keys are refused', async () => {
    const { client } = cluster;
    const later = { exec: { command: 'true' }, delayMs: 86_400_000 };
    const burst = Array.from({ length: 1_000 }, () => ({ ...later, queue: 'busy', uniqueKey: 'u' }));
    const submitBurst = (at: number) => client.submitMany(burst, { idempotencyKey: `burst-${at}` });
    // This budget has room for 2,441 keys, and a key with 1,000 duplicates counts as 201.
    await client.setBacklogBudget(2 * 2 ** 20);
    const first = await submitBurst(0);
    for (let at = 1; at < 9; at += 1) await submitBurst(at);

    const warning = 'idempotency keys are at 74% of their limit of 2441, and the queue busy has 1809 of them';
    expect(await hook(warning)).toMatchObject({ type: 'cluster' });
    expect((await cluster.cli(['cluster', 'status'])).stdout).toContain(warning);
    const metrics = await (await fetch(`${cluster.httpOf(await cluster.leader())}/metrics`)).text();
    expect(metrics).toContain('synod_idempotency_max_keys{kind="user"} 2441\n');

    await submitBurst(9);
    await expect(submitBurst(10)).rejects.toMatchObject({ facts: { reason: 'IDEMPOTENCY_KEYS_FULL' } });
    expect(await submitBurst(0)).toEqual(first);
    await client.submit({ ...later, queue: 'quiet' }, { idempotencyKey: 'invoice-17' });
    await client.setBacklogBudget(2 ** 32);
  });

  it('can be tested, and a wrong one is refused with its line', async () => {
    receivers.answer = ({ to }) => (to === '/slack' ? 302 : 200);
    const tested = await cluster.client.notifications.test('ops');
    receivers.answer = () => 200;
    expect(tested).toHaveLength(6);
    expect(tested.filter(({ error }) => error !== '')).toEqual([
      { to: `slack:${receivers.url}/…`, error: expect.stringContaining('redirects are not followed') as string },
    ]);
    expect((await submit('notifications:\n  dev:\n    to: [dev@example.org]')).stderr).toMatch(
      /:3.*write mailto:dev@example.org/,
    );
  });

  it('report a lost worker and a missing member, and their return', async () => {
    await Promise.all(['w1', 'c3'].map((id) => cluster.process(id).end('SIGKILL')));
    expect(await hook('Worker w1 was lost')).toMatchObject({ type: 'workerLost', workers: [{ workerId: 'w1' }] });
    expect(await hook('short of the coordinator c3')).toMatchObject({ type: 'cluster', memberId: 'c3' });
    await Promise.all([cluster.startAgent('w1'), cluster.startMember('c3')]);
    await Promise.all([hook('The lost workers are back'), hook('Coordinator c3 is back')]);
    await cluster.allHealthy();
  });

  it('are sent again under the same id by the next leader', async () => {
    const got = await failAndKill(cluster, receivers, 0);
    expect(got.map((ids) => [ids.length > 1, new Set(ids).size])).toEqual(Array(3).fill([true, 1]));
  });
});
