import type { JobEvent } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster, Receivers, until } from '../index.js';

describe('queries of the console over many jobs and long outputs (1 coordinator, 1 agent)', () => {
  let cluster: LocalCluster;
  let collector: Receivers;

  beforeAll(async () => {
    collector = await Receivers.start();
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 1,
      coordinatorArgs: ['--otlp-endpoint', collector.url],
      runCli: runCliInProcess,
    });
  });
  afterAll(async () => {
    await cluster.stop();
    await collector.stop();
  });

  const call = (path: string, init?: RequestInit) => fetch(`${cluster.httpOf('c1')}${path}`, init);
  const get = async (path: string): Promise<unknown> => (await call(path)).json();
  const post = async (path: string, body: object): Promise<unknown> =>
    (
      await call(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) })
    ).json();
  /** Submits jobs that stay ready, because no worker has their handler. */
  const backlog = (queue: string, count: number) =>
    cluster.client.submitMany(
      Array.from({ length: count }, () => ({ queue, handler: { handler: `Render-${queue}` } })),
    );
  const run = async (script: string, more = {}) =>
    cluster.client.wait(
      (await cluster.client.submit({ exec: { command: 'sh', args: ['-c', script] }, ...more })).jobId,
    );

  it('a bulk action touches what its preview counted, and nothing that came or changed since', async () => {
    const { bulk } = cluster.client;
    const filter = { queue: 'bulk' };
    const [moved = ''] = await backlog('bulk', 2_500);
    const { jobIds } = await bulk.cancel({ filter, dryRun: true });
    await backlog('bulk', 3);
    await cluster.client.change(moved, { queue: 'elsewhere' });
    const done = await bulk.cancel({ filter, jobIds });
    expect([jobIds.length, done.jobIds.length, done.skipped]).toEqual([
      2_500,
      2_499,
      [{ jobId: moved, reason: 'the filter does not find it' }],
    ]);
    expect(await post('/v1/jobs:cancel', { filter, jobIds: [] })).toMatchObject({ jobIds: [] });
    expect(
      (await cluster.cli(['bulk', 'cancel', '--queue', 'bulk', '--ids-from', '-'], { stdin: '\n' })).stderr,
    ).toContain('0 jobs cancelled');
    expect(await post('/v1/jobs:cancel', {})).toMatchObject({ status: 400 });
    for (const empty of [{ queue: '' }, { queue: null }, { states: [] }, { schedule: '', childJobs: true }]) {
      expect(await post('/v1/jobs:cancel', { filter: empty, dryRun: true })).toMatchObject({ status: 400 });
    }
    const withDefaults = { schedule: '', states: [], ...filter };
    expect(await post('/v1/jobs:cancel', { filter: withDefaults, dryRun: true })).toHaveProperty('jobIds');
    await expect(bulk.cancel({ filter: { ...filter, states: [] } })).rejects.toThrow('filter.states is empty');
    await expect(bulk.delete({ filter: { ...filter, queue: '' } })).rejects.toThrow('filter.queue is empty');
    expect(await get('/v1/jobs:count?groupBy=state&text=render-BULK&since=1h')).toEqual({
      total: '2503',
      partial: false,
      groups: [
        { key: 'cancelled', count: '2499' },
        { key: 'ready', count: '4' },
      ],
    });
    expect((await bulk.retry({ jobIds: done.jobIds.slice(0, 2) })).jobIds).toEqual([]);
    expect(
      (await bulk.retry({ jobIds: done.jobIds.slice(0, 2), filter: { states: ['cancelled'] } })).jobIds,
    ).toHaveLength(2);
    expect((await bulk.change({ filter, priority: 5 })).jobIds).toHaveLength(5);
    expect((await bulk.change({ filter, priority: 5 })).jobIds).toEqual([]);
    expect((await cluster.client.queues.get('bulk')).oldestReadyMs).toBeGreaterThan(0);
  });

  it('a job of history is resubmitted, without its delay', async () => {
    const { jobId } = await cluster.client.submit({
      exec: { command: 'true' },
      delayMs: 3_600_000,
      labels: { a: 'b' },
    });
    await cluster.client.cancel(jobId);
    const again = await cluster.client.resubmit(jobId);
    expect(await cluster.client.wait(again.jobId)).toMatchObject({ state: 'succeeded', spec: { labels: { a: 'b' } } });
    expect((await cluster.client.get(jobId)).state).toBe('cancelled');
  });

  it('lines are read from the end, from any place, and by a search', async () => {
    const { jobId } = await run('seq -w 1 300000; echo oh dear >&2');
    const texts = async (query: object) => (await cluster.client.lines(jobId, query)).lines.map(({ text }) => text);
    expect(await cluster.client.lines(jobId, { tail: 2, stream: 'stdout' })).toMatchObject({
      lines: [{ text: '299999' }, { text: '300000' }],
      ended: true,
      more: true,
      stdout: { sizeBytes: 2_100_000, from: 2_099_986 },
      stderr: { sizeBytes: 8 },
    });
    expect(await texts({ stream: 'stdout', stdoutPosition: 700_003, limit: 2 })).toEqual(['100002', '100003']);
    expect(await texts({ search: 'DEAR' })).toEqual(['oh dear']);
    expect(await (await call(`/v1/jobs/${jobId}/logs?search=77777&tail=2`)).text()).toBe('177777\n277777\n');
    expect((await cluster.cli(['job', 'lines', jobId, '--search', '77777'])).stdout).toBe('077777\n177777\n277777\n');
  });

  it('a line that may still grow comes again', async () => {
    const { jobId } = await cluster.client.submit({
      exec: { command: 'sh', args: ['-c', 'printf "one\\ntw"; exec sleep 600'] },
    });
    await until('its output', async () => (await cluster.client.lines(jobId)).lines[1]);
    expect(await cluster.client.lines(jobId)).toMatchObject({
      lines: [{ partial: false }, { partial: true }],
      stdout: { to: 4 },
      ended: false,
      more: false,
    });
    await cluster.client.cancel(jobId);
  });

  it('events are those of one queue, and merged ones say that there were more', async () => {
    const opened = await call('/v1/events');
    let text = '';
    for await (const part of opened.body ?? [])
      if (/id: \S+\n/.test((text += Buffer.from(part as Uint8Array).toString()))) break;
    const [, cursor = ''] = /id: (\S+)/.exec(text) ?? [];
    await backlog('other', 80);
    const { jobId } = await run('true', { queue: 'watched' });
    const upTo = async (type: string, options: object): Promise<JobEvent[]> => {
      const events: JobEvent[] = [];
      for await (const event of cluster.client.watchEvents({ cursor, ...options }))
        if (events.push(event) && event.type === type) break;
      return events;
    };
    expect(new Set((await upTo('jobFinished', { queue: 'watched' })).map((event) => event.jobId))).toEqual(
      new Set([jobId]),
    );
    const merged = await upTo('changesOmitted', { everyMs: 100 });
    expect(merged).toHaveLength(51);
    expect(merged.filter((event) => event.jobId === jobId)).toMatchObject([{ type: 'jobFinished' }]);
    const { jobId: parent } = await run('true', { array: { size: 1 } });
    const ofArray = await upTo('jobFinished', { parent });
    expect(new Set(ofArray.map((event) => event.parent || event.jobId))).toEqual(new Set([parent]));
  });

  it('the calendar has past outcomes and future times, and lists and metrics the last result', async () => {
    const { schedules } = cluster.client;
    await schedules.set('nightly', {
      everyMs: 3_600_000,
      startAtMs: Date.now() + 3_600_000,
      job: { exec: { command: 'false' } },
    });
    const { jobId = '' } = await schedules.trigger('nightly');
    await cluster.client.wait(jobId);
    expect(await get('/v1/schedules:calendar?from=1h&to=30d')).toMatchObject({
      schedules: [
        {
          past: [{ decision: { jobId }, jobState: 'failed' }],
          comingMs: Array(200).fill(expect.stringMatching(/00000$/)),
          moreComing: true,
        },
      ],
    });
    expect((await cluster.cli(['schedule', 'calendar'])).stdout).toMatch(/nightly +failed.*nightly +to come/s);
    expect(await get('/v1/schedules')).toMatchObject({ schedules: [{ lastResult: { jobId, state: 'failed' } }] });
    expect(await (await call('/metrics')).text()).toContain('synod_schedule_failed{schedule="nightly"} 1');
  });

  it('a job is a trace below that of its submitter', async () => {
    const traceId = 'ab'.repeat(16);
    const parentSpanId = 'cd'.repeat(8);
    const { submittedAtMs } = await run('exit 2', { labels: { traceparent: `00-${traceId}-${parentSpanId}-01` } });
    const sent = JSON.parse((await collector.first('/v1/traces', traceId)).body) as {
      resourceSpans: [{ scopeSpans: [{ spans: Record<string, unknown>[] }] }];
    };
    const spans = sent.resourceSpans[0].scopeSpans[0].spans.filter((span) => span['traceId'] === traceId);
    expect(spans).toMatchObject([
      { parentSpanId, startTimeUnixNano: `${submittedAtMs}000000`, status: { code: 2 } },
      { parentSpanId: spans[0]?.['spanId'], name: 'attempt' },
    ]);
  });

  it('pages of other origins read nothing; those of the cluster do', async () => {
    const allowed = async (origin: string) =>
      (await call('/v1/me', { headers: { origin } })).headers.get('access-control-allow-origin');
    const own = `http://${(await cluster.status()).members[0]?.httpAddress}`;
    expect([await allowed('http://127.0.0.1:1'), await allowed(own)]).toEqual([null, cluster.httpOf('c1')]);
  });

  it('statistics and metrics count what ended, and statistics outlive a restart', async () => {
    await run('true', { queue: 'counted' });
    const { jobId } = await run('exit 1', { queue: 'counted' });
    const expected = { total: { succeeded: 1, failed: 1 }, lastFailedJobId: jobId, partial: false };
    expect(await get('/v1/stats?queue=counted&since=24h&step=5m')).toMatchObject(expected);
    expect(await (await call('/metrics')).text()).toContain(
      'synod_jobs_finished_total{queue="counted",outcome="failed"} 1',
    );
    await cluster.process('c1').end('SIGTERM');
    await cluster.startMember('c1');
    await until('its history', async () => !(await cluster.client.bulk.stats()).partial || undefined);
    expect(await cluster.client.bulk.stats({ queue: 'counted' })).toMatchObject(expected);
  });

  it('the command line lists, counts and changes only the jobs of one limit key', async () => {
    const submit = async (limitKey: string) =>
      (await cluster.client.submit({ queue: 'customers', handler: { handler: 'invoice' }, limitKey })).jobId;
    const acme = await submit('acme');
    const globex = await submit('globex');
    const ofAcme = async (line: string) =>
      (await cluster.cli([...line.split(' '), '--queue', 'customers', '--limit-key', 'acme'])).stdout;

    expect(JSON.parse(await ofAcme('jobs --output json'))).toMatchObject([{ jobId: acme }]);
    expect(JSON.parse(await ofAcme('count --output json'))).toMatchObject({ total: 1 });
    for (const action of ['change --priority 5', 'cancel', 'retry --state cancelled', 'cancel', 'delete']) {
      expect(await ofAcme(`bulk ${action}`)).toBe(`${acme}\n`);
    }
    expect(await cluster.client.get(globex)).toMatchObject({ state: 'ready' });
  });

  it('an empty limit key is refused over HTTP and by the command line', async () => {
    for (const path of ['/v1/jobs', '/v1/jobs:count']) {
      expect(await get(`${path}?limitKey=`)).toMatchObject({ status: 400 });
    }
    for (const limitKey of ['', null]) {
      expect(await post('/v1/jobs:cancel', { filter: { queue: 'customers', limitKey } })).toMatchObject({
        status: 400,
      });
    }
    const { stderr } = await cluster.cli(['bulk', 'cancel', '--queue', 'customers', '--limit-key', '']);
    expect(stderr).toContain('Give a key');
  });
});
