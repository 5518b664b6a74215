import type { JobSpec } from '@synod/client';
import type { Browser, Page } from 'playwright-core';
import { confirm, follow, launchChromium, openLedger, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { pageFlaws } from '../harness/page-flaws.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { until, type LocalCluster } from '../index.js';

const MARKUP = '<img src=x onerror=alert(1)><b>bold</b>';
const sh = (line: string) => ({ exec: { command: 'sh', args: ['-c', line] } });

/** The hour 2025-02-27 13:00 fails. The report is for Friday 28 February and the day before. */
const PIPELINE = `
schedules:
  ingest:
    cron: 0 * * * *
    paused: true
    job: { exec: 'test $SYNOD_NOMINAL_TIME_MS != ${Date.parse('2025-02-27T13:00Z')} || ! echo the export is corrupt' }
  roll-up:
    cron: 30 23 * * *
    paused: true
    jobs:
      hours: { wait: { schedule: ingest } }
      add-up: { needs: [hours], exec: 'true' }
  report:
    cron: 45 23 * * 5
    paused: true
    jobs:
      days: { wait: { schedule: roll-up, daysBefore: 0-1 } }
      write: { needs: [days], exec: 'true' }
  export:
    params: { region: { default: all } }
    jobs:
      hours: { wait: { schedule: ingest } }
      approve: { wait: { prompt: Send it? } }
      send: { needs: [hours, approve], exec: 'true' }
`;

describeWithChromium('run history in Chromium (1 coordinator, tokens)', () => {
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

  /** Creates a paused nightly schedule, and runs it for the nights from 2025-01-01 through the given day. */
  async function runNights(scheduleId: string, job: JobSpec, through: string): Promise<void> {
    const { schedules } = cluster.client;
    const params = [{ name: 'note', default: MARKUP }];
    await schedules.set(scheduleId, { cron: '0 2 * * *', params, job }, { paused: true });
    await schedules.backfill(scheduleId, { from: '2025-01-01', through, overlap: 'allowAll' });
    await until('the runs', async () => (await schedules.get(scheduleId)).activeJobIds.length === 0 || undefined);
  }

  async function runOnce(scheduleId: string, job: JobSpec): Promise<string> {
    await cluster.client.schedules.set(scheduleId, { job });
    const { jobId = '' } = await cluster.client.schedules.trigger(scheduleId);
    await cluster.client.wait(jobId);
    return jobId;
  }

  async function request(path: string, token: string | undefined, body?: object) {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const response = await fetch(base + path, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) });
    return { status: response.status, body: await response.json() };
  }

  it('three clicks lead from the first page to the step and night that failed, and to its error', async () => {
    const load = sh(`echo loading $SYNOD_DATE; if [ $SYNOD_DATE = 2025-01-02 ]; then echo '${MARKUP}'; exit 3; fi`);
    const steps = [
      { name: 'extract', job: sh('echo extracted $SYNOD_DATE') },
      { name: 'load', job: load, needs: { extract: 'succeeded' } },
    ] as const;
    await runNights('nightly', { workflow: { steps } }, '2025-01-03');
    await follow(page, /^Schedules/);
    await follow(page.getByRole('table', { name: 'Schedules' }), 'nightly');
    await follow(page, 'load, 2025-01-02 02:00: failed');
    await see(page.getByRole('log'), 'loading 2025-01-02', MARKUP);
    await see(page.getByRole('region', { name: 'load · 2025-01-02 02:00' }), 'status 3', `note=${MARKUP}`);
    await see(page.getByRole('group', { name: 'Steps' }), 'extract', 'load');
    expect(await page.locator('img, b').count()).toBe(0);
    expect(await pageFlaws(page)).toEqual([]);

    for (const key of ['ArrowUp', 'ArrowRight', 'Enter']) await page.keyboard.press(key);
    await see(page.getByRole('log'), 'extracted 2025-01-03');
    await see(await openLedger(page), 'failed at load', 'succeeded', `note=${MARKUP}`);

    await follow(page, /^Schedules/, /^2025-01-02 02:00: failed at load/);
    await see(page.getByRole('log'), 'loading 2025-01-02');
  });

  it.each([
    ['plain', sh('echo disk full; exit 1')],
    ['array', { ...sh('echo disk full; exit 1'), array: { size: 2 } }],
  ])('an outcome in the list opens the output of a job (%s)', async (scheduleId, job) => {
    await runOnce(scheduleId, job);
    await page.goto(`${base}/schedules`);
    await follow(page.getByRole('toolbar', { name: `Last runs of ${scheduleId}` }), /failed/);
    await see(page.getByRole('log'), 'disk full');
    // A success ends this schedule's alert. The overview unfolds only five, and later tests look for theirs.
    await runOnce(scheduleId, sh('true'));
  });

  it('a grid of 100 runs by 50 steps comes from one URL, and older runs are a page further', async () => {
    const skipped = { job: sh('true'), needs: { first: 'failed' } } as const;
    const steps = [
      { name: 'first', job: sh('true') },
      ...Array.from({ length: 49 }, (_, index) => ({ name: `s${index}`, ...skipped })),
    ];
    await runNights('wide', { workflow: { steps } }, '2025-04-12');
    await page.goto(`${base}/schedules/wide`);
    await see(page, '100 runs on this page');
    expect(await page.locator('[role=gridcell] a').count()).toBe(100 + 100 * 50);
    const urls = new Set(
      await page.evaluate<string[]>(`performance.getEntriesByType('resource').map((it) => it.name)`),
    );
    expect([...urls].filter((url) => /\/runs|\/jobs\//.test(url))).toEqual([`${base}/v1/schedules/wide/runs`]);
    expect(urls.size).toBeLessThan(25);

    await page.getByText('Older runs').click();
    await see(page, '2 runs on this page');
    await follow(page, 's7, 2025-01-01 02:00: skipped');
    await see(page.getByRole('region', { name: 's7 · 2025-01-01 02:00' }), 'skipped', 'first');
    await follow(page, /^Schedules/);
    const outcomes = page.getByRole('toolbar', { name: 'Last runs of wide' }).getByRole('link');
    await outcomes.first().waitFor();
    expect(await outcomes.count()).toBe(20);
  });

  describe('with an hourly, a daily and a weekly schedule', () => {
    const card = (name: string, tab = page) => tab.getByRole('region', { name, exact: true });
    const day = (label: string) => card('Calendar').getByRole('button', { name: label });
    const newestReport = async () => (await cluster.client.schedules.get('report')).ledger.at(-1)?.jobId ?? '';

    beforeAll(async () => {
      expect(await cluster.cli(['submit', '-f', '-'], { stdin: PIPELINE })).toMatchObject({ status: 0 });
      await runOnce('older-failure', sh('false'));
      const { schedules } = cluster.client;
      const period = { from: '2025-02-27', through: '2025-02-28', overlap: 'allowAll' } as const;
      await schedules.backfill('ingest', period);
      await until('the hours', async () => (await schedules.get('ingest')).activeJobIds.length === 0 || undefined);
      for (const scheduleId of ['roll-up', 'report']) await schedules.backfill(scheduleId, period);
    });

    it('three clicks lead from a stuck report in the list of jobs to the error of the bad hour', async () => {
      await page.goto(`${base}/jobs?schedule=report`);
      await follow(page.getByRole('table', { name: 'Jobs' }), /^report · 2025-02-28/);
      await see(
        card('Runs that it needs'),
        'roll-up for 2025-02-27 to 2025-02-28',
        /wait is for ingest of 2025-02-27 13:00/,
      );
      await follow(card('Runs that it needs'), '2025-02-27');
      await see(card('Runs that it needs'), 'It is held up by 2025-02-27 13:00');
      await follow(card('Runs that it needs'), '2025-02-27 13:00');
      await see(page.getByRole('log'), 'the export is corrupt');
    });

    it('the calendar shows the bad hour, and offers no backfill to a reader', async () => {
      const { token } = await cluster.client.access.createToken({ role: 'reader' });
      const reader = await Visitor.of(browser);
      const tab = await reader.open(`${base}/schedules/ingest?month=2025-02&day=2025-02-27`, token);
      await see(card('Calendar', tab), '47 succeeded', '1 day to repair');
      await card('2025-02-27', tab).getByRole('link', { name: '13:00 failed' }).waitFor();
      expect(await tab.getByRole('main').textContent()).not.toMatch(/Backfill|\b0 failed/);
      expect(await tab.getByRole('checkbox').count()).toBe(0);
      await reader.context.close();
    });

    it('days are selected with the keyboard, and only their missing times are backfilled', async () => {
      await cluster.client.schedules.set('ingest', { cron: '0 * * * *', job: sh('true') }, { paused: true });
      await page.goto(`${base}/schedules/ingest?month=2025-02&day=2025-02-28`);
      await day('28 Feb 2025: 24 succeeded').focus();
      expect(await pageFlaws(page)).toEqual([]);
      await page.keyboard.press('Shift+ArrowLeft');
      await see(card('2025-02-27 to 2025-02-28'), '1 failed, 47 succeeded');
      await press(page, 'Backfill these days');
      await see(page.getByRole('dialog'), '48 runs would start');
      await page.getByLabel('Only missing').check();
      await see(page.getByRole('list', { name: 'Plan' }), '2025-02-27 13:00');
      await confirm(page, 'Start 1 run');
      await day('27 Feb 2025: 24 succeeded').waitFor();
      expect(await cluster.client.wait(await newestReport())).toMatchObject({ state: 'succeeded' });
    });

    it('the overview shows an older failure in place of the hour that was repaired', async () => {
      await page.goto(base);
      const failure = card('Needs attention').getByRole('link', { name: /^Newest failure/ });
      expect(await failure.textContent()).toContain('older-failure');
    });

    it('an hour that runs again outdates the report, whose repair starts with the day between them', async () => {
      const outdatedId = await newestReport();
      await page.goto(`${base}/schedules/ingest?month=2025-02&day=2025-02-28`);
      await page.getByLabel('Select 2025-02-28 05:00:00').check();
      await see(page, 'It is awaited by 2 other schedules');
      expect(await page.getByRole('button', { name: 'Delete' }).count()).toBe(0);
      await press(page, 'Backfill 1 time');
      await see(page.getByRole('dialog'), 'to repair that, tick “Downstream”');
      await confirm(page, 'Start 1 run');

      await page.goto(base);
      await see(card('Needs attention'), 'Schedule roll-up has 1 run to repair');
      await follow(card('Needs attention'), 'report');
      await card('Runs')
        .getByRole('link', { name: /outdated: .*roll-up/ })
        .waitFor();
      await follow(page, 'Graph');
      await page.getByTitle(/^roll-up: .*waits for ingest/).waitFor();
      expect(await pageFlaws(page)).toEqual([]);

      await follow(page, /^Jobs/);
      await press(page, 'outdated');
      const jobs = page.getByRole('table', { name: 'Jobs' });
      await jobs
        .getByRole('link', { name: /^ingest ·/ })
        .first()
        .waitFor({ state: 'detached' });
      await see(jobs, /outdated: .*ingest/);
      expect(await jobs.locator('tbody tr').count()).toBe(2);
      await follow(jobs, /^report ·/);
      await press(page, 'Repair');
      await see(page.getByRole('dialog'), 'The repair starts with roll-up of 2025-02-28');
      await confirm(page, 'Start 2 runs');
      expect(await newestReport()).not.toBe(outdatedId);
      expect(await cluster.client.wait(await newestReport())).toMatchObject({ state: 'succeeded' });
      await see(page, 'A later run has replaced this one');
    });

    it('a step that is held back leads to the hour that has failed since its wait', async () => {
      const { schedules } = cluster.client;
      const { jobId = '' } = await schedules.trigger('export', { date: '2025-02-27', params: { region: 'eu' } });
      await page.goto(`${base}/jobs/${jobId}`);
      await see(page, 'This run doesn’t count for its day', 'used the run of ingest');
      await schedules.set('ingest', { cron: '0 * * * *', job: sh('echo no disk; false') }, { paused: true });
      await schedules.backfill('ingest', { from: '2025-02-27T05:00', through: '2025-02-27T05:00' });
      expect(await cluster.cli(['job', 'signal', `${jobId}.approve`])).toMatchObject({ status: 0 });
      await see(card('Why it waits'), 'it is held back');
      await follow(card('Why it waits'), 'Open the run that it waits for');
      await see(page.getByRole('log'), 'no disk');
    });
  });

  it('a token sees no run that had a step in another queue', async () => {
    const steps = [{ name: 'payroll', job: { ...sh('true'), queue: 'blue' } }];
    await runOnce('moved', { queue: 'red', workflow: { steps } });
    const { token } = await cluster.client.access.createToken({ role: 'reader', queues: ['red'] });
    const recent = () => request('/v1/schedules:recentRuns', token, { scheduleIds: ['moved', 'unknown'] });
    expect((await request('/v1/schedules/moved/runs', token)).status).toBe(403);
    expect((await recent()).body).toEqual({ schedules: [] });

    const jobId = await runOnce('moved', { ...sh('true'), queue: 'red' });
    expect((await request('/v1/schedules/moved/runs', token)).body).toMatchObject({ runs: [{ jobId }], steps: [] });
    expect((await recent()).body).toMatchObject({ schedules: [{ runs: [{ jobId }] }] });
  });

  it.each([
    ['/v1/schedules/unknown/runs', 404, undefined],
    ['/v1/schedules/any/runs?pageSize=101', 400, undefined],
    ['/v1/schedules/any/runs?pageToken=x', 400, undefined],
    ['/v1/schedules:recentRuns', 400, { scheduleIds: Array.from({ length: 101 }, (_, index) => `s${index}`) }],
  ])('%s answers a bad request with %i', async (path, status, body) => {
    expect((await request(path, cluster.token, body)).status).toBe(status);
  });
});
