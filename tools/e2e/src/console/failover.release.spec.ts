import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { Browser, Page } from 'playwright-core';
import { confirm, fill, follow, launchChromium, openLedger, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { until, type LocalCluster } from '../index.js';

const sh = (line: string) => ({ exec: { command: 'sh', args: ['-c', line] }, lostAfterMs: HANG_LIMIT_MS });

describeWithChromium('console in Chromium (3 coordinators, tokens), after the leader that served it was killed', () => {
  let cluster: LocalCluster;
  let browser: Browser;
  let visitor: Visitor;
  /**
   * The browser tab that the tests use. It is loaded once, before the leader is killed, and is never reloaded: the
   * tests navigate only by clicking.
   */
  let page: Page;
  let following: Page;
  let ofAnotherSite: Page;
  let withoutCookie: Page;
  let killed: string;
  const gate = (name: string) => join(cluster.directory, name);
  const region = (name: string) => page.getByRole('region', { name, exact: true });
  const stateOf = async (jobId: string) => (await cluster.client.get(jobId)).state;

  beforeAll(async () => {
    cluster = await tokenCluster(3, 2);
    await cluster.startAll();
    browser = await launchChromium();
    visitor = await Visitor.of(browser);
    const { jobId } = await cluster.client.submit(
      sh(`echo before; printf half; until [ -e ${gate('go')} ]; do sleep 0.2; done; echo way; echo after`),
    );
    await cluster.allHealthy();
    killed = await cluster.leader();
    const base = cluster.httpOf(killed);
    await until('members that know each other’s consoles', async () => {
      const all = cluster.coordinatorIds().map((id) => cluster.httpOf(id));
      const policies = await Promise.all(
        all.map(async (url) => (await fetch(url)).headers.get('content-security-policy')),
      );
      return policies.every((policy) => all.every((url) => policy?.includes(url))) || undefined;
    });
    page = await visitor.open(base, cluster.token);
    following = await visitor.open(`${base}/jobs/${jobId}`);
    ofAnotherSite = await visitor.open(`${base.replace('127.0.0.1', 'console.localhost')}/jobs?queue=x`, cluster.token);
    withoutCookie = await visitor.open(`${base}/jobs?queue=x`);
    // Make the other coordinators answer 401. This imitates coordinators on another domain, to which the browser
    // doesn't send the login cookie.
    await withoutCookie.route(
      (url) => url.origin !== base && url.pathname === '/v1/me',
      (route) => (withoutCookie.url().startsWith(base) ? route.fulfill({ status: 401 }) : route.continue()),
    );
    await see(following.getByRole('log'), 'half');
    for (const tab of [page, following, withoutCookie]) await see(tab, `Live from ${killed}`);
    await cluster.process(killed).end('SIGKILL');
  });
  afterEach(async () => {
    // Close any dialog that a failed test left open, or the later tests would fail too.
    await page.keyboard.press('Escape');
    expect(visitor.faults.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await cluster.stop();
  });

  it('output goes on without a gap or a repetition', async () => {
    writeFileSync(gate('go'), '');
    await see(following.getByRole('log'), 'after');
    expect(await following.locator('samp').allTextContents()).toEqual(['before', 'halfway', 'after']);
    await following.close();
  });

  it('a page whose origin or cookie does not count elsewhere opens the same address at another coordinator', async () => {
    const elsewhere = cluster
      .coordinatorIds()
      .filter((id) => id !== killed)
      .map((id) => `${cluster.httpOf(id)}/jobs?queue=x`);
    for (const tab of [ofAnotherSite, withoutCookie]) {
      await tab.waitForURL(({ href }) => elsewhere.includes(href));
      await see(tab, 'No job matches');
      await tab.close();
    }
  });

  it('overview: reports the dead coordinator, and one click leads to the last lines of a new failure, which is retried and resubmitted', async () => {
    await see(page, `${killed} can't be reached`, new RegExp(`Live from (?!${killed})`));
    expect(page.url()).toBe(`${cluster.httpOf(killed)}/`);
    const { jobId } = await cluster.client.submit(
      sh(`[ -e ${gate('mended')} ] && exec echo fine; echo disk full >&2; exit 3`),
    );
    await follow(page, /Newest failure/);
    await see(page.getByRole('log'), 'disk full');
    await see(region('Attempts'), 'status 3');
    writeFileSync(gate('mended'), '');
    await press(page, 'Retry');
    await see(region('Output of attempt 2'), 'fine');
    await cluster.client.wait(jobId);
    await follow(page, 'Attempt 1');
    await see(page.getByRole('log'), 'disk full');
    await press(page, 'Resubmit', 'Submit a copy');
    await see(region('Output'), 'fine');
    expect(page.url()).not.toContain(jobId);
    await see(page, 'succeeded');
  });

  it('jobs: the filter is kept in the URL, and a bulk action touches only what its preview counted', async () => {
    const submit = async (queue: string) =>
      (await cluster.client.submit({ queue, handler: { handler: 'invoice' } })).jobId;
    const first = await submit('bulk');
    const second = await submit('bulk');
    const other = await submit('other');
    await follow(page, 'Jobs');
    await press(page, 'Filters');
    await fill(page, { Queue: 'bulk' });
    await page.getByRole('button', { name: /^ready/ }).click();
    expect(new URL(page.url()).search).toBe('?queue=bulk&states=ready');
    await page.getByLabel(`Select ${first}`).check();
    await press(page, 'Change selected');
    await fill(page, { 'New priority': '7' });
    await confirm(page, 'Change 1 job');
    expect((await cluster.client.get(first)).spec.priority).toBe(7);
    await press(page, 'Cancel all');
    await see(page, '2 jobs would be cancelled');
    const late = await submit('bulk');
    await confirm(page, 'Cancel 2 jobs');
    expect(await Promise.all([first, second, other, late].map(stateOf))).toEqual([
      'cancelled',
      'cancelled',
      'ready',
      'ready',
    ]);
    await press(page, 'Count');
    await see(page.getByRole('dialog'), /^1 job$/);
    await confirm(page, 'Close');
    await follow(page, 'Clear all');
    await press(page, 'Cancel all');
    await confirm(page, 'Cancel 2 jobs');
  });

  it('schedules: one is created with a preview across daylight saving changes, run, backfilled and paused', async () => {
    await follow(page, 'Schedules');
    await press(page, 'New schedule');
    await fill(page, { Name: 'backup', 'Shell command': 'echo saved', 'Time zone': 'Europe/Berlin' });
    // On the day when the clocks go forward, 02:30 doesn't exist, so the preview must show a run at 03:00 instead.
    await see(page.getByRole('list', { name: 'Clocks go forward' }), '03:00:00');
    await confirm(page, 'Save');
    await press(page, 'Pause', 'Pause it', 'Run now', 'Run it');
    await see(page.getByRole('log'), 'saved');
    await follow(page, 'backup');
    await see(region('State'), 'succeeded');
    expect((await cluster.client.schedules.get('backup')).paused).toBe(true);
    await press(page, 'Backfill');
    await fill(page, { From: '2025-01-01T00:00', Through: '2025-01-03T00:00' });
    await see(page, '2 runs would start');
    await confirm(page, 'Start 2 runs');
    await see(await openLedger(page), '2025-01-01 01:30:00', '2025-01-02 01:30:00');
    await press(page, 'Backfill');
    await fill(page, { From: '2025-01-01T00:00', Through: '2025-01-04T00:00', 'Runs at once': '2' });
    await page.getByLabel('Only missing').check();
    await confirm(page, 'Start 1 run');
    await see(page, '1 fired, 0 skipped');
  });

  it('queues: one is created and paused; its job says why it waits, and is cancelled', async () => {
    await follow(page, 'Queues');
    await press(page, 'New queue');
    await fill(page, { Name: 'mail', 'Jobs at once': '2', Starts: '100' });
    await confirm(page, 'Save');
    await press(page, 'Pause');
    await fill(page, { Reason: 'relay is down' });
    await confirm(page, 'Pause it');
    expect((await cluster.client.queues.get('mail')).settings).toMatchObject({
      maxRunning: 2,
      rate: { tokens: 100, perMs: 60_000 },
    });
    const { jobId } = await cluster.client.submit({ ...sh('echo sent'), queue: 'mail' });
    await follow(page, 'echo sent');
    await see(region('Why it waits'), 'relay is down');
    await press(page, 'Cancel');
    await confirm(page, 'Cancel the job');
    expect(await stateOf(jobId)).toBe('cancelled');
  });

  it('placement: names the owner of a key, and what would move', async () => {
    await follow(page, 'Placement');
    await fill(page, { Key: 'tenant-7', 'Workers that leave': 'w1' });
    await press(page, 'Look up', 'Simulate');
    const { chosen } = await cluster.client.showPlacement({ key: 'tenant-7' });
    await see(page, `tenant-7 would now go to ${chosen}`, 'w1: about', 'w2: about');
    await see(page.getByRole('row', { name: 'w2 stays' }), '→ 100 %');
  });

  it('workers: one is drained, says why it gets no jobs, and is taken back', async () => {
    await follow(page, /^Workers/);
    const row = page.getByRole('row', { name: /^w2/ });
    await press(row, 'Drain');
    await fill(page, { Reason: 'new kernel' });
    await confirm(page, 'Drain it');
    await see(row, 'drained', 'Gets no jobs: new kernel');
    await press(row, 'Return to service');
    await see(row, 'online');
    expect(await row.locator(':focus').textContent()).toBe('Cordon');
  });

  it('cluster: shows the unreachable member, and transfers leadership', async () => {
    await follow(page, /^Cluster/);
    await see(region(killed), 'unreachable');
    const living = cluster.coordinatorIds().filter((id) => id !== killed);
    const leader = await cluster.leader(living);
    const next = living.find((id) => id !== leader) ?? '';
    await press(region(next), 'Make leader');
    // On a busy machine, the leadership transfer may be refused at first. The dialog then stays open, so click again.
    await until('the lead handed over', async () => {
      const [answer] = await Promise.all([
        page.waitForResponse((it) => it.request().method() === 'POST'),
        press(page, 'Hand over'),
      ]);
      return answer.ok() || undefined;
    });
    await region(next).getByText('Replication details').click();
    await see(region(next), /^leader$/, new RegExp(`round \\d+ of ${next}`));
  });

  it('leaves a coordinator that hangs, reports that there is no leader, and finally that no coordinator answers', async () => {
    await Promise.all(cluster.agentIds().map((id) => cluster.process(id).end('SIGTERM')));
    await follow(page, 'Schedules', 'backup');
    await press(page, 'Edit');
    const hanging = (await page.getByText('Live from').innerText()).slice(-2);
    process.kill(cluster.process(hanging).pid, 'SIGSTOP');
    try {
      await see(page.getByRole('dialog'), 'The cluster is unavailable');
      await confirm(page, 'Close');
      await page.getByRole('contentinfo').scrollIntoViewIfNeeded();
      const banner = await page.getByRole('alert').filter({ hasText: 'The cluster is unavailable' }).boundingBox();
      expect(await page.evaluate('scrollY')).toBeGreaterThan(200);
      expect(banner?.y).toBeGreaterThanOrEqual(0);
      await follow(page, 'Overview');
      await see(page.locator('.verdict'), 'is unavailable', /no leader|No coordinator leads/);
    } finally {
      for (const id of cluster.coordinatorIds()) if (id !== killed) await cluster.process(id).end('SIGKILL');
    }
    await see(page, 'No coordinator answers, so what you see may be old');
  });
});
