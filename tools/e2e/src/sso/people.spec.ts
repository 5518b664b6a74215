import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { SynodClient } from '@synod/client';
import type { Browser, Page } from 'playwright-core';
import { confirm, press } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { Authority, freePorts, launchChromium, LocalCluster, see, Visitor } from '../index.js';
import { logInAtProvider, startOidcProvider, type OidcProvider } from './oidc-provider.js';
import { OVER_SSH, Terminal } from './terminal.js';

const CONSOLE_HOST = 'console.example.test';
const CLIENT_SECRET = 'client-secret-9d2b';
const MARKUP = '<img src=x onerror=alert(1)>';
const ACCOUNTS = {
  ann: { email: 'ann@example.com', email_verified: true, groups: ['staff', 'data'] },
  bob: { preferred_username: MARKUP, groups: ['data'] },
  eve: { preferred_username: 'eve', groups: [MARKUP] },
};
const ANN = 'user ann@example.com (company ann)';
const COORDINATORS = ['c1', 'c2', 'c3'];

describeWithChromium('people who sign in through oidc-provider (3 coordinators with TLS and tokens)', () => {
  let authority: Authority;
  let cluster: LocalCluster;
  let browser: Browser;
  let proxies: Server[];
  let provider: OidcProvider;
  let issuer: string;
  let consoleUrl: string;
  /** The proxy in front of the coordinators' `--token-listen`. */
  let address: string;
  let anonymous: SynodClient;
  const visitors: Visitor[] = [];
  const sessionTokens: string[] = [];

  const connection = () => ({ addresses: [address], security: { tlsCaFile: authority.filesOf('').tlsCaFile } });
  const loginFlags = () => ['--address', address, '--tls-ca', connection().security.tlsCaFile];

  /** Passes each connection on to c1 while it runs, and otherwise to c2. So c1 begins every sign-in. */
  function startProxy(port: number, portOf: (id: string) => number): Server {
    return createServer((socket) => {
      const target = portOf(cluster.process('c1').isRunning ? 'c1' : 'c2');
      pipeline(socket, connect(target, '127.0.0.1'), socket, () => undefined);
    }).listen(port, '127.0.0.1');
  }

  async function startProvider(port: number): Promise<void> {
    // A native client may return to any port on loopback.
    const client = {
      application_type: 'native',
      redirect_uris: [`${consoleUrl}/sign-in`, 'http://127.0.0.1:7480/sign-in'],
      grant_types: ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'],
    };
    const clients = [
      { ...client, client_id: 'synod', token_endpoint_auth_method: 'none' },
      { ...client, client_id: 'synod-with-secret', client_secret: CLIENT_SECRET },
    ];
    provider = await startOidcProvider(port, clients, ACCOUNTS);
  }

  async function setProvider(client = 'audience: synod'): Promise<void> {
    const file = join(cluster.directory, 'sso.yaml');
    const rule = '{ claims: { groups: data }, role: submitter, queues: [reports], ttl: 12h }';
    writeFileSync(file, `providers: { company: { for: people, issuer: "${issuer}", ${client}, rules: [${rule}] } }`);
    const outcome = await cluster.cli(['sso', 'set', file, ...loginFlags()]);
    if (outcome.status !== 0) throw new Error(outcome.stderr);
  }

  /** Opens a page in a browser that is signed in nowhere. */
  async function visit(url: string): Promise<Page> {
    const visitor = await Visitor.of(browser);
    visitors.push(visitor);
    const page = await visitor.context.newPage();
    await page.goto(url);
    return page;
  }

  /** Opens a page of the console, and goes on to the provider's form. */
  async function beginInConsole(path = '/'): Promise<Page> {
    const page = await visit(consoleUrl + path);
    await press(page, 'Sign in with company');
    await page.waitForURL(`${issuer}/**`);
    return page;
  }

  /** Waits until the console has a session, and returns its token. */
  async function sessionOf(page: Page): Promise<string> {
    await see(page, 'Live from');
    const cookies = await page.context().cookies(`${consoleUrl}/v1`);
    expect(cookies).toMatchObject([{ httpOnly: true, secure: true, sameSite: 'Strict' }]);
    sessionTokens.push(...cookies.map(({ value }) => value));
    return cookies[0]?.value ?? '';
  }

  async function expectEnded(token: string): Promise<void> {
    const client = new SynodClient({ ...connection(), token });
    await expect(client.access.caller().finally(() => client.close())).rejects.toMatchObject({
      code: 'unauthenticated',
    });
  }

  beforeAll(async () => {
    const [consolePort = 0, grpcPort = 0, providerPort = 0, ...tokenPorts] = await freePorts(3 + COORDINATORS.length);
    const tokenPortOf = (id: string) => tokenPorts[COORDINATORS.indexOf(id)] ?? 0;
    consoleUrl = `https://${CONSOLE_HOST}:${consolePort}/synod`;
    issuer = `http://127.0.0.1:${providerPort}`;
    address = `127.0.0.1:${grpcPort}`;
    authority = await Authority.create([CONSOLE_HOST]);
    await Promise.all(COORDINATORS.map((id) => authority.issue('coordinator', id)));
    proxies = [
      startProxy(consolePort, (id) => Number(new URL(cluster.httpOf(id)).port)),
      startProxy(grpcPort, tokenPortOf),
    ];
    [cluster, browser] = await Promise.all([
      LocalCluster.start({
        coordinators: COORDINATORS.length,
        agents: 0,
        security: await authority.issue('client', 'admin'),
        needsTokens: true,
        coordinatorArgs: ['--console-url', consoleUrl, '--log-level', 'debug'],
        argsOf: (id) => [...authority.flagsOf(id), '--token-listen', `127.0.0.1:${tokenPortOf(id)}`],
      }),
      // No other name resolves, because the provider's pages ask for a font from another site.
      launchChromium([
        '--ignore-certificate-errors',
        `--host-resolver-rules=MAP ${CONSOLE_HOST} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`,
      ]),
      startProvider(providerPort),
    ]);
    anonymous = new SynodClient({ ...connection(), token: '' });
    await setProvider();
  });
  afterEach(async () => {
    const closing = visitors.splice(0);
    await Promise.all(closing.map(({ context }) => context.close()));
    if (!cluster.process('c1').isRunning) {
      await cluster.startMember('c1');
      await cluster.allHealthy();
    }
    expect(closing.flatMap(({ faults }) => faults)).toEqual([]);
  });
  afterAll(async () => {
    anonymous.close();
    provider.stop();
    await Promise.all([browser.close(), cluster.stop()]);
    for (const proxy of proxies) proxy.close();
    authority.remove();
  });

  test('the console returns to its page, though the coordinator that began the sign-in is killed', async () => {
    const page = await beginInConsole('/jobs?queue=reports');
    await cluster.process('c1').end('SIGKILL');
    await logInAtProvider(page, 'ann');
    await sessionOf(page);
    await see(page.getByRole('banner'), 'ann@example.com');
    expect(page.url()).toBe(`${consoleUrl}/jobs?queue=reports`);
    expect(await page.evaluate('[document.cookie, localStorage.length, sessionStorage.length]')).toEqual(['', 0, 0]);
    const devTools = await page.context().newCDPSession(page);
    const { entries } = await devTools.send('Page.getNavigationHistory');
    expect(entries.filter(({ url }) => url.includes('code='))).toEqual([]);
  });

  test('an approval in the console names the person, and signing out ends the session', async () => {
    const steps = [{ name: 'approve', job: { queue: 'reports', wait: { prompt: 'Send it?' } } }];
    const { jobId } = await cluster.client.submit({ queue: 'reports', workflow: { steps } });
    const page = await beginInConsole('/approvals');
    await logInAtProvider(page, 'ann');
    const token = await sessionOf(page);
    await press(page, 'Approve');
    await confirm(page, 'Approve');
    expect(await cluster.client.get(`${jobId}.approve`)).toMatchObject({ signal: { principal: ANN } });

    // The session outlasts a reload, which also removes the toast that covers the button.
    await page.reload();
    await press(page, 'Sign out');
    await see(page, 'Sign in with company');
    await expectEnded(token);
  });

  test('an expired session leads back to the sign-in, and the person can sign in again', async () => {
    const company = { name: 'company', for: 'people', issuer, audience: 'synod' } as const;
    const rule = { claims: { groups: 'data' }, role: 'reader', allQueues: true, ttlMs: 1_000 } as const;
    const page = await beginInConsole('/queues');
    await logInAtProvider(page, 'ann');
    await sessionOf(page);
    // A session of one second might expire before the page has it, so the test puts it into the cookie.
    await cluster.client.sso.set([{ ...company, rules: [rule] }]);
    const { session } = await finish(await callback());
    const cookies = await page.context().cookies(`${consoleUrl}/v1`);
    await page.context().addCookies(cookies.map((cookie) => ({ ...cookie, value: session?.token ?? '' })));
    await page.reload();
    await see(page, 'Sign in with company');

    await setProvider();
    await press(page, 'Sign in with company', 'Continue');
    await see(page.getByRole('banner'), 'ann@example.com');
    expect(page.url()).toBe(`${consoleUrl}/queues`);
  });

  test('a sign-in in a second tab ends the session whose cookie it replaces', async () => {
    const first = await beginInConsole();
    await logInAtProvider(first, 'ann');
    const replaced = await sessionOf(first);
    const second = await first.context().newPage();
    // The tab gets its sign-in page, as if it had been opened before the first tab had a session.
    const cookies = await first.context().cookies(`${consoleUrl}/v1`);
    await first.context().clearCookies({ domain: CONSOLE_HOST });
    await second.goto(consoleUrl);
    await press(second, 'Sign in with company');
    await second.waitForURL(`${issuer}/**`);
    await first.context().addCookies(cookies);
    await press(second, 'Continue');
    expect(await sessionOf(second)).not.toBe(replaced);
    await expectEnded(replaced);
  });

  test('a sign-in may return to loopback by HTTPS, as the console on a forwarded port does', async () => {
    const redirectUri = 'https://localhost:7501/sign-in';
    const { url } = await anonymous.sso.beginSignIn('company', { redirectUri });
    expect(new URL(url).searchParams.get('redirect_uri')).toBe(redirectUri);
  });

  test('markup in the claims stays text, in a refusal and in the header', async () => {
    const refused = await beginInConsole();
    await logInAtProvider(refused, 'eve');
    await see(refused.getByRole('alert'), 'No rule of the provider company', `groups = ["${MARKUP}"]`);
    expect(refused.url()).toBe(`${consoleUrl}/`);

    const admitted = await beginInConsole();
    await logInAtProvider(admitted, 'bob');
    await see(admitted.getByRole('banner'), MARKUP);
    for (const page of [refused, admitted]) expect(await page.locator('img').count()).toBe(0);
  });

  test('the console ignores a stored page of another site, and an answer that its tab has not asked for', async () => {
    const page = await visit(`${consoleUrl}/queues`);
    await page.evaluate(`sessionStorage.setItem('synod-sign-in-page', '//other.example.test/jobs')`);
    await page.goto(`${consoleUrl}/sign-in?code=unasked&state=unasked`);
    await see(page, 'Sign in with company');
    expect(page.url()).toBe(`${consoleUrl}/`);
  });

  test('synod login --sso outlives the coordinator that began it, a job names the person, and logout ends the session', async () => {
    const terminal = new Terminal(cluster.directory);
    const { url, finished } = await terminal.startLogin(...loginFlags());
    await cluster.process('c1').end('SIGKILL');
    const page = await visit(url);
    await logInAtProvider(page, 'ann');
    await see(page, 'You are signed in to Synod');
    expect(await finished).toMatchObject({ status: 0, output: expect.stringContaining(ANN) as string });

    const submitted = await terminal.run('submit', '--queue', 'reports', '--output', 'json', '--', 'true');
    if (submitted.status !== 0) throw new Error(submitted.stderr);
    const { jobId } = JSON.parse(submitted.stdout) as { jobId: string };
    expect(await cluster.client.get(jobId)).toMatchObject({ principal: ANN });

    const token = terminal.savedToken();
    sessionTokens.push(token);
    expect(await terminal.run('logout')).toMatchObject({ status: 0, stderr: '' });
    await expectEnded(token);
  });

  test('over SSH, synod login --sso uses the device flow, and outlives the coordinator that began it', async () => {
    const terminal = new Terminal(cluster.directory, OVER_SSH);
    const { url, finished } = await terminal.startLogin(...loginFlags());
    await cluster.process('c1').end('SIGKILL');
    const page = await visit(url);
    await press(page, 'Continue');
    await logInAtProvider(page, 'ann');
    expect(await finished).toMatchObject({ status: 0, output: expect.stringContaining(ANN) as string });
    sessionTokens.push(terminal.savedToken());
  });

  test('synod login --sso shows the claims of a person whom no rule admits, in the terminal and the browser', async () => {
    const { url, finished } = await new Terminal(cluster.directory).startLogin(...loginFlags());
    const page = await visit(url);
    await logInAtProvider(page, 'eve');
    await see(page, MARKUP);
    const { status, output } = await finished;
    expect(status).not.toBe(0);
    expect(output).toContain(`groups = ["${MARKUP}"]`);
  });

  interface Callback {
    readonly handle: string;
    readonly query: URLSearchParams;
  }

  /** Begins a sign-in, and returns what the browser brings back. `nonce` replaces the nonce that the provider gets. */
  async function callback({ nonce, cancels }: { nonce?: string; cancels?: boolean } = {}): Promise<Callback> {
    const redirectUri = `${issuer}/sign-in`;
    const begun = await anonymous.sso.beginSignIn('company', { redirectUri });
    const url = new URL(begun.url);
    if (nonce !== undefined) url.searchParams.set('nonce', nonce);
    const page = await visit(url.href);
    await (cancels ? page.getByRole('link', { name: 'Cancel' }).click() : logInAtProvider(page, 'ann'));
    await page.waitForURL(`${redirectUri}?*`);
    return { handle: begun.handle, query: new URL(page.url()).searchParams };
  }

  function finish({ handle, query }: Callback, changes: Record<string, string> = {}) {
    const callbackQuery = new URLSearchParams({ ...Object.fromEntries(query), ...changes }).toString();
    return anonymous.sso.finishSignIn(handle, { callbackQuery });
  }

  test.each<[string, string, () => Promise<unknown>]>([
    ['has a wrong state', 'STATE_MISMATCH', async () => finish(await callback(), { state: 'another' })],
    ['has a wrong nonce', 'NONCE_MISMATCH', async () => finish(await callback({ nonce: 'another' }))],
    [
      'reuses a code',
      'CODE_REFUSED',
      async () => {
        const answer = await callback();
        expect(await finish(answer)).toHaveProperty('session.token');
        return finish(answer);
      },
    ],
    ['names another issuer', 'ISSUER_MISMATCH', async () => finish(await callback(), { iss: `${issuer}/another` })],
    ['the person has denied', 'PROVIDER_REFUSED', async () => finish(await callback({ cancels: true }))],
    [
      'would return to another site',
      'REDIRECT_REFUSED',
      () => anonymous.sso.beginSignIn('company', { redirectUri: 'https://other.example.test/sign-in' }),
    ],
  ])('a sign-in that %s is refused with %s', async (_, reason, signIn) => {
    await expect(signIn()).rejects.toMatchObject({ facts: { reason } });
  });

  test('a client with a secret signs a person in, and the provider refuses a wrong secret', async () => {
    await setProvider('audience: synod-with-secret, clientSecret: wrong');
    await expect(finish(await callback())).rejects.toMatchObject({ facts: { reason: 'PROVIDER_REFUSED' } });

    await setProvider(`audience: synod-with-secret, clientSecret: ${CLIENT_SECRET}`);
    const page = await beginInConsole();
    await logInAtProvider(page, 'ann');
    await sessionOf(page);
    await see(page.getByRole('banner'), 'ann@example.com');
  });

  test('after all these sign-ins, the logs of the coordinators have no code, token or client secret', () => {
    const issued = provider.output().match(/(?<=^issued ).+/gm) ?? [];
    const logs = COORDINATORS.map((id) => readFileSync(join(cluster.directory, 'logs', `${id}.log`), 'utf8')).join();
    expect(issued).not.toEqual([]);
    expect([CLIENT_SECRET, ...issued, ...sessionTokens].filter((secret) => logs.includes(secret))).toEqual([]);
  });
});
