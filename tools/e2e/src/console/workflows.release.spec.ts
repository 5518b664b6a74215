import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineHandler, SynodWorker } from '@synod/client';
import type { Browser, Page } from 'playwright-core';
import { confirm, fill, follow, launchChromium, openLedger, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { pageFlaws } from '../harness/page-flaws.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { until } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import type { LocalCluster } from '../index.js';

const MARKUP = '<img src=x onerror=alert(1)><b>bold</b>';
const MAX_ELEMENTS = 2_000;
const sh = (line: string) => ({ exec: { command: 'sh', args: ['-c', line] } });

/** A workflow whose steps `s0`, `s1` and so on each need the step before. */
function chain(lines: readonly string[]) {
  const steps = lines.map((line, index) => ({
    name: `s${index}`,
    job: sh(line),
    ...(index > 0 && { needs: { [`s${index - 1}`]: 'succeeded' as const } }),
  }));
  return { workflow: { steps } };
}

/** Each region waits for an approval, and then fails to copy one table in its first attempt. */
const COPY = {
  name: 'copy',
  needs: { approve: 'succeeded' as const },
  items: ['orders', 'customers'],
  job: sh('echo copying $SYNOD_ITEM; [ $SYNOD_ITEM = orders -o $SYNOD_ATTEMPT = 2 ]'),
};
const REGION = { workflow: { steps: [{ name: 'approve', job: { wait: { prompt: 'Copy?' } } }, COPY] } };
const REGIONS = { workflow: { steps: [{ name: 'each', items: ['eu'], job: REGION }] } };

/** The first check says "not yet", and the second item fails until it is retried. 1 March 2025 is a Saturday. */
const PIPELINES = `
workdays:
  office: { except: [] }
schedules:
  feeds:
    cron: 0 2 1 * *
    workdays: office
    onDayOff: next
    paused: true
    jobs:
      arrived: { exec: test $SYNOD_ATTEMPT = 2, poll: { every: 1h } }
      load:
        needs: [arrived]
        forEach: [bus, tram]
        allowFailure: true
        exec: test $SYNOD_ITEM = bus || test $SYNOD_ATTEMPT = 2
        secrets: { TOKEN: 'cluster:feeds' }
  report:
    jobs:
      data: { wait: { schedule: feeds } }
`;

describeWithChromium('workflows and arrays in the console (1 coordinator, tokens)', () => {
  let cluster: LocalCluster;
  let browser: Browser;
  let visitor: Visitor;
  let page: Page;
  let base: string;

  beforeAll(async () => {
    const keyFile = join(createWorkDirectory('synod-key-'), 'secrets.key');
    writeFileSync(keyFile, randomBytes(32).toString('base64'), { mode: 0o600 });
    cluster = await tokenCluster(1, 1, ['--secrets-key-file', keyFile]);
    await cluster.startAll();
    base = cluster.httpOf('c1');
    browser = await launchChromium();
    visitor = await Visitor.of(browser, { viewport: { width: 390, height: 844 } });
    page = await visitor.open(base, cluster.token);
  });
  afterEach(() => expect(visitor.faults.splice(0)).toEqual([]));
  afterAll(async () => {
    await browser?.close();
    await cluster.stop();
  });

  const card = (name: string, tab = page) => tab.getByRole('region', { name, exact: true });
  const graph = () => page.getByRole('group', { name: 'Steps' });

  it('descriptions are shown as text, on the pages of a schedule, its run and a step', async () => {
    const { client } = cluster;
    const steps = [{ name: 'load', job: { ...sh('true'), description: `加载 ${MARKUP}` } }];
    await client.schedules.set('described', { job: { workflow: { steps } } });
    await page.goto(`${base}/schedules/described`);
    await see(card('Steps'), `加载 ${MARKUP}`);
    await press(page, 'Edit');
    await fill(page, { Description: `每晚汇总 ${MARKUP}` });
    await confirm(page, 'Save');
    await see(page, `每晚汇总 ${MARKUP}`);
    await page.goto(`${base}/schedules`);
    await see(page.getByRole('table', { name: 'Schedules' }), `每晚汇总 ${MARKUP}`);

    const { jobId = '' } = await client.schedules.trigger('described');
    await client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}`);
    await see(card('Progress'), `加载 ${MARKUP}`);
    expect(await pageFlaws(page)).toEqual([]);
    await page.goto(`${base}/jobs/${jobId}.load`);
    await see(page, `加载 ${MARKUP}`);
    await client.schedules.delete('described');
  });

  it('a phone opens the graph on the failed step, and retries from the step before it', async () => {
    // A check of a page's flaws leaves the window wide.
    await page.setViewportSize({ width: 390, height: 844 });
    const { client } = cluster;
    const { jobId } = await client.submit(chain(['true', 'true', 'true', '[ $SYNOD_ATTEMPT = 2 ]', 'true']));
    await client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}`);
    const box = await graph()
      .getByRole('link', { name: /^s3 failed [\d.]+ m?s/ })
      .boundingBox();
    expect(box?.x).toBeGreaterThan(0);
    expect(Number(box?.x) + Number(box?.width)).toBeLessThan(390);

    await press(page, 'Retry from here: s2');
    await see(page.getByRole('dialog'), 's3, s4');
    await confirm(page, 'Retry 3 steps');
    await see(page, '5 succeeded');
    const steps = await Promise.all([0, 1, 2, 3, 4].map((index) => client.get(`${jobId}.s${index}`)));
    expect(steps.map(({ attempts }) => attempts.length)).toEqual([1, 1, 2, 2, 1]);
    const row = card('Timeline')
      .getByRole('listitem')
      .filter({ has: page.getByRole('link', { name: 's3' }) });
    await see(row, '2 attempts');
    await row.getByRole('img', { name: 'on the critical path' }).waitFor();
    expect(await row.getByTitle(/^Attempt 1 failed/).getAttribute('href')).toBe(`/jobs/${jobId}.s3?attempt=1`);

    const { token } = await client.access.createToken({ role: 'reader', name: 'ann' });
    const reader = await Visitor.of(browser);
    const tab = await reader.open(`${base}/jobs/${jobId}`, token);
    await see(tab, 'ann: reader', '2 attempts');
    expect(await card('Timeline', tab).getByRole('button', { name: 'Retry' }).count()).toBe(0);
    await reader.context.close();
  });

  it('a workflow goes on after a failed step that is marked as succeeded', async () => {
    const { jobId } = await cluster.client.submit(chain(['false', 'true']));
    await cluster.client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}`);
    await press(page, 'Mark s0 as succeeded');
    await confirm(page, 'Mark it and go on');
    await see(card('Progress'), '2 succeeded', 'was marked as succeeded by hand');
  });

  it('an inner step is approved, found by its items and retried, and the way back leads to its run', async () => {
    const { client } = cluster;
    const { jobId } = await client.submit({ ...REGIONS, labels: { name: 'regions' } });
    await page.goto(`${base}/jobs/${jobId}`);
    await see(page, 'Step each.0.approve (eu) waits for approval');
    expect((await cluster.cli(['job', 'show', jobId])).stdout).toContain(`synod job signal ${jobId}.each.0.approve `);
    await press(page, 'Approve');
    await confirm(page, 'Approve');
    await see(card('Output of failed task each.0.copy.1 (eu, customers)'), 'copying customers');

    await client.wait(jobId);
    const [shown, drawn, logs] = await Promise.all(
      ['job show', 'workflow graph', 'job logs'].map((command) => cluster.cli([...command.split(' '), jobId])),
    );
    expect(shown?.stdout).toContain(`${jobId}.each.0.copy.1 (eu, customers), attempt 1`);
    expect(drawn?.stdout).toMatch(/each\.0 \(eu\): failed\n.*approve +succeeded.*\n.*copy +failed/);
    expect(logs?.stdout).toContain('[each.0.copy.1] copying customers');

    await follow(graph(), /^each/);
    await follow(page, 'Task 0 (eu): failed');
    await see(graph(), 'approve', 'copy');
    expect(await pageFlaws(page)).toEqual([]);
    await press(page, 'Retry from here: copy');
    await confirm(page, 'Retry 1 step');
    await see(card('Progress'), '2 succeeded');
    await follow(page.getByRole('navigation', { name: 'Breadcrumbs' }), 'regions');
    await see(card('Progress'), '1 succeeded');
  });

  it('items that are objects are named and found by the field that tells them apart', async () => {
    const bucket = 's3://exports/monthly/2026/december';
    const items = ['acme', 'globex'].map((customer) => JSON.stringify({ from: bucket, customer, to: bucket }));
    const { jobId } = await cluster.client.submit({ workflow: { steps: [{ name: 'bill', items, job: sh('true') }] } });
    await cluster.client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}.bill`);
    await see(page, '0 customer=acme', '1 customer=globex');
    await page.goto(`${base}/jobs?text=globex`);
    await see(card('Matching steps and items'), 'task 1 (customer=globex)');
    expect(await page.getByText('customer=acme').count()).toBe(0);
  });

  it('a failed inner step is marked as succeeded on the page of its workflow', async () => {
    const steps = [{ name: 'inner', job: chain(['false', 'true']) }];
    const { jobId } = await cluster.client.submit({ workflow: { steps } });
    await cluster.client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}.inner`);
    await press(page, 'Mark s0 as succeeded');
    await confirm(page, 'Mark it and go on');
    await see(card('Progress'), '2 succeeded', 'was marked as succeeded by hand');
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  });

  it('a failed inner workflow offers its retries only after the outer run has ended', async () => {
    const steps = [
      { name: 'inner', job: chain(['false']) },
      { name: 'approve', job: { wait: { prompt: 'Go on?' } } },
    ];
    const { jobId } = await cluster.client.submit({ workflow: { steps } });
    await page.goto(`${base}/jobs/${jobId}.inner`);
    await see(page, `It can be retried after its run ${jobId} has ended.`);
    expect(await page.getByRole('button', { name: /^(Retry|Mark)/ }).count()).toBe(0);
    await cluster.client.signal(`${jobId}.approve`);
    await page.getByRole('button', { name: 'Retry from here: s0' }).waitFor();
  });

  it("a schedule's nested step opens in place, where 26 long names fit a phone and stay apart", async () => {
    const names = Array.from({ length: 26 }, (_, index) => `load_the_daily_partition_of_warehouse_${index}`);
    const inner = { workflow: { steps: names.map((name) => ({ name, job: sh('true') })) } };
    const job = { workflow: { steps: [{ name: 'load', job: inner }] } };
    await cluster.client.schedules.set('nested', { job });
    await page.goto(`${base}/schedules/nested`);
    await press(page, 'Open load');
    await see(graph(), 'warehouse_25');
    expect(new Set(await graph().locator('a').allTextContents()).size).toBe(26);
    type Sizes = Record<'scrollWidth' | 'clientWidth' | 'scrollHeight' | 'clientHeight', number>;
    const hidden = await graph().evaluate((it: Sizes) => [
      it.scrollWidth - it.clientWidth,
      it.scrollHeight - it.clientHeight,
    ]);
    expect(hidden).toEqual([0, 0]);
    await press(page, 'Back to all steps');
    await page.getByRole('button', { name: 'Open load' }).waitFor();
  });

  it('the page of a step that a retry has replaced offers no retry, and leads to the new job', async () => {
    const { client } = cluster;
    const { jobId } = await client.submit(chain(['test "$SYNOD_ATTEMPT" = 2']));
    await client.wait(jobId);
    const earlier = await client.get(`${jobId}.s0`);
    await client.retry(jobId);
    expect((await client.wait(jobId)).state).toBe('succeeded');
    await expect(client.retry(earlier.jobId)).rejects.toThrow(`was replaced by ${jobId}.s0`);
    await page.goto(`${base}/jobs/${earlier.jobId}`);
    await see(page, 'A retry has replaced this job.');
    expect(await page.getByRole('button', { name: 'Retry', exact: true }).count()).toBe(0);
    await follow(page, 'Open the new one');
    await see(page, (await client.get(`${jobId}.s0`)).jobId);
  });

  it('a failed step is not offered for marking if a later step needs its result', async () => {
    const { steps } = chain(['false', 'cat "$SYNOD_RESULTS/s0"']).workflow;
    const { jobId } = await cluster.client.submit({
      workflow: { steps: [...steps, { name: 'lone', job: sh('false') }] },
    });
    await cluster.client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}`);
    await see(card('Progress'), '2 failed', 'Did you do a step by hand?');
    expect(await page.getByRole('button', { name: /^Mark/ }).allTextContents()).toEqual(['Mark lone as succeeded']);
  });

  it("a handler's journal follows its run, takes an approval, links to a called job and retries from an entry", async () => {
    const { client, addresses, token } = cluster;
    const keys: string[] = [];
    const label = defineHandler<string, string>('label');
    const order = defineHandler<null>('order');
    const handlers = [
      label.handler(({ payload }) => `label for ${payload}`),
      order.handler(async (context) => {
        await context.step('charge', ({ key }) => {
          context.log('charging');
          keys.push(key);
          return MARKUP;
        });
        await context.sleep('cool-off', 3_600_000);
        await context.waitForSignal('approve', { prompt: 'Ship it?' });
        await context.call('label', label.job('Ada'));
      }),
    ];
    const worker = new SynodWorker({ addresses, token, workerId: 'shop', handlers, log: false });
    await worker.start();
    try {
      const { jobId } = await client.submit(order.job(null));
      await page.goto(`${base}/jobs/${jobId}`);
      await see(card('Journal'), MARKUP, 'cool-off');
      await press(page, 'Wake now');
      await see(page, 'has waited for the signal approve');
      expect(await pageFlaws(page)).toEqual([]);

      await page.goto(`${base}/approvals`);
      await press(page.getByRole('listitem').filter({ hasText: jobId }), 'Approve');
      await fill(page, { Comment: 'looks good' });
      await confirm(page, 'Approve');
      await page.goto(`${base}/jobs/${jobId}`);
      await see(card('Journal'), /approved by .*: looks good/, 'label for Ada');
      const { journal } = await client.wait(jobId);
      await follow(card('Journal'), String(journal?.entries.at(-1)?.children[0]?.jobId));
      await see(card('Details'), 'in its call label');
      await follow(card('Details'), jobId);
      await follow(page, 'attempt 1');
      await see(card('Output of attempt 1'), 'charging');

      await press(page, 'Retry from here: approve');
      await see(page.getByRole('dialog'), 'approve, label', 'charge, cool-off');
      await confirm(page, 'Retry the job');
      await press(page, 'Reject');
      await confirm(page, 'Reject');
      await see(card('Journal'), 'rejected by');
      await client.cancel(jobId);
      expect(keys).toHaveLength(1);

      await see(page, /^It (failed|was cancelled)/);
      await press(page, 'Start over');
      await confirm(page, 'Retry the job');
      await see(page, 'Wake now');
      expect(new Set(keys).size).toBe(2);
      await client.cancel(jobId);
    } finally {
      await worker.stop({ graceMs: 0 });
    }
  });

  it("a job's page shows a step's tries, messages, a clean-up and a caller that has gone on", async () => {
    const { client, addresses, token } = cluster;
    const seat = defineHandler<null>('seat');
    const trip = defineHandler<null>('trip', { cleanUpTimeoutMs: 3_600_000 });
    const refuse = () => Promise.reject(new Error('sold out'));
    const handlers = [
      seat.handler(refuse),
      trip.handler(async ({ call, step, receive, sleep }) => {
        await call('seat', seat.job(null)).catch(() => undefined);
        await step('room', refuse, { retry: { maxAttempts: 2, initialMs: 3_600_000 } }).catch(() => undefined);
        await receive('guest', { topics: ['guest'] });
        await receive('payment', { topics: ['paid'] }).catch(() => sleep('refund', 1_800_000));
      }),
    ];
    const worker = new SynodWorker({ addresses, token, workerId: 'travel', handlers, log: false });
    await worker.start();
    try {
      const { jobId } = await client.submit(trip.job(null));
      await client.send(jobId, 'note', MARKUP);
      await page.goto(`${base}/jobs/${jobId}`);
      await see(card('Journal'), 'Its next try is due');
      await press(page, 'Run now');
      await see(card('Journal'), '2 tries', 'It waits for a message with the topic guest');
      await press(page, 'Send a message');
      await fill(page, { Data: 'Ada' });
      await press(page, 'Send the message');
      await see(page.getByRole('dialog'), 'The data must be JSON');
      await fill(page, { Data: '"Ada"' });
      await confirm(page, 'Send the message');
      await see(card('Journal'), '"Ada"', 'It waits for a message with the topic paid');
      await see(card('Mailbox'), '1 unread message', MARKUP);

      await press(page, 'Cancel');
      await confirm(page, 'Cancel the job');
      await see(page, 'its handler is cleaning up', 'Wake now');
      expect(await pageFlaws(page)).toEqual([]);
      await press(page, 'Stop cleaning up');
      await confirm(page, 'Stop the job');
      await see(page, 'has not finished cleaning up: the cancellation was forced');

      const { journal } = await client.wait(jobId);
      await follow(card('Journal'), String(journal?.entries[0]?.children[0]?.jobId));
      await see(card('Details'), 'in its call seat');
      await press(page, 'Retry');
      await see(page.getByRole('dialog'), 'The caller has gone on without this job');
      await confirm(page, 'Retry the job');
      await see(page, 'Output of attempt 2');
    } finally {
      await worker.stop({ graceMs: 0 });
    }
  });

  it("a workflow's page shows the descriptions of its approvals, and gives a signal to a step's select", async () => {
    const { client, addresses, token } = cluster;
    const pick = defineHandler<null>('pick');
    const handler = pick.handler(({ select }) => select('next', { signals: ['ship'] }));
    const worker = new SynodWorker({ addresses, token, workerId: 'pickers', handlers: [handler], log: false });
    await worker.start();
    try {
      const steps = [
        { name: 'gate', job: { wait: {}, description: '财务确认' } },
        { name: 'pick', job: { handler: { handler: 'pick' }, description: '选择承运商' } },
      ];
      const { jobId } = await client.submit({ workflow: { steps } });
      await until('the select', async () => (await client.get(`${jobId}.pick`)).waitReason === 'select' || undefined);
      await page.goto(`${base}/jobs/${jobId}`);
      await see(page.locator('.approval'), '财务确认', '选择承运商');
      await client.signal(`${jobId}.gate`);
      await press(page, 'Give the signal ship');
      await confirm(page, 'Give the signal');
      expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded' });
    } finally {
      await worker.stop();
    }
  });

  it("a racing job's page follows its published value, keeps its progress, and gives its select a signal", async () => {
    const { client, addresses, token } = cluster;
    const pack = defineHandler<null>('never-packed');
    const cart = defineHandler<string>('cart');
    const handler = cart.handler(async ({ start, select, publish, progress }) => {
      progress(0.4, 'packing');
      const packing = await start('pack', pack.job(null));
      const items: unknown[] = [];
      for (;;) {
        publish({ items });
        const first = await select(`next-${items.length}`, { calls: [packing], topics: ['add'], signals: ['stop'] });
        if (first.kind !== 'message') throw new Error('stopped');
        items.push(first.message.data);
      }
    });
    const worker = new SynodWorker({ addresses, token, workerId: 'carts', handlers: [handler], log: false });
    await worker.start();
    try {
      const { jobId } = await client.submit(cart.job('cart-7'));
      await page.goto(`${base}/jobs/${jobId}`);
      await see(card('Journal'), 'It waits for the signal stop or the call pack or a message with the topic add');
      await client.send(jobId, 'add', 'tea');
      await see(card('Published value'), '"tea"');
      await see(card('Journal'), 'A message won.', 'next-1');
      await see(card('Why it waits'), 'the select "next-1"');
      await page.reload();
      await see(page, '40 % packing');
      expect((await client.progress(jobId, { follow: false }).next()).value).toMatchObject({ fraction: 0.4 });
      expect(await pageFlaws(page)).toEqual([]);

      await page.goto(`${base}/approvals`);
      const listed = page.getByRole('listitem').filter({ hasText: jobId });
      await see(listed, 'Waits for the signal stop', '"cart-7"', '{"items":["tea"]}');
      await press(listed, 'Give the signal stop');
      await see(page.getByRole('dialog'), jobId, '"cart-7"');
      await confirm(page, 'Give the signal');
      await page.goto(`${base}/jobs/${jobId}`);
      await see(card('Journal'), 'The signal stop won.', 'It won next-1, and stays given.');
      expect((await client.wait(jobId)).published).toEqual({ items: ['tea'] });
      const overHttp = await fetch(`${base}/v1/jobs/${jobId}`, { headers: { authorization: `Bearer ${token}` } });
      expect(await overHttp.json()).toMatchObject({ journal: { published: { value: '{"items":["tea"]}' } } });
      const { stdout, stderr } = await cluster.cli(['job', 'retry', jobId, '--from', 'next-1', '--dry-run']);
      expect(stdout + stderr).toContain('started calls that resume: pack');
    } finally {
      await worker.stop({ graceMs: 0 });
    }
  });

  it("a secret payload hides the published value from the job's page, the client and the events", async () => {
    const { client, addresses, token } = cluster;
    const vault = defineHandler<string>('vault');
    const handlers = [vault.handler(({ payload, publish }) => publish(payload))];
    const worker = new SynodWorker({ addresses, token, workerId: 'vaults', handlers, log: false });
    const open = await client.submit(vault.job('open'));
    const secret = await client.submit({ handler: { ...vault.job('hunter2').handler, secretPayload: true } });
    const published = new Map<string, unknown>();
    const jobIds = [open.jobId, secret.jobId];
    try {
      for await (const event of client.watchEvents({
        jobIds,
        types: ['jobPublished'],
        onStart: () => void worker.start(),
      })) {
        if (published.set(event.jobId, event.published).size === jobIds.length) break;
      }
      expect(jobIds.map((jobId) => published.get(jobId))).toEqual(['open', undefined]);
      expect((await client.wait(secret.jobId)).journal?.published?.value).toBe('');
      await page.goto(`${base}/jobs/${secret.jobId}`);
      await see(card('Published value'), 'The payload is secret');
    } finally {
      await worker.stop({ graceMs: 0 });
    }
  });

  it('unread messages for a key, and a clean-up that is held up or unfinished, need attention until they are dealt with', async () => {
    const { client, addresses, token } = cluster;
    const account = defineHandler<null>('account');
    const cruise = defineHandler<null>('cruise', { queue: 'cruises', cleanUpTimeoutMs: 3_600_000 });
    const handlers = [account.handler(() => undefined), cruise.handler(({ sleep }) => sleep('sail', 3_600_000))];
    const worker = new SynodWorker({ addresses, token, workerId: 'harbour', handlers, log: false });
    await worker.start();
    try {
      const deposit = await client.send({ ...account.job(null), uniqueKey: 'ada' }, 'deposit', 5);
      await client.wait(deposit.jobId);
      const { jobId } = await client.submit(cruise.job(null));
      await page.goto(`${base}/jobs/${jobId}`);
      await see(page, 'Wake now');
      await client.queues.pause('cruises');
      await client.cancel(jobId);
      await page.goto(base);
      const attention = card('Needs attention');
      await see(attention, /can’t clean up: .*cruises is paused/, 'with the key ada succeeded with 1 unread message');
      expect(await pageFlaws(page)).toEqual([]);

      await client.cancel(jobId, { force: true });
      await page.reload();
      await see(attention, /cruise.* ended without finishing its clean-up/);

      await client.queues.resume('cruises');
      await client.retry(jobId);
      await client.cancel(jobId);
      await client.wait(jobId);
      await page.reload();
      await see(attention, 'with the key ada');
      expect(await attention.textContent()).not.toContain('cruise');

      await page.goto(`${base}/jobs?needsAttention=true`);
      await see(page, 'account');
      expect(await page.getByRole('table').textContent()).not.toContain('cruise');
      await client.delete(deposit.jobId);
      expect(await client.bulk.count({ needsAttention: true, handler: 'account' })).toMatchObject({ total: 0 });
    } finally {
      await worker.stop({ graceMs: 0 });
    }
  });

  it('a stuck workflow needs attention and says why, to those who may see its queue', async () => {
    const { client } = cluster;
    await client.queues.pause('night', { reason: MARKUP });
    const { jobId } = await client.submit({ ...chain(['true']), queue: 'night', labels: { name: MARKUP } });
    await page.goto(base);
    await see(card('Needs attention'), /can’t start step s0: .*night is paused/);
    expect(await page.locator('img, b').count()).toBe(0);
    await follow(card('Needs attention'), MARKUP);
    await see(card('Why it waits'), 'night is paused');

    const { token } = await client.access.createToken({ role: 'reader', queues: ['day'] });
    const response = await fetch(`${base}/v1/jobs:stuck`, { headers: { authorization: `Bearer ${token}` } });
    expect(await response.json()).toEqual({ jobs: [], incomplete: false });
    await client.cancel(jobId);
  });

  it('1,000 steps take two requests and a small page', async () => {
    const lines = Array.from({ length: 1_000 }, (_, index) => (index === 2 ? 'false' : 'true'));
    const { jobId } = await cluster.client.submit(chain(lines));
    await cluster.client.wait(jobId);
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(`${base}/jobs/${jobId}`);
    await see(page, '30 of 1,000 steps, around s2', ' in all');
    expect(await page.locator('*').count()).toBeLessThan(MAX_ELEMENTS);
    await press(card('Timeline'), 'Next');
    await see(card('Timeline'), '51–100 of 1,000');
    await fill(page, { 'Find steps': 's987', 'Go to step': 's640' });
    await see(card('Timeline'), 's987');
    await see(graph(), 's641');
    expect(requests.filter((url) => url.includes(`${jobId}/timeline`))).toHaveLength(2);
  });

  it('any of a million tasks is three cells away, with the keyboard too', async () => {
    const array = { size: 1_000_000, maxRunning: 1, maxFailed: 1 };
    const { jobId } = await cluster.client.submit({
      ...sh('echo row $SYNOD_ARRAY_INDEX; [ $SYNOD_ARRAY_INDEX != 3 ]'),
      array,
    });
    await cluster.client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}`);
    const map = page.getByRole('group', { name: 'Tasks' });
    await see(map, 'Tasks 0 to 999,999');
    expect(await page.locator('*').count()).toBeLessThan(MAX_ELEMENTS);
    await fill(map, { 'Task index': '1000000' });
    await press(map, 'Open task');
    await see(map, 'Enter an index from 0 to 999,999');
    await follow(map, /^Tasks 0 to 9,999: 1 failed/, /^Tasks 0 to 99: 1 failed/);
    await map.getByRole('link', { name: 'Task 3: failed' }).waitFor();
    for (const key of ['Tab', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'Enter']) await page.keyboard.press(key);
    await page.waitForURL(`${base}/jobs/${jobId}.3`);
    await see(card('Output'), 'row 3');
  });

  it('a waiting run leads to the run that polls, whose allowed failure can be retried', async () => {
    const { client } = cluster;
    await cluster.cli(['secret', 'set', 'feeds', '--queue', 'default'], { stdin: 'a long password' });
    expect(await cluster.cli(['submit', '-f', '-'], { stdin: PIPELINES })).toMatchObject({ status: 0 });
    const { jobId: reportId = '' } = await client.schedules.trigger('report', { date: '2025-03-03' });
    await client.schedules.backfill('feeds', { from: '2025-03-01', through: '2025-03-03' });
    await page.goto(`${base}/schedules/report`);
    await see(await openLedger(page), 'awaits run');
    await page.goto(`${base}/jobs/${reportId}`);
    await see(card('Runs that it needs'), 'waits for the run of feeds', 'given up its turn');

    await follow(card('Runs that it needs'), '2025-03-03');
    await see(card('Why it waits'), 'its last check said not yet');
    await follow(graph(), /^arrived polling/);
    await see(card('Attempts'), 'not yet');
    await press(page, 'Run now');
    expect(await client.wait(reportId)).toMatchObject({ state: 'succeeded' });

    const tab = await visitor.open(`${base}/schedules/feeds`);
    await see(await openLedger(tab), 'succeeded with failures', 'moved from the day off 2025-03-01');
    await tab.close();

    await page.goBack();
    await see(card('Progress'), '1 succeeded with failures', '"tram"');
    await see(card('Details'), 'TOKEN from cluster:feeds');
    expect(await pageFlaws(page)).toEqual([]);
    await press(page, 'Retry failures');
    await see(card('Progress'), '2 succeeded');
  });
});
