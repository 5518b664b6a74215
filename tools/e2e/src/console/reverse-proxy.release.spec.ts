import { text } from 'node:stream/consumers';
import type { Browser, Page } from 'playwright-core';
import { Authority } from '../harness/authority.js';
import { confirm, fill, follow, launchChromium, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { findNginx, Nginx, nginxExample, PROXY_ADDRESS, PROXY_LOGIN, PUBLIC_HOST } from '../harness/nginx.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { freePorts, LocalCluster, until } from '../index.js';

const BASIC = { authorization: `Basic ${Buffer.from(PROXY_LOGIN).toString('base64')}` };
const JOB = { exec: { command: 'echo', args: ['hello', 'proxy'] } };
const WEBHOOK_KEY = 'a-key-that-the-user-chose';
const REWRITE_HOST = { 'Host $host': 'Host 127.0.0.1' };
const CHROMIUM_FLAGS = [`--host-resolver-rules=MAP ${PUBLIC_HOST} ${PROXY_ADDRESS}`, '--ignore-certificate-errors'];

const SET_UPS = [
  { name: "the manual's example", base: '/synod', changes: {} },
  {
    name: 'Host rewritten and the path removed',
    base: '/synod',
    changes: { ...REWRITE_HOST, 'proxy_pass http://synod;': 'proxy_pass http://synod/;' },
  },
  {
    name: 'at the root, Host with its port',
    base: '',
    changes: { 'location /synod': 'location ', $host: '$http_host' },
  },
];

const found = findNginx();
const program = 'path' in found ? found.path : '';
const describeWithNginx = program === '' ? describe.skip : describe;

/** Gives the proxy's password only once, as a person would. If the browser forgets it, later requests fail. */
async function givePassword(visitor: Visitor, publicUrl: string): Promise<void> {
  const page = await visitor.context.newPage();
  await page.goto(`${publicUrl.replace('//', `//${PROXY_LOGIN}@`)}/healthz`);
}

describeWithNginx.each(SET_UPS)('behind nginx: $name (1 coordinator, tokens)', ({ base, changes }) => {
  let cluster: LocalCluster;
  let nginx: Nginx;
  let origin: string;

  beforeAll(async () => {
    const [port = 0] = await freePorts(1);
    origin = `https://${PUBLIC_HOST}:${port}`;
    cluster = await tokenCluster(1, 1, ['--console-url', origin + base]);
    await cluster.startAll();
    nginx = await Nginx.start(program, { port, upstreams: [new URL(cluster.httpOf('c1')).host], changes });
  });
  afterAll(async () => {
    await nginx?.dispose();
    await cluster.stop();
  });

  const signedIn = () => ({ ...BASIC, 'synod-token': cluster.token });

  async function call(method: string, path: string, headers: Record<string, string>, body?: object) {
    const type = body === undefined ? {} : { 'content-type': 'application/json' };
    const response = await nginx.request(method, path, { ...type, ...headers }, JSON.stringify(body));
    return { status: response.statusCode, headers: response.headers, text: await text(response) };
  }

  it('a change from the public origin is accepted, and its Location can be followed', async () => {
    const { status, headers } = await call('POST', `${base}/v1/jobs`, { ...signedIn(), origin }, JOB);
    expect(status).toBe(201);
    expect(headers.location).toMatch(new RegExp(`^${base}/v1/jobs/j`));
    expect(await call('GET', headers.location ?? '', signedIn())).toMatchObject({ status: 200 });
  });

  it("the cookie works beside the proxy's password, and neither works alone", async () => {
    const { headers } = await call('POST', `${base}/v1/session`, { ...signedIn(), origin });
    const [cookie = '', ...rules] = headers['set-cookie']?.[0]?.split('; ') ?? [];
    expect(rules).toEqual(expect.arrayContaining([`Path=${base}/v1`, 'Secure', 'HttpOnly']));
    expect(await call('GET', `${base}/v1/jobs`, { ...BASIC, cookie })).toMatchObject({ status: 200 });
    expect(await call('GET', `${base}/v1/jobs`, BASIC)).toMatchObject({ status: 401 });
    expect(await call('GET', `${base}/v1/jobs`, { cookie })).toMatchObject({ status: 401 });
  });

  it('pages of other origins can neither change nor read', async () => {
    for (const other of ['https://other.test', `https://${PUBLIC_HOST}`, `http://${PUBLIC_HOST}`, 'null']) {
      const headers = { ...signedIn(), origin: other, 'x-forwarded-host': 'other.test' };
      const refused = await call('POST', `${base}/v1/jobs`, headers, JOB);
      expect(refused).toMatchObject({ status: 403, text: expect.stringContaining('ORIGIN_REFUSED') as string });
      expect((await call('GET', `${base}/v1/jobs`, headers)).headers).not.toHaveProperty('access-control-allow-origin');
    }
  });

  it('a foreign name that resolves to the proxy can change nothing, nor read if Host is passed on', async () => {
    const headers = { ...signedIn(), host: 'other.test', origin: 'https://other.test' };
    expect(await call('POST', `${base}/v1/jobs`, headers, JOB)).toMatchObject({ status: 403 });
    const read = await call('GET', `${base}/v1/jobs`, headers);
    expect(read.status).toBe('Host $host' in changes ? 200 : 403);
  });

  it('an event arrives while its stream is open', async () => {
    const stream = await nginx.request('GET', `${base}/v1/events`, { ...signedIn(), accept: 'text/event-stream' });
    let received = '';
    stream.on('data', (data: Buffer) => (received += data.toString()));
    await until('the start of the stream', () => received.includes('id:') || undefined);
    const { jobId } = await cluster.client.submit(JOB);
    await until("the job's event", () => received.includes(jobId) || undefined);
    expect(stream.complete).toBe(false);
    stream.destroy();
  });

  it('a webhook needs its key and no password, and its location leads to no other route', async () => {
    await cluster.client.schedules.set('team/deploy', { job: JOB, webhook: { verify: 'token', key: WEBHOOK_KEY } });
    const deliver = (key: string) =>
      call('POST', `${base}/v1/hooks/team/deploy`, { authorization: `Bearer ${key}` }, {});
    expect(await deliver(WEBHOOK_KEY)).toMatchObject({ status: 202 });
    expect(await deliver('wrong')).toMatchObject({ status: 401 });
    const dotted = await call('GET', `${base}/v1/schedules/..%2Fhooks%2Fx`, { 'synod-token': cluster.token });
    expect(dotted).toMatchObject({ status: 404, text: expect.stringContaining('PATH_UNKNOWN') as string });
  });

  describeWithChromium('in Chromium', () => {
    let browser: Browser;
    let visitor: Visitor;
    let page: Page;
    const requested: string[] = [];

    beforeAll(async () => {
      browser = await launchChromium(CHROMIUM_FLAGS);
      visitor = await Visitor.of(browser);
      await givePassword(visitor, origin + base);
      visitor.context.on('request', (request) => requested.push(request.url()));
      page = await visitor.open(`${origin}${base}/`, cluster.token);
    });
    afterEach(() => {
      expect(visitor.faults).toEqual([]);
      expect(requested.filter((url) => !url.startsWith(`${origin}${base}/`) && !url.startsWith('data:'))).toEqual([]);
    });
    afterAll(() => browser?.close());

    async function expectLinksBelowBase(): Promise<void> {
      const links = await page.evaluate<string[]>('[...document.links].map((link) => link.href)');
      expect(links.filter((url) => !url.startsWith(`${origin}${base}/`))).toEqual([]);
    }

    it('the console shows a job, changes it, and keeps its place on a reload', async () => {
      const { jobId } = await cluster.client.submit({
        exec: { command: 'sh', args: ['-c', 'echo $((6 * 7))nd; sleep 600'] },
      });
      await follow(page, 'Jobs', /sleep 600/);
      await see(page, '42nd');
      await expectLinksBelowBase();
      await page.reload();
      expect(page.url()).toBe(`${origin}${base}/jobs/${jobId}`);
      await press(page, 'Cancel');
      await confirm(page, 'Cancel the job');
      await until('the cancellation', async () => (await cluster.client.get(jobId)).state === 'cancelled' || undefined);
    });

    it('the links of every section stay below the public URL', async () => {
      for (const section of ['Overview', 'Jobs', 'Schedules', 'Queues', 'Workers', 'Cluster', 'Placement']) {
        await follow(page, section);
        await page.getByRole('heading', { level: 1, name: section }).waitFor();
        await expectLinksBelowBase();
      }
    });

    it('the API reference loads, and its requests are answered', async () => {
      await page.goto(`${origin}${base}/docs#/operations/health`);
      await press(page, 'Try it out');
      const answer = page.waitForResponse(`${origin}${base}/healthz`);
      await press(page, 'Execute');
      expect((await answer).status()).toBe(200);
    });

    it("signing out and in again keeps the proxy's password, also after a wrong token", async () => {
      await page.goto(`${origin}${base}/`);
      await press(page, 'Sign out');
      await see(page, 'An admin makes one');
      expect(await visitor.context.cookies()).toEqual([]);
      await fill(page, { Token: 'wrong' });
      await press(page, 'Sign in');
      await page.getByRole('alert').waitFor();
      await fill(page, { Token: cluster.token });
      await press(page, 'Sign in');
      await see(page, 'Live from');
    });

    it("the console still works at the coordinator's own address", async () => {
      const direct = await Visitor.of(browser);
      const tab = await direct.open(`${cluster.httpOf('c1')}/workers`, cluster.token);
      await see(tab, 'w1');
      await direct.context.close();
    });
  });
});

describeWithNginx('behind nginx: 3 coordinators with TLS and tokens', () => {
  let authority: Authority;
  let cluster: LocalCluster;
  let nginx: Nginx;
  let publicUrl: string;

  beforeAll(async () => {
    const [port = 0] = await freePorts(1);
    publicUrl = `https://${PUBLIC_HOST}:${port}/synod`;
    authority = await Authority.create(['synod.internal']);
    for (const id of ['c1', 'c2', 'c3']) await authority.issue('coordinator', id);
    const security = await authority.issue('client', 'ann');
    cluster = await LocalCluster.start({
      coordinators: 3,
      agents: 0,
      security,
      needsTokens: true,
      coordinatorArgs: ['--console-url', publicUrl],
      argsOf: (id) => authority.flagsOf(id),
    });
    const hostOf = (id: string) => new URL(cluster.httpOf(id)).host;
    nginx = await Nginx.start(program, {
      port,
      // All requests go to c1 while it lives.
      upstreams: [hostOf('c1'), `${hostOf('c2')} backup`, `${hostOf('c3')} backup`],
      changes: {
        'http://synod': 'https://synod',
        'proxy_http_version 1.1;': `proxy_http_version 1.1;\n${nginxExample('tls.conf')}`,
        '/etc/synod/ca.pem': security.tlsCaFile,
      },
    });
  });
  afterAll(async () => {
    await nginx?.dispose();
    await cluster?.stop();
    authority.remove();
  });

  it("nginx accepts a coordinator's certificate", async () => {
    const response = await nginx.request('GET', '/synod/v1/jobs', { ...BASIC, 'synod-token': cluster.token });
    expect(response.resume().statusCode).toBe(200);
  });

  describeWithChromium('in Chromium', () => {
    let browser: Browser;

    afterAll(() => browser?.close());

    it('the console stays live and signed in when its coordinator dies, and never goes around the proxy', async () => {
      browser = await launchChromium(CHROMIUM_FLAGS);
      const visitor = await Visitor.of(browser);
      await givePassword(visitor, publicUrl);
      const requested: string[] = [];
      visitor.context.on('request', (request) => requested.push(request.url()));
      const page = await visitor.open(`${publicUrl}/jobs`, cluster.token);
      await cluster.process('c1').end('SIGKILL');
      const { jobId } = await cluster.client.submit(JOB);
      await follow(page, /echo hello proxy/);
      await press(page, 'Cancel');
      await confirm(page, 'Cancel the job');
      expect(await cluster.client.get(jobId)).toMatchObject({ state: 'cancelled' });
      await see(page, 'Live from');
      expect(requested.filter((url) => !url.startsWith(`${publicUrl}/`))).toEqual([]);
      expect(visitor.faults).toEqual([]);
    });
  });
});
