import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Browser, Page } from 'playwright-core';
import { launchChromium, press, see, Visitor } from '../harness/browser.js';
import { clientArchive } from '../harness/client-package.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { shell } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { freePorts, LocalCluster, ROOT, until, untilPasses } from '../index.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

/** Installs and builds a copy of the example as its README says. Returns the program's file. */
async function build(): Promise<string> {
  const directory = createWorkDirectory('synod-nestjs-');
  cpSync(join(ROOT, 'examples/nestjs'), directory, { recursive: true });
  await shell(directory, `npm install --ignore-scripts --prefer-offline --no-audit '${clientArchive()}'`);
  await shell(directory, 'npm run build');
  return join(directory, 'dist/main.js');
}

describeWithChromium('examples/nestjs, with the client from its package', () => {
  let cluster: LocalCluster;
  let application: WorkerProcess;
  let browser: Browser;
  let visitor: Visitor;
  let origin: string;
  let mails: string[];
  let mailStatus: number | Promise<number>;
  const mailService = createServer((request, response) => {
    void text(request).then(async (subject) => {
      mails.push(subject);
      response.writeHead(await mailStatus).end();
    });
  });

  beforeAll(async () => {
    const program = await build();
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    const [port, mailPort] = await freePorts(2);
    origin = `http://127.0.0.1:${port}`;
    await once(mailService.listen(mailPort, '127.0.0.1'), 'listening');
    application = new WorkerProcess({
      command: `'${process.execPath}' '${program}'`,
      env: { PORT: String(port), MAIL_URL: `http://127.0.0.1:${mailPort}` },
      workerId: 'nestjs',
      addresses: cluster.addresses,
      logFile: join(cluster.directory, 'logs/nestjs.log'),
    });
    browser = await launchChromium();
    visitor = await Visitor.of(browser, { locale: 'en-US' });
    // The test loads nothing from the internet, such as fonts.
    await visitor.context.route(
      (url) => url.origin !== origin,
      (route) => route.abort(),
    );
    await until('the application to listen', () => fetch(origin));
  });

  beforeEach(() => {
    mails = [];
    mailStatus = 200;
  });

  afterEach(() => expect(visitor.faults).toEqual([]));

  afterAll(async () => {
    await browser.close();
    await application.kill();
    mailService.close();
    await cluster.stop();
  });

  async function requestInvoice(orderId: number, query = ''): Promise<void> {
    const response = await fetch(`${origin}/orders/${orderId}/invoice${query}`, { method: 'POST' });
    expect(await response.json()).toEqual({ jobId: `order-${orderId}` });
  }

  function untilInvoice(orderId: number, expected: object): Promise<void> {
    return untilPasses(`the invoice of order ${orderId}`, async () => {
      const response = await fetch(`${origin}/orders/${orderId}/invoice`);
      expect(await response.json()).toMatchObject(expected);
    });
  }

  async function openBoard(status: string): Promise<Page> {
    const page = await visitor.context.newPage();
    await page.goto(`${origin}/queues/queue/invoices?status=${status}`);
    return page;
  }

  it('two requests send one invoice, and bull-board shows its job with its log', async () => {
    await requestInvoice(7);
    await requestInvoice(7);
    await untilInvoice(7, { state: 'completed', result: { subject: 'Your invoice for order 7' } });
    const page = await openBoard('completed');
    await see(page, 'order-7', 'send-invoice');
    await page.getByText('Logs', { exact: true }).click();
    await see(page, 'Sending "Your invoice for order 7"');
    expect(mails).toEqual(['Your invoice for order 7']);
  });

  it('bull-board shows why a job failed three times, and retries it', async () => {
    mailStatus = 503;
    await requestInvoice(8);
    await untilInvoice(8, { state: 'failed', attemptsMade: 3 });
    const page = await openBoard('failed');
    await see(page, 'order-8', 'The mail service answered 503');
    mailStatus = 200;
    await press(page, 'Retry all', 'Confirm');
    await untilInvoice(8, { state: 'completed' });
    expect(mails).toHaveLength(4);
    expect(application.output).toContain('order-8 failed: The mail service answered 503');
  });

  it('bull-board promotes a delayed job', async () => {
    await requestInvoice(9, '?delayMs=3600000');
    await press(await openBoard('delayed'), 'Promote all', 'Confirm');
    await untilInvoice(9, { state: 'completed' });
  });

  it("bull-board's pages have the delayed jobs in the order of Redis, with the latest first", async () => {
    const hoursOfOrders = { 21: 2, 22: 5, 23: 1, 24: 4, 25: 3 };
    for (const [orderId, hours] of Object.entries(hoursOfOrders))
      await requestInvoice(Number(orderId), `?delayMs=${hours * 3_600_000}`);
    const pages: string[][] = [];
    for (const page of [1, 2, 3]) {
      const query = `activeQueue=invoices&status=delayed&jobsPerPage=2&page=${page}`;
      const response = await fetch(`${origin}/queues/api/queues?${query}`);
      const { queues } = (await response.json()) as { queues: { jobs: { id: string }[] }[] };
      pages.push(queues.flatMap(({ jobs }) => jobs.map(({ id }) => id)));
    }
    expect(pages).toEqual([['order-22', 'order-24'], ['order-25', 'order-21'], ['order-23']]);
  });

  it('the application finishes its active job after SIGTERM', async () => {
    let answer: (status: number) => void = () => undefined;
    mailStatus = new Promise((resolve) => (answer = resolve));
    await requestInvoice(10);
    await until('the mail', () => mails[0]);
    for (const page of visitor.context.pages()) await page.close();
    application.signal('SIGTERM');
    await untilPasses('the web server to close', () => expect(fetch(origin)).rejects.toThrow());
    answer(200);
    await application.untilExited();
    const states = new Map<string | undefined, string>();
    for await (const { jobId } of cluster.client.list({ queue: 'invoices' })) {
      const { spec, state } = await cluster.client.get(jobId);
      states.set(spec.uniqueKey, state);
    }
    expect(states.get('id:order-10')).toBe('succeeded');
  });
});
