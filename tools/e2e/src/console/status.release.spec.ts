import { SynodWorker } from '@synod/client';
import type { Browser, Page } from 'playwright-core';
import { confirm, fill, follow, launchChromium, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { LocalCluster, until } from '../index.js';

const MARKUP = '<b>bold</b>';
const FOREVER = { exec: { command: 'sleep', args: ['3600'] } };

describeWithChromium('names, counts and alerts in the console (1 coordinator)', () => {
  let cluster: LocalCluster;
  let browser: Browser;
  let visitor: Visitor;
  let page: Page;
  let base: string;
  const region = (name: string) => page.getByRole('region', { name, exact: true });

  beforeAll(async () => {
    cluster = await LocalCluster.create({ coordinators: 1, agents: 1 });
    await cluster.startAll();
    base = cluster.httpOf('c1');
    browser = await launchChromium();
    visitor = await Visitor.of(browser, { permissions: ['clipboard-read', 'clipboard-write'] });
    page = await visitor.open(base);
  });
  afterEach(async () => {
    expect(visitor.faults.splice(0)).toEqual([]);
    expect(await page.locator('b').count()).toBe(0);
  });
  afterAll(async () => {
    await browser?.close();
    await cluster.stop();
  });

  it('an empty cluster shows a command that runs a first job', async () => {
    await region('Run your first job')
      .getByRole('button', { name: /^Copy synod run/ })
      .click();
    await see(page, 'Copied');
    const command = await page.evaluate<string>('navigator.clipboard.readText()');
    expect((await cluster.cli(command.split(' ').slice(1))).stdout).toBe('hello\n');
    await see(region('Newest jobs'), 'echo hello');
    expect(await region('Run your first job').count()).toBe(0);
  });

  it('a row names the schedule, date and parameters of a run, and state filters count the matching jobs', async () => {
    const { client } = cluster;
    await client.schedules.set('nightly', {
      params: [{ name: 'region', type: 'string' }],
      job: { exec: { command: 'false' } },
    });
    const run = await cluster.cli([
      'schedule',
      'trigger',
      'nightly',
      '--date',
      '2026-01-05',
      '--param',
      `region=${MARKUP}`,
    ]);
    await client.wait(run.stdout.trim());
    await follow(page, 'Jobs');
    await see(page, `nightly · 2026-01-05 · region=${MARKUP}`, 'succeeded 1', 'failed 1');
    await fill(page, { 'Search jobs': 'nightly' });
    await press(page, 'Search');
    await see(page, 'succeeded 0', 'failed 1');
  });

  it('the chosen time zone applies to shown and typed times, and survives a reload', async () => {
    await page.goto(`${base}/jobs?since=2026-01-05T20:00:00Z`);
    await see(page, '2026-01-05T20:00');
    await press(page, 'Times are in UTC');
    await page.getByLabel('Show times in').selectOption('Asia/Tokyo');
    await confirm(page, 'Use this zone');
    await see(page, '2026-01-06T05:00');
    await page.reload();
    await press(page, 'Filters');
    await fill(page, { 'Submitted since': '2026-01-07T09:00' });
    await press(page, 'Search');
    expect(new URL(page.url()).searchParams.get('since')).toBe('2026-01-07T00:00:00.000Z');
  });

  it('a queue shows its share, what holds it back, and its busiest keys', async () => {
    const { client } = cluster;
    await client.queues.set('mail', { weight: 3, maxRunningPerKey: 1 });
    const job = { ...FOREVER, queue: 'mail', limitKey: MARKUP, resources: { cpu: 0.5 } };
    for (let count = 0; count < 3; count += 1) await client.submit(job);
    await follow(page, 'Queues');
    await see(page.getByRole('row', { name: /^mail/ }), 'fair share at weight 3 is 100 %');
    await follow(page, "a key's limit or pause");
    await see(region('What holds it back'), MARKUP, 'What helps');
    await region('Busiest keys')
      .getByRole('row', { name: `${MARKUP} 1 of 1 2` })
      .filter({ hasText: 'At its concurrency limit' })
      .waitFor();
  });

  it('an operator pauses and resumes a key, and a job of that key names the pause', async () => {
    const busiest = region('Busiest keys');
    const configured = region('Keys with a pause or their own limits');
    await press(busiest, 'Pause');
    await fill(page, { Reason: 'unpaid' });
    await confirm(page, 'Pause it');
    await see(configured, MARKUP, 'Paused: unpaid', 'The queue can be reset only after');
    const reset = page.getByRole('button', { name: 'Reset' });
    await reset.waitFor({ state: 'detached' });
    await busiest.locator(':focus', { hasText: 'Resume' }).waitFor();

    await follow(busiest, MARKUP);
    await follow(page.getByRole('row').filter({ hasText: 'ready' }), /sleep 3600/);
    await see(region('Why it waits'), `the limit key ${MARKUP} is paused: unpaid`, 'synod queue resume mail --key');

    await follow(page, 'Overview');
    await see(region('Needs attention'), 'holds 2 jobs in the queue mail. Paused: unpaid');

    await page.goto(`${base}/queues/mail`);
    await press(configured, 'Resume');
    await see(busiest, 'At its concurrency limit');
    expect(await configured.count()).toBe(0);
    await reset.waitFor();
    // The card with the pressed button is gone, so the focus is on the card that has taken its place.
    expect(await page.locator('section:focus').count()).toBe(1);
  });

  it('the keys with their own limits are listed in pages, below the busiest keys', async () => {
    const limitKeys = Array.from({ length: 21 }, (_, index) => `customer & ${index + 10}`);
    const limits = { maxRunning: 5, rate: { tokens: 10, perMs: 1_000 } };
    await Promise.all(limitKeys.map((limitKey) => cluster.client.queues.setKey('mail', limitKey, limits)));
    await page.reload();
    const configured = region('Keys with a pause or their own limits');
    await see(configured, 'customer & 10', '0 of 5', '5 at once, 10 in 1s');
    await follow(configured, 'Further keys');
    await see(configured, 'customer & 30');
    expect(await configured.getByRole('link').allTextContents()).toEqual(['customer & 30', 'First keys']);
    await see(region('Busiest keys'), MARKUP);
  });

  it('a list of the paused keys leaves out those that only have limits', async () => {
    const { queues } = cluster.client;
    await queues.pauseKey('mail', 'customer & 30');
    expect(await queues.keys('mail', { paused: true })).toMatchObject({
      busiest: [],
      configured: [{ limitKey: 'customer & 30' }],
    });
    await queues.resumeKey('mail', 'customer & 30');
  });

  it('a search finds a key beyond the twenty busiest, and a key without jobs can be paused', async () => {
    const { client } = cluster;
    const invoice = { queue: 'invoices', handler: { handler: 'invoice' } };
    const busyKeys = Array.from({ length: 40 }, (_, index) => `busy-${index % 20}`);
    const rareKey = 'Shop / 北京 #1';
    await client.queues.set('invoices', { maxRunningPerKey: 1 });
    await client.submitMany([...busyKeys, rareKey].map((limitKey) => ({ ...invoice, limitKey })));
    await client.submitMany([invoice, invoice, invoice]);
    await page.goto(`${base}/queues/invoices`);
    const busiest = region('Busiest keys');
    await busiest.getByRole('row', { name: 'Jobs without a key 0 3' }).waitFor();
    expect(await busiest.getByText(rareKey).count()).toBe(0);

    for (const [search, limitKey] of [
      ['shop / 北', rareKey],
      ['..', '..'],
    ] as const) {
      await fill(page, { 'Find a key': search });
      await press(busiest.getByRole('row').filter({ hasText: limitKey }), 'Pause');
      await confirm(page, 'Pause it');
      expect(await client.queues.getKey('invoices', limitKey)).toMatchObject({ paused: true });
    }
    expect(await client.queues.get('invoices')).toMatchObject({ paused: false });
  });

  it("a key's link lists the jobs, steps and array tasks that its row counts, and no others", async () => {
    const { client } = cluster;
    const limitKey = 'a&b / 北京';
    const job = { queue: 'exports', handler: { handler: 'export' }, limitKey };
    const plain = await client.submit(job);
    const steps = [
      { name: 'first', job },
      { name: 'second', needs: { first: 'succeeded' }, job },
    ] as const;
    const workflow = await client.submit({ workflow: { steps } });
    const array = await client.submit({ ...job, array: { size: 2 } });
    const otherIds = await client.submitMany([
      { ...job, delayMs: 3_600_000 },
      { ...job, queue: 'imports' },
      { ...job, limitKey: 'another' },
    ]);
    await client.cancel((await client.submit(job)).jobId);
    await page.goto(`${base}/queues/exports`);
    const row = region('Busiest keys').getByRole('row', { name: `${limitKey} 0 4` });
    await row.waitFor();
    // The queue has no limit for each key and no named limit, so it can't pause a key.
    expect(await row.getByRole('button').count()).toBe(0);
    await follow(row, limitKey);
    const list = region('Newest first');
    await see(list, limitKey);
    const counted = [plain.jobId, `${workflow.jobId}.first`, `${array.jobId}.0`, `${array.jobId}.1`];
    const countedIds = await Promise.all(counted.map(async (name) => (await client.get(name)).jobId));
    const listedIds = await list.locator('td[data-title=Id]').allInnerTexts();
    expect(listedIds.map((id) => id.trim()).sort()).toEqual(countedIds);

    await page.goto(`${base}/jobs/${workflow.jobId}.first`);
    await follow(region('Details'), limitKey);
    await row.waitFor();
    expect(await page.getByLabel('Find a key').inputValue()).toBe(limitKey);
    await client.bulk.cancel({ jobIds: [plain.jobId, workflow.jobId, array.jobId, ...otherIds] });
  });

  it('a held worker links to the large job for which it makes room', async () => {
    const { client } = cluster;
    const { resources } = await client.worker('w1');
    const { jobId } = await client.submit({ ...FOREVER, resources: { cpu: Number(resources?.['cpu']) } });
    await follow(page, 'Workers', 'a large job');
    expect(page.url()).toBe(`${base}/jobs/${jobId}`);
  });

  it('a lost agent or handler worker marks Workers but not Cluster, and its alert links to it', async () => {
    const { client, addresses } = cluster;
    // The handler ignores its abort signal, so the worker stops without saying goodbye.
    const handlers = { hang: () => new Promise<never>(() => undefined) };
    const worker = new SynodWorker({ addresses, workerId: 'mailer', handlers });
    await worker.start();
    try {
      const { jobId } = await client.submit({ handler: { handler: 'hang' } });
      await until('the handler running', async () => (await client.get(jobId)).state === 'running' || undefined);
    } finally {
      await worker.stop({ graceMs: 0 });
    }
    await cluster.process('w1').end('SIGKILL');
    await follow(page, 'Overview', /^mailer lost/);
    expect(page.url()).toBe(`${base}/workers?find=mailer`);
    await follow(page, 'Overview', /^w1 lost/);
    expect(page.url()).toBe(`${base}/workers?find=w1`);
    await see(page.getByRole('table'), 'Lost at');
    await follow(page, 'Workers has a problem', 'Cluster');
    await see(page, 'The coordinators are healthy');
    expect(await page.getByText('Paxos ballot').isVisible()).toBe(false);
  });

  it('a limit key selects one customer for the count and a bulk action, and an empty key selects none', async () => {
    const submit = async (limitKey: string) =>
      (await cluster.client.submit({ queue: 'customers', handler: { handler: 'invoice' }, limitKey })).jobId;
    const jobIds = [await submit('acme'), await submit('globex')];
    await page.goto(`${base}/jobs?limitKey=`);
    await see(page, 'The limit key in this address is empty');
    expect(await page.getByRole('button', { name: 'Cancel all' }).count()).toBe(0);
    await press(page, 'Filters');
    await fill(page, { 'Limit key': 'acme' });
    await press(page, 'Search', 'Count');
    expect(new URL(page.url()).search).toBe('?limitKey=acme');
    await see(page.getByRole('dialog'), /^1 job$/);
    await confirm(page, 'Close');
    await press(page, 'Cancel all');
    await confirm(page, 'Cancel 1 job');
    const jobs = await Promise.all(jobIds.map((jobId) => cluster.client.get(jobId)));
    expect(jobs).toMatchObject([{ state: 'cancelled' }, { state: 'ready' }]);
    await cluster.client.bulk.cancel({ jobIds });
  });

  it('choosing an order applies the filters that were typed, and shows what the list is sorted by', async () => {
    const submit = async (queue: string, hours: number) =>
      (await cluster.client.submit({ ...FOREVER, queue, delayMs: hours * 3_600_000 })).jobId;
    const jobIds = [await submit('sorted', 2), await submit('sorted', 5), await submit('unsorted', 1)];
    await page.goto(`${base}/jobs?states=failed`);
    await press(page, 'Filters');
    await fill(page, { Queue: 'sorted' });
    await page.getByLabel('Sort by').selectOption('Due');
    await see(page.getByRole('table').getByRole('columnheader'), 'Due');
    expect(
      await page
        .getByRole('table')
        .getByText(/^j[0-9a-z]{16}$/)
        .allTextContents(),
    ).toEqual(jobIds.slice(0, 2));
    await cluster.client.bulk.cancel({ jobIds });
  });

  it('of a large backlog, the total is exact and a filtered count is a lower bound', async () => {
    const jobs = Array.from({ length: 1_000 }, () => ({ ...FOREVER, queue: 'later', delayMs: 3_600_000 }));
    for (let batch = 0; batch < 21; batch += 1) await cluster.client.submitMany(jobs);
    await page.goto(`${base}/jobs?queue=later`);
    // The bound depends on how many of the jobs are packed already, because those cost more to count.
    await see(page, /waiting [\d,]+\+/);
    await follow(page, 'Clear all');
    await see(page, 'waiting 21,000');
  });
});
