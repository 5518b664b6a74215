import { SynodWorker, type JobSpec } from '@synod/client';
import type { Browser, Page } from 'playwright-core';
import { confirm, fill, follow, launchChromium, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { layoutFlaws, pageFlaws } from '../harness/page-flaws.js';
import { tokenCluster } from '../harness/token-cluster.js';
import type { LocalCluster } from '../index.js';

const MARKUP = '<img src=x onerror=alert(1)><b>bold</b>';

const FILE = `
workdays:
  office: {weekdays: [mon, tue], except: [2026-12-25]}
queues:
  night: {maxRunning: 2, rate: 10/1s, paused: true}
limits:
  shared: {queues: [night, day], maxRunningPerKey: 2, paused: true}
notifications:
  ops: {to: ['mailto:ops@example.org'], queue: night}
schedules:
  leap: {cron: 0 0 29 2 *, timeZone: Europe/Berlin, workdays: office, paused: true, job: {exec: [report], retries: 2}}
  hourly: {every: 1h, paused: true, job: {handler: sweep, payload: {all: true}, array: 3}}
  hook: {webhook: {verify: token}, job: {exec: [deploy], env: {KEY: hidden}, secretEnv: [KEY]}}
idempotencyKey: pasted
name: '${MARKUP}'
params:
  who: {pattern: '[a-z]+'}
jobs:
  prepare: {exec: ['true']}
  greet: {needs: [prepare], script: echo "hello $SYNOD_PARAM_WHO"}
`;

function release(name: string): JobSpec {
  const steps = [{ name: 'approve', job: { wait: { prompt: `Deploy ${MARKUP}?`, timeoutMs: 86_400_000 } } }];
  return { labels: { name }, workflow: { steps } };
}

describeWithChromium('starting work in the console (1 coordinator, tokens)', () => {
  let cluster: LocalCluster;
  let worker: SynodWorker | undefined;
  let browser: Browser;
  let visitor: Visitor;
  let page: Page;
  let base: string;

  beforeAll(async () => {
    cluster = await tokenCluster(1, 1);
    await cluster.startAll();
    await cluster.client.schedules.set('report', {
      params: [
        { name: 'region', enum: ['eu', 'us'], default: 'eu', description: MARKUP },
        { name: 'dryRun', type: 'boolean', default: 'true' },
        { name: 'rows', type: 'integer', default: '10' },
        { name: 'ticket', pattern: 'T-\\d+' },
      ],
      job: {
        exec: {
          command: '',
          script: 'echo "ran $SYNOD_PARAM_REGION $SYNOD_PARAM_TICKET $SYNOD_PARAM_ROWS $SYNOD_DATE"',
        },
      },
    });
    base = cluster.httpOf('c1');
    browser = await launchChromium();
    visitor = await Visitor.of(browser);
    page = await visitor.open(base, cluster.token);
  });
  afterEach(() => expect(visitor.faults.splice(0)).toEqual([]));
  afterAll(async () => {
    await browser?.close();
    await worker?.stop({ graceMs: 0 });
    await cluster.stop();
  });

  const region = (name: string) => page.getByRole('region', { name, exact: true });

  it('a schedule runs with another parameter, and the run is resubmitted with a third for the same day', async () => {
    await follow(page, 'Schedules', 'report');
    await press(page, 'Run now');
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('region').selectOption('us');
    await dialog.getByText('More options').click();
    await fill(dialog, { ticket: 'none', 'For the day': '2026-12-20' });
    await press(dialog, 'Run it');
    await see(dialog.getByRole('alert'), /^ticket must match/);
    expect(await pageFlaws(page)).toEqual([]);
    await fill(dialog, { ticket: 'T-7' });
    await confirm(page, 'Run it');
    await see(page, 'ran us T-7 10 2026-12-20', /^succeeded$/);
    await see(page.getByRole('heading', { level: 1 }), /^report · 2026-12-20/);

    await press(page, 'Resubmit');
    await fill(dialog, { rows: '25' });
    await confirm(page, 'Submit with changes');
    await see(page, 'ran us T-7 25 2026-12-20');
    const nominalTimes: unknown[] = [];
    for await (const { nominalMs } of cluster.client.list({ schedule: 'report', date: '2026-12-20' })) {
      nominalTimes.push(nominalMs);
    }
    expect(nominalTimes).toEqual([expect.any(Number), nominalTimes[0]]);
  });

  it('a day that is backfilled with another parameter shows that run, and says that it does not count', async () => {
    const params = [{ name: 'region', default: 'eu' }];
    await cluster.client.schedules.set('sales', { cron: '0 3 1 1 *', params, job: { exec: { command: 'true' } } });
    await page.goto(`${base}/schedules/sales?day=2025-01-01`);
    await press(page, 'Backfill this day');
    await fill(page, { region: 'us' });
    await see(page.getByRole('dialog'), "these runs don't count for their days");
    await confirm(page, 'Start 1 run');
    await see(region('Calendar'), /1 run with other parameters \(1 \w+\)\. Such runs don’t count for their day/);
    await see(page.getByRole('list', { name: 'Runs that don’t count' }), '03:00 · region=us');
    await cluster.client.schedules.delete('sales');
  });

  it('a pasted file shows its mistakes by line, and then means the same as to the command line', async () => {
    await follow(page, 'Jobs', 'Submit a job file');
    await press(page, 'Insert an example', 'Check');
    await see(region('Ready to submit'), '2 steps');
    await fill(page, { 'Job file': '- exec: [a]\n- {exec: [b], queu: x}\n- {exec: [c], files: [package.json]}' });
    await press(page, 'Check', 'Line 2');
    await see(region('2 problems'), 'queu', 'names local files');
    expect(await page.evaluate('String(getSelection())')).toBe('- {exec: [b], queu: x}');
    expect(await pageFlaws(page)).toEqual([]);

    await fill(page, { 'Job file': FILE });
    await press(page, 'Check');
    await fill(page, { who: 'NOBODY' });
    await press(page, 'Submit');
    await see(page.getByRole('alert'), /^who must match/);
    await expect(cluster.client.schedules.get('leap')).rejects.toMatchObject({ code: 'notFound' });
    expect(await pageFlaws(page)).toEqual([]);
    await fill(page, { who: 'ann' });
    await press(page, 'Submit');
    await see(region('Submitted'), 'shown only this once');
    expect(await pageFlaws(page)).toEqual([]);
    expect(await cluster.client.queues.get('night')).toMatchObject({ paused: true });
    expect(await cluster.client.limits.get('shared')).toMatchObject({
      paused: true,
      settings: { maxRunningPerKey: 2 },
    });
    await region('Submitted').getByRole('link', { name: 'shared' }).waitFor();
    await follow(region('Submitted'), MARKUP);
    await see(page, 'hello ann');

    // The idempotency key returns the same job only for the same definition.
    const { stdout, stderr } = await cluster.cli(['submit', '-f', '-', '--param', 'who=ann'], { stdin: FILE });
    expect(stderr.match(/is unchanged/g)).toHaveLength(5);
    expect(page.url()).toBe(`${base}/jobs/${stdout.trim()}`);

    await press(page, 'Resubmit');
    await fill(page.getByRole('dialog'), { who: 'bob' });
    await confirm(page, 'Submit with changes');
    await see(page, 'hello bob');
  });

  it('a pasted file whose jobs would be refused has no Submit button', async () => {
    await cluster.client.queues.set('capped', { maxUnfinished: 1 });
    await page.goto(`${base}/submit`);
    await fill(page, { 'Job file': '- {exec: [a], queue: capped}\n- {exec: [b], queue: capped}' });
    await press(page, 'Check');
    const preview = region('This file can’t be submitted');
    await see(preview, 'would be refused');
    expect(await preview.getByRole('button').count()).toBe(0);
  });

  it('one step is approved in the list, and another is rejected on the page of its workflow', async () => {
    const first = await cluster.client.submit(release('release-1'));
    const second = await cluster.client.submit(release('release-2'));
    await follow(page, 'Overview', '2 steps to approve or reject');
    await see(page, 'release-1', 'release-2');
    expect(await layoutFlaws(page)).toEqual([]);
    await press(page.getByRole('group', { name: 'approve of release-1' }), 'Approve');
    await page.getByText('Pass data to later steps').click();
    await fill(page, { Comment: 'looks good', Data: '{"replicas":3}' });
    expect(await pageFlaws(page)).toEqual([]);
    await confirm(page, 'Approve');
    expect(await cluster.client.wait(first.jobId)).toMatchObject({ state: 'succeeded' });
    const { signal } = await cluster.client.get(`${first.jobId}.approve`);
    expect(signal).toMatchObject({ reason: 'looks good', data: '{"replicas":3}' });

    await follow(page, 'release-2');
    await see(page, 'waits for approval');
    expect(await pageFlaws(page)).toEqual([]);
    await press(page, 'Reject');
    await confirm(page, 'Reject');
    expect(await cluster.client.wait(second.jobId)).toMatchObject({ state: 'failed' });
  });

  it('a handler’s page shows its payload, snooze, progress and result, and it runs again with another payload', async () => {
    let advance = (): void => undefined;
    const advanced = () => new Promise<void>((resolve) => (advance = resolve));
    worker = new SynodWorker({
      addresses: cluster.addresses,
      token: cluster.token,
      handlers: {
        resize: async (context) => {
          if (context.attempt === 1) return context.snooze(1);
          for (const fraction of [0.05, 0.6]) {
            context.progress(fraction, MARKUP);
            await advanced();
          }
          return { resized: MARKUP };
        },
      },
    });
    await worker.start();
    const payload = Buffer.from(JSON.stringify({ title: MARKUP }));
    const { jobId } = await cluster.client.submit({ handler: { handler: 'resize', payload }, uniqueKey: 'photo-1' });
    await page.goto(`${base}/jobs/${jobId}`);
    await see(region('Payload'), `"title": "${MARKUP}"`);
    await see(page, 'It asked to run again', 'photo-1');
    await page.locator('[role=progressbar][aria-valuenow="5"]').waitFor();
    expect(await layoutFlaws(page)).toEqual([]);
    advance();
    await page.locator('[role=progressbar][aria-valuenow="60"]').waitFor();
    advance();
    await see(region('Result'), `"resized": "${MARKUP}"`);

    await press(page, 'Resubmit');
    await fill(page.getByRole('dialog'), { Payload: '{"title":"Zürich"}' });
    expect(await pageFlaws(page)).toEqual([]);
    await confirm(page, 'Submit with changes');
    await see(region('Payload'), '"title": "Zürich"');
  });

  it('a failed command shows how far it got, and its secret input can be neither read nor changed', async () => {
    const exec = {
      command: '',
      script: 'echo "[progress 40%] 4 of 10"; exit 1',
      stdin: Buffer.from('hidden'),
      secretStdin: true,
    };
    const { jobId } = await cluster.client.submit({ exec });
    await page.goto(`${base}/jobs/${jobId}`);
    await see(page, 'Stopped at 40 %', 'marked as secret');
    await press(page, 'Resubmit');
    await see(page, 'Only an exact copy');
    expect(await page.getByRole('dialog').getByRole('textbox').count()).toBe(0);
  });

  it.each([
    ['reader', [], []],
    ['runner', [], ['Run now']],
    ['submitter', ['default'], ['Run now', 'Submit a job file', 'Approve', 'Reject', 'Resubmit']],
  ] as const)('a %s has only the buttons that it may press', async (role, queues, expected) => {
    await cluster.client.submit(release(`for-${role}`));
    const { token } = await cluster.client.access.createToken({ role, name: `a-${role}`, queues });
    const other = await Visitor.of(browser);
    const tab = await other.open(`${base}/schedules/report`, token);
    const controls = tab
      .locator('button, a')
      .filter({ hasText: /^(Run now|Submit a job file|Approve|Reject|Resubmit)$/ });
    const found = new Set<string>();
    const collectAfter = async (text: string) => {
      await see(tab, `a-${role}`, text);
      for (const name of await controls.allTextContents()) found.add(name);
    };
    await collectAfter('Job file');
    await follow(tab, 'Jobs');
    await collectAfter(`for-${role}`);
    await follow(tab, /^Approvals/);
    await collectAfter('has waited for');
    await follow(tab, `for-${role}`);
    await collectAfter('waits for approval');
    expect([...found]).toEqual(expected);
    await other.context.close();
  });

  it("a schedule's page lists the deliveries that its webhook has refused", async () => {
    const key = 'a-key-that-the-user-chose';
    const spec = { job: { exec: { command: 'true' } }, webhook: { verify: 'token', key } } as const;
    await cluster.client.schedules.set('refusing', spec, { paused: true });
    for (const token of [key, 'a-wrong-key']) {
      const headers = { 'x-gitlab-token': token, 'x-gitlab-event': 'Push Hook', 'idempotency-key': MARKUP };
      await fetch(`${base}/v1/hooks/refusing`, { method: 'POST', headers, body: '{}' });
    }
    await page.goto(`${base}/schedules/refusing`);
    await see(region('Refused deliveries'), '200 SCHEDULE_PAUSED', MARKUP, '1 unverified request got');
  });
});
