import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, type Job, type JobFilter } from '@synod/client';
import type { Browser, Page } from 'playwright-core';
import { launchChromium, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { pageFlaws } from '../harness/page-flaws.js';
import { freeBasePort } from '../harness/ports.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { AppProcess, ROOT, until } from '../index.js';

/** Counts each URL once, because the number of live refreshes depends on the machine's speed. */
const TRANSFERRED_BYTES = `performance.getEntries()
  .filter((entry, index, all) => all.findIndex(({ name }) => name === entry.name) === index)
  .reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)`;
const HEADER_LINKS = `[...document.querySelectorAll('header a[href^="/"]')].map((link) => link.pathname)`;

describe('synod dev --demo (from the package, 1 coordinator, tokens)', () => {
  let directory: string;
  let basePort: number;
  let dev: AppProcess;
  let token: string;
  let client: SynodClient;

  beforeAll(async () => {
    directory = createWorkDirectory('synod-demo-');
    const { version } = JSON.parse(readFileSync(join(ROOT, 'apps/cli/package.json'), 'utf8')) as { version: string };
    const archive = join(ROOT, `dist/packages/synod-cli-${version}.tgz`);
    execFileSync('tar', ['-xzf', archive, '-C', directory, '--strip-components=1']);
    basePort = await freeBasePort();
    await startDemo();
    const clusterFile = join(directory, 'apps/cli/.synod-demo/cluster.json');
    token = (JSON.parse(readFileSync(clusterFile, 'utf8')) as { adminToken: string }).adminToken;
    client = new SynodClient({ addresses: [`127.0.0.1:${basePort + 1}`], token });
  });
  afterAll(async () => {
    client?.close();
    await dev?.end('SIGTERM');
  });

  async function startDemo(): Promise<void> {
    const cluster = ['--coordinators', '1', '--agents', '1', '--access', 'tokens', '--base-port', String(basePort)];
    const log = join(directory, 'dev.log');
    dev = new AppProcess('cli', 'dev', ['dev', '--demo', ...cluster], log, [], join(directory, 'apps'));
    await dev.line('ready');
  }

  function firstJob(filter: JobFilter): Promise<Job> {
    return until(`a job that matches ${JSON.stringify(filter)}`, async () => {
      const first = await client.list(filter).next();
      return first.done ? undefined : first.value;
    });
  }

  async function backfilledNights(): Promise<string[]> {
    const { ledger } = await client.schedules.get('nightly-sales');
    return ledger.flatMap(({ origin, jobId }) => (origin === 'backfill' && jobId ? [jobId] : []));
  }

  describeWithChromium('in Chromium', () => {
    let browser: Browser;
    let visitor: Visitor;
    let page: Page;
    let base: string;

    beforeAll(async () => {
      base = `http://127.0.0.1:${basePort + 101}`;
      browser = await launchChromium();
      visitor = await Visitor.of(browser);
      page = await visitor.open(base, token);
    });
    afterEach(() => expect(visitor.faults.splice(0)).toEqual([]));
    afterAll(() => browser?.close());

    async function flawsAt(path: string): Promise<string[]> {
      await page.goto(base + path);
      await see(page, 'Live from');
      return pageFlaws(page);
    }

    it('the first page transfers less than 250 KiB with an empty cache', async () => {
      const newcomer = await Visitor.of(browser, { storageState: await visitor.context.storageState() });
      const first = await newcomer.open(base);
      await see(first, 'sync-inventory');
      await first.locator('[aria-busy]').first().waitFor({ state: 'detached' });
      const kibibytes = (await first.evaluate<number>(TRANSFERRED_BYTES)) / 1_024;
      await newcomer.context.close();
      // The lower bound shows that the script was counted.
      expect(kibibytes).toBeGreaterThan(40);
      expect(kibibytes).toBeLessThan(250);
    });

    it('every page that the header links to is accessible in both themes', async () => {
      await firstJob({ states: ['failed'] });
      await firstJob({ awaitingSignal: true });
      const paths = new Set(await page.evaluate<string[]>(HEADER_LINKS));
      expect([...paths]).toEqual(expect.arrayContaining(['/', '/jobs', '/schedules', '/cluster']));
      const flaws: string[] = [];
      for (const path of paths) flaws.push(...(await flawsAt(path)));
      expect(flaws).toEqual([]);
    });

    it.each(['/schedules/nightly-sales', '/queues/emails', '/submit'])(
      '%s is accessible in both themes',
      async (path) => {
        expect(await flawsAt(path)).toEqual([]);
      },
    );

    it.each<[string, JobFilter]>([
      ['a failed workflow', { schedule: 'nightly-sales', states: ['failed'] }],
      ['an approval', { awaitingSignal: true, queue: 'operations' }],
      ['a handler with durable steps', { awaitingSignal: true, queue: 'orders' }],
      ['an array', { schedule: 'resize-photos' }],
      ['a command with progress', { schedule: 'backup-database' }],
      ['a handler with a result', { queue: 'emails', childJobs: true, states: ['succeeded'] }],
    ])('the page of %s is accessible in both themes', async (_, filter) => {
      const { jobId } = await firstJob(filter);
      expect(await flawsAt(`/jobs/${jobId}`)).toEqual([]);
    });
  });

  it('most backfilled nights succeed, and every sixth fails with a stack trace', async () => {
    const nights = await Promise.all((await backfilledNights()).map((jobId) => client.wait(jobId)));
    const failed = nights.filter(({ state }) => state !== 'succeeded');
    // Two weeks can hold one night less if daylight saving time ends in them.
    expect(nights.length).toBeGreaterThanOrEqual(13);
    expect([2, 3]).toContain(failed.length);
    for (const { jobId } of failed) {
      const { lines } = await client.lines(`${jobId}.transform`);
      expect(lines.map(({ text }) => text).join('\n')).toMatch(/has no price\n\s+at toEuros/);
    }
  });

  it('the forecast of a night runs after that night has succeeded', async () => {
    const { date = '', finishedAtMs } = await firstJob({ schedule: 'sales-forecast', states: ['succeeded'] });
    const night = await firstJob({ schedule: 'nightly-sales', date, states: ['succeeded'] });
    expect(finishedAtMs).toBeGreaterThan(night.finishedAtMs ?? Infinity);
  });

  it('an approved order calls its label job and finishes', async () => {
    const { jobId } = await firstJob({ awaitingSignal: true, queue: 'orders' });
    await client.signal(`${jobId}.approve`);
    const { state, journal } = await client.wait(jobId);
    expect(state).toBe('succeeded');
    expect(journal?.entries.map(({ name }) => name)).toEqual(['charge', 'cool-off', 'approve', 'label', 'notify']);
  });

  it("a restart repeats no backfill, keeps edits and approvals, and doesn't run the user's own schedule", async () => {
    const { schedules, queues } = client;
    const nights = await backfilledNights();
    const approval = await firstJob({ awaitingSignal: true, queue: 'operations' });
    await queues.set('media', { weight: 7 });
    await schedules.delete('backup-database');
    await schedules.set('backup-database', { job: { exec: { command: 'true' } } });

    expect((await dev.end('SIGTERM')).code).toBe(0);
    await startDemo();

    expect(await backfilledNights()).toEqual(nights);
    expect((await queues.get('media')).settings).toMatchObject({ weight: 7 });
    expect((await schedules.get('backup-database')).ledger).toEqual([]);
    expect((await client.worker('shop-app')).state).toBe('online');
    await client.signal(approval.jobId);
    await firstJob({ schedule: 'deploy-shop', states: ['succeeded'] });
  });
});
