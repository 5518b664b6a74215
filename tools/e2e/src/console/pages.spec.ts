import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JobSpec } from '@synod/client';
import type { Browser, Page } from 'playwright-core';
import { confirm, fill, follow, launchChromium, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { layoutFlaws, pageFlaws } from '../harness/page-flaws.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { until, type LocalCluster } from '../index.js';

const MARKUP = '<img src=x onerror=alert(1)><b>bold</b>';
const RARELY = { cron: '0 0 29 2 *' };
const sh = (line: string) => ({ exec: { command: 'sh', args: ['-c', line] } });

/**
 * A job spec that is hard to pass through the console unchanged. It has many fields that the console's forms don't
 * show, and strings that YAML would parse as other types if they were unquoted.
 */
const ELABORATE: JobSpec = {
  exec: {
    command: 'report',
    args: ['two words', '007', ''],
    cwd: '/tmp',
    stdin: Buffer.of(0xff, 0, 1),
    env: { EMPTY: '', NO: 'false', KEY: 'kept-from-readers', waitMs: '0' },
    secretEnv: ['KEY'],
    limits: {
      umask: 0o27,
      memoryMaxBytes: 2 ** 28,
      cpuMaxPercent: 150,
      ulimits: [{ name: 'core', soft: 0, hard: -1 }],
    },
  },
  labels: { note: 'a: #b' },
  priority: -3,
  killGraceMs: 0,
  startToCloseTimeoutMs: 90_000,
  retry: { maxAttempts: 4, jitterPercent: 0, notRetriedExitCodes: [2] },
  onFailure: {
    http: {
      url: 'http://127.0.0.1/',
      method: 'POST',
      body: Buffer.from('a\nb'),
      expectedStatuses: [{ from: 200, to: 204 }],
    },
  },
};

describeWithChromium('console in Chromium (1 coordinator, tokens)', () => {
  let cluster: LocalCluster;
  let browser: Browser;
  let visitor: Visitor;
  let page: Page;
  let base: string;

  beforeAll(async () => {
    cluster = await tokenCluster(1, 1);
    await cluster.startAll();
    base = cluster.httpOf('c1');
    browser = await launchChromium();
    visitor = await Visitor.of(browser);
    page = await visitor.open(base, cluster.token);
  });
  afterEach(() => expect(visitor.faults.splice(0)).toEqual([]));
  afterAll(async () => {
    await browser?.close();
    await cluster.stop();
  });

  it('on every page text of users stays text, and a phone need not scroll sideways', async () => {
    const { client } = cluster;
    const job = { ...sh(`echo '${MARKUP}' ${'x'.repeat(200)}; exit 1`), queue: 'odd', labels: { note: MARKUP } };
    await client.schedules.set('odd', { ...RARELY, job });
    await client.wait((await client.schedules.trigger('odd')).jobId ?? '');
    await client.schedules.pause('odd', { reason: MARKUP });
    await client.queues.pause('odd', { reason: MARKUP });
    await client.setWorkerScheduling('w1', { scheduling: 'cordoned', reason: MARKUP });
    const asked = new Set<string>();
    page.on('request', (request) => asked.add(new URL(request.url()).origin));
    const answer = await page.goto(`${base}/placement?add=1&key=${encodeURIComponent(MARKUP)}`);
    expect(answer?.headers()['content-security-policy']).toContain("default-src 'none'; script-src 'self';");
    await see(page, MARKUP);
    const found = await pageFlaws(page);
    for (const link of [
      'Overview',
      /Newest failure/,
      'Jobs',
      'Queues',
      'odd',
      'Workers',
      /^Cluster/,
      'Schedules',
      'odd',
    ]) {
      await follow(page, link);
      if (!/Cluster|Schedules/.test(String(link))) await see(page, MARKUP);
      found.push(...(await layoutFlaws(page)));
    }
    await press(page, 'Edit');
    await fill(page, { 'Time zone': '<b>bold</b>' });
    await see(page.getByRole('alert'), '<b>bold</b>');
    found.push(...(await pageFlaws(page)));
    await client.setWorkerScheduling('w1', { scheduling: 'active' });
    expect(found).toEqual([]);
    expect([...asked]).toEqual([base]);
  });

  it('a million lines open at their end, scroll back without a gap, and any of them is found', async () => {
    const { jobId } = await cluster.client.submit(sh('seq 1000001 2000000'));
    await cluster.client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}`);
    const log = page.getByRole('log');
    const numbers = async () => (await log.locator('samp').allTextContents()).map(Number);
    await see(log, '2000000');
    await log.hover();
    const held = await until('the last lines dropped for earlier ones', async () => {
      await page.mouse.wheel(0, -10_000);
      const lines = await numbers();
      return lines.includes(2_000_000) ? undefined : lines;
    });
    expect(held).toEqual(Array.from({ length: 800 }, (_, index) => Number(held[0]) + index));
    await fill(page, { 'Place in the output': '250' });
    await see(log, '1250001');
    await fill(page, { 'Search the output': '1777777' });
    await press(page, 'Search');
    await see(log, 'In context');
    expect(await numbers()).toEqual([1_777_777]);
    await press(log, 'In context');
    await see(log, '1777776', '1777778');
    const [download] = await Promise.all([page.waitForEvent('download'), follow(page, 'Download')]);
    expect(readFileSync(await download.path()).length).toBe(8_000_000);
  });

  /** Downloads the page's job file, runs `meanwhile`, and then submits the file. */
  async function submitJobFile(meanwhile: () => Promise<unknown>): Promise<void> {
    await press(page, 'Job file');
    const [download] = await Promise.all([page.waitForEvent('download'), follow(page, 'Download it')]);
    const file = join(cluster.directory, download.suggestedFilename());
    await download.saveAs(file);
    await confirm(page, 'Close');
    await meanwhile();
    const { status, stderr } = await cluster.cli(['submit', file]);
    if (status !== 0) throw new Error(stderr);
  }

  it('a schedule keeps what its form does not show, and `synod submit` recreates it from its job file', async () => {
    const { schedules } = cluster.client;
    await schedules.set('rich', {
      ...RARELY,
      timeZone: 'Asia/Tokyo',
      jitterMs: 1_500,
      endAtMs: Date.UTC(2100, 0),
      job: ELABORATE,
    });
    const edited = { ...(await schedules.get('rich')).spec, overlap: 'allowAll' };
    await page.goto(`${base}/schedules/rich`);
    await press(page, 'Edit');
    await page.getByLabel('If one still runs').selectOption('allowAll');
    await confirm(page, 'Save');
    expect((await schedules.get('rich')).spec).toEqual(edited);
    await see(page, 'Run both');
    await submitJobFile(() => schedules.set('rich', { ...RARELY, job: { ...ELABORATE, priority: 1 } }));
    expect((await schedules.get('rich')).spec).toEqual(edited);
  });

  it('so does a queue; and a form does not undo what somebody else has set meanwhile', async () => {
    const { queues } = cluster.client;
    const settings = {
      lostAfterMs: 45_000,
      rate: { tokens: 5, perMs: 1_500, burst: 9 },
      ratePerKey: { tokens: 2, perMs: 2_500, burst: 4 },
      weight: 3,
      fair: true,
      maxUnfinished: 50,
      maxPriority: 0,
      keepSucceededMs: 0,
      keepFailedMs: 5_400_000,
      placement: 'boundedHash',
      placementOptions: { loadFactorPercent: 150 },
    } as const;
    await page.goto(`${base}/queues/rich`);
    await press(page, 'Edit');
    await queues.set('rich', settings);
    await see(page, '5 in 1500ms', '2 in 2500ms', 'Idle, weight 3', '0 of at most 50');
    await press(page, 'Save');
    await see(page.getByRole('alert'), /./);
    await press(page, 'Close', 'Edit');
    await fill(page, { 'Jobs at once by key': '3' });
    await confirm(page, 'Save');
    await see(page, '3 at once');
    await submitJobFile(() => queues.reset('rich'));
    expect((await queues.get('rich')).settings).toMatchObject({ ...settings, maxRunningPerKey: 3 });
  });

  describe('a named limit', () => {
    const limitKey = `../${MARKUP} 北京`;
    const region = (name: string, tab = page) => tab.getByRole('region', { name, exact: true });
    const keyRow = (tab = page) => region('Busiest keys', tab).getByRole('row').filter({ hasText: limitKey });
    const jobIds: string[] = [];

    it('a named limit is created in a form, and counts a key in each of its queues', async () => {
      await page.goto(`${base}/limits`);
      await press(page, 'New limit');
      const fields = { Name: 'customer', Queues: 'mail, hooks idle', 'Jobs at once by key': '1', Starts: '500' };
      await fill(page.getByRole('dialog'), fields);
      expect(await pageFlaws(page)).toEqual([]);
      await confirm(page, 'Save');
      await see(region('Now'), '1 at once', '500 in 1m');
      await see(region('Queues'), 'hooks', 'idle', 'mail');

      for (const queue of ['mail', 'hooks', 'hooks']) {
        jobIds.push((await cluster.client.submit({ ...sh('sleep 3600'), queue, limitKey })).jobId);
      }
      await cluster.client.submit({ queue: 'hooks', handler: { handler: 'nobody' } });
      await see(keyRow(), '1 of 1', 'mail: 1 running, 0 ready', 'At its concurrency limit');
      await page.getByRole('row', { name: 'Jobs without a key 0 1' }).waitFor();
      expect(await pageFlaws(page)).toEqual([]);
      await follow(keyRow(), 'hooks: 0 running, 2 ready');
      await see(region('Newest first'), limitKey);
      expect(await region('Newest first').getByRole('checkbox').count()).toBe(2);
      expect(await pageFlaws(page)).toEqual([]);
    });

    it("a queue's page pauses a key in the queue's named limit, where the key also gets its own limits", async () => {
      await page.goto(`${base}/queues/hooks`);
      await see(keyRow(), 'At its concurrency limit in the limit customer', 'Pause in customer');
      expect(await keyRow().getByRole('button').count()).toBe(1);
      await press(keyRow(), 'Pause in customer');
      await fill(page, { Reason: 'unpaid' });
      await confirm(page, 'Pause it');
      await see(keyRow(), 'Paused in the limit customer', 'Resume in customer');
      expect(await pageFlaws(page)).toEqual([]);

      await follow(keyRow(), 'customer');
      const configured = region('Keys with a pause or their own limits');
      await see(configured, 'Paused: unpaid');
      await press(configured, 'Edit');
      await fill(page.getByRole('dialog'), { 'Jobs at once': '2' });
      await confirm(page, 'Save');
      await see(configured, 'Own limits: 2 at once', '1 of 2');
      await press(configured, 'Resume');
      await see(configured, '2 of 2', 'hooks: 1 running, 1 ready');
    });

    it("a paused named limit shows on its queues' pages, and is only a name for a token of one queue", async () => {
      await follow(page, 'Limits');
      await press(page.getByRole('row', { name: /^customer/ }), 'Pause');
      await fill(page, { Reason: 'migration' });
      await confirm(page, 'Pause it');
      expect(await pageFlaws(page)).toEqual([]);
      await follow(page, 'Queues', 'the pause of the limit customer');
      await see(page, 'Its limit customer is paused: migration');

      const { token } = await cluster.client.access.createToken({ role: 'operator', queues: ['hooks'] });
      const other = await Visitor.of(browser);
      const tab = await other.open(`${base}/limits`, token);
      await see(tab, 'No named limit to show');
      await follow(tab, 'Queues', 'a named limit, or no worker available');
      await see(region('Now', tab), 'customer');
      await see(keyRow(tab), 'in the limit customer');
      expect(await tab.getByRole('link', { name: 'customer' }).count()).toBe(0);
      expect(await keyRow(tab).getByRole('button').count()).toBe(0);
      await tab.goto(`${base}/limits/customer`);
      await see(tab.getByRole('alert'), /./);
      expect(other.faults).toEqual([]);
      await other.context.close();
    });

    it("an edited limit is restored from its job file, and deleting it warns of its keys' settings and frees its jobs", async () => {
      await page.goto(`${base}/limits/customer`);
      await press(page.locator('.page-header'), 'Edit');
      await fill(page.getByRole('dialog'), { Queues: 'mail, hooks', 'Jobs at once': '2' });
      await confirm(page, 'Save');
      await see(page, 'Paused: migration', '500 in 1m', 'Concurrency');
      await region('Queues').getByText('idle').waitFor({ state: 'detached' });
      await submitJobFile(() => cluster.client.limits.reset('customer'));
      expect(await cluster.client.limits.get('customer')).toMatchObject({
        paused: true,
        settings: {
          queues: ['hooks', 'mail'],
          maxRunning: 2,
          maxRunningPerKey: 1,
          rate: { tokens: 500, perMs: 60_000 },
        },
      });
      await page.reload();
      await press(page, 'Delete');
      await see(page.getByRole('dialog'), 'This ends its pause', 'own limits of 1 key');
      await confirm(page, 'Delete it');
      await see(page, 'No named limit to show');
      const last = jobIds.at(-1) ?? '';
      await until(
        'the last job running',
        async () => (await cluster.client.get(last)).state === 'running' || undefined,
      );
      await cluster.client.bulk.cancel({ jobIds });
    });
  });

  it('a taken name, a reversed period and too large a backfill are refused in the words of their forms', async () => {
    await cluster.client.schedules.set('taken', { cron: '* * * * *', job: sh('true') }, { paused: true });
    const dialog = page.getByRole('dialog');
    await page.goto(`${base}/schedules`);
    await press(page, 'New schedule');
    await fill(dialog, { Name: 'taken', 'Shell command': 'false' });
    await press(dialog, 'Save');
    await see(dialog, 'There is already a schedule named taken.');

    await page.goto(`${base}/schedules/taken`);
    await press(page, 'Backfill');
    await fill(dialog, { From: '2025-03-01T00:00', Through: '2025-01-01T00:00' });
    await see(dialog, '“Through” is before the start');
    expect(await dialog.getByRole('button').allTextContents()).toEqual(['Close']);
    await fill(dialog, { Through: '2025-06-01T00:00' });
    await see(dialog, 'This backfill has more than');
    expect(await dialog.getByRole('button').allTextContents()).toEqual(['Close']);
    await cluster.client.schedules.delete('taken');
  });

  it('a finished job is deleted from its page', async () => {
    const { client } = cluster;
    const { jobId } = await client.submit(sh('true'));
    await client.wait(jobId);
    await page.goto(`${base}/jobs/${jobId}`);
    await press(page, 'Delete', 'Delete the job');
    await see(page, `${jobId} is deleted.`);
    await expect(client.get(jobId)).rejects.toMatchObject({ code: 'notFound' });
  });

  it('a change whose answer is lost is not sent again; the keyboard gets into a dialog and back', async () => {
    await cluster.client.schedules.set('once', { ...RARELY, overlap: 'allowAll', job: sh('true') });
    await page.goto(`${base}/schedules/once`);
    await page.route(/:trigger$/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await page.getByRole('button', { name: 'Run now' }).press('Enter');
    for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await see(page, 'the change may have been made');
    expect((await cluster.client.schedules.get('once')).ledger).toHaveLength(1);
    await page.keyboard.press('Escape');
    expect(await page.locator(':focus').textContent()).toBe('Run now');
  });

  it('a reader has no button that changes anything, scripts cannot see its token, and it can sign out', async () => {
    const { token } = await cluster.client.access.createToken({ role: 'reader', name: 'ann' });
    const { jobId } = await cluster.client.submit({ ...sh('true'), delayMs: 3_600_000 });
    const reader = await Visitor.of(browser);
    // Some mobile browsers have no SharedWorker. Live updates must still work there.
    await reader.context.addInitScript('delete window.SharedWorker');
    const tab = await reader.open(`${base}/jobs/${jobId}`, token);
    await see(tab, 'ann: reader', 'Why it waits');
    const buttonsExceptCopy = tab.getByRole('main').getByRole('button', { name: /^(?!Copy )/ });
    expect(await buttonsExceptCopy.allTextContents()).toEqual(['Job file']);
    expect(await tab.evaluate('[document.cookie, localStorage.length, sessionStorage.length]')).toEqual(['', 0, 0]);
    await press(tab, 'Sign out');
    await fill(tab, { Token: 'wrong' });
    await press(tab, 'Sign in');
    await see(tab.getByRole('alert'), /token/);
    expect(await reader.context.cookies()).toEqual([]);
    await reader.context.close();
  });

  it('the graph of a workflow moves with its steps, and leads to the failed index of an array; its job file is taken', async () => {
    const { client } = cluster;
    await client.queues.pause('held');
    const steps = [
      { name: 'extract', job: { ...sh('true'), queue: 'held', resources: { cpu: 0.5, memory: 2 ** 26 } } },
      {
        name: 'convert',
        needs: { extract: 'succeeded' },
        job: { ...sh('echo row $SYNOD_ARRAY_INDEX; [ $SYNOD_ARRAY_INDEX != 2 ]'), array: { size: 4 } },
      },
      { name: 'load', needs: { extract: 'succeeded', convert: 'succeeded' }, items: ['a', '1'], job: sh('true') },
      { name: 'tidy', needs: { convert: 'finished' }, job: sh('true') },
    ] as const;
    const { jobId } = await client.submit({ queue: 'flows', workflow: { steps } });
    await page.goto(`${base}/jobs/${jobId}`);
    const graph = page.getByRole('group', { name: 'Steps' });
    await graph.getByRole('link', { name: /^convert waiting/ }).waitFor();
    await see(page.getByRole('region', { name: 'Why it waits' }), 'queue held is paused', 'holds back extract');
    await client.queues.resume('held');
    await see(page, '4 of 4 ended');
    await see(page.getByRole('region', { name: 'Details' }), 'Started', 'Took');
    await see(page.getByRole('region', { name: 'Output of failed task convert.2' }), 'row 2');
    await see(page.getByRole('region', { name: 'Output', exact: true }), /convert\.3\s*row 3/);
    await submitJobFile(() => client.queues.pause('held'));
    const specs = [];
    for await (const { spec } of client.list({ queue: 'flows' })) specs.push(spec);
    const { spec } = await client.get(jobId);
    expect(specs).toEqual([spec, spec]);
    await follow(graph, /^convert failed/);
    await see(page, '3 succeeded', 'Failed indexes: 2');
    await follow(page, 'Task 2: failed');
    await page.waitForURL(/\.2$/);
    await Promise.all([page.waitForResponse(/:retry$/), press(page, 'Retry')]);
    await client.wait(jobId);
    expect((await client.get(`${jobId}.convert.2`)).attempts).toHaveLength(2);
    await page.goto(`${base}/jobs/${jobId}.convert`);
    const [retried] = await Promise.all([page.waitForResponse(/:retry$/), press(page, 'Retry')]);
    expect(retried.status()).toBe(200);
    await client.wait(jobId);
    expect((await client.get(`${jobId}.convert.0`)).attempts).toHaveLength(1);
    await page.goto(`${base}/queues/flows`);
    await press(page, 'Child jobs');
    await see(page.getByRole('table'), 'echo row');
  });

  it('more tabs are live than a browser has connections to one host', async () => {
    const tabs: Page[] = [];
    for (let count = 0; count < 6; count += 1) tabs.push(await visitor.open(`${base}/jobs?queue=seen`));
    await cluster.client.submit({ ...sh('echo seen by all'), queue: 'seen' });
    for (const tab of tabs) await see(tab, 'echo seen by all');
  });
});
