import type { Browser, Page } from 'playwright-core';
import { confirm, follow, launchChromium, press, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { findNginx, Nginx, PROXY_ADDRESS, PROXY_LOGIN, PUBLIC_HOST } from '../harness/nginx.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { freePorts, until, type LocalCluster } from '../index.js';
import { logInAtProvider, startOidcProvider, type OidcProvider } from './oidc-provider.js';

const ACCOUNTS = { ann: { email: 'ann@example.com', email_verified: true, groups: ['data'] } };
const CLIENT = { client_id: 'synod', application_type: 'native', token_endpoint_auth_method: 'none' };
const RULE = { claims: { groups: 'data' }, role: 'submitter', allQueues: true } as const;

const foundNginx = findNginx();
const nginxProgram = 'path' in foundNginx ? foundNginx.path : undefined;
const itWithNginx = nginxProgram === undefined ? it.skip : it;

describeWithChromium('the console with single sign-on, when the leader that serves it dies (3 coordinators)', () => {
  let cluster: LocalCluster;
  let provider: OidcProvider;
  let browser: Browser;
  let visitor: Visitor;
  let nginx: Nginx | undefined;
  let proxyPort: number;
  let publicUrl: string;
  let leader: string;
  const followers = () => cluster.coordinatorIds().filter((id) => id !== leader);

  beforeAll(async () => {
    const [port = 0, providerPort = 0] = await freePorts(2);
    proxyPort = port;
    publicUrl = `https://${PUBLIC_HOST}:${port}/synod`;
    cluster = await tokenCluster(3, 0, ['--console-url', publicUrl]);
    await cluster.startAll();
    // A native client may return to any port on loopback.
    const client = { ...CLIENT, redirect_uris: [`${publicUrl}/sign-in`, 'http://127.0.0.1/synod/sign-in'] };
    provider = await startOidcProvider(providerPort, [client], ACCOUNTS);
    const issuer = `http://127.0.0.1:${providerPort}`;
    await cluster.client.sso.set([{ name: 'company', for: 'people', issuer, audience: 'synod', rules: [RULE] }]);
    // No other name resolves, because the provider's pages ask for a font from another site.
    browser = await launchChromium([
      '--ignore-certificate-errors',
      `--host-resolver-rules=MAP ${PUBLIC_HOST} ${PROXY_ADDRESS}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`,
    ]);
  });
  beforeEach(async () => {
    for (const id of cluster.coordinatorIds()) if (!cluster.process(id).isRunning) await cluster.startMember(id);
    await cluster.allHealthy();
    leader = await cluster.leader();
    visitor = await Visitor.of(browser);
  });
  afterEach(async () => {
    await visitor.context.close();
    expect(visitor.faults).toEqual([]);
  });
  afterAll(async () => {
    provider?.stop();
    await Promise.all([browser?.close(), nginx?.dispose()]);
    await cluster.stop();
  });

  async function signIn(base: string): Promise<Page> {
    const page = await visitor.context.newPage();
    await page.goto(`${base}/approvals`);
    await press(page, 'Sign in with company');
    await logInAtProvider(page, 'ann');
    await see(page, 'Live from', 'ann@example.com');
    return page;
  }

  /** Kills the leader. The page must then show a new job, and change it in the person's name, without a reload. */
  async function expectToSurvive(page: Page): Promise<void> {
    let loads = 0;
    page.on('load', () => (loads += 1));
    await cluster.process(leader).end('SIGKILL');
    const steps = [{ name: 'approve', job: { wait: { prompt: 'Send it?' } } }];
    const { jobId } = await cluster.client.submit({ workflow: { steps } });
    await press(page, 'Approve');
    await confirm(page, 'Approve');
    expect((await cluster.client.get(`${jobId}.approve`)).signal?.principal).toContain('ann@example.com');
    await follow(page, /^Cluster/);
    await see(page.getByRole('region', { name: leader, exact: true }), 'unreachable');
    await see(page, 'Live from');
    expect(loads).toBe(0);
  }

  it('at the address of a coordinator, the page goes on at another one with the same session', async () => {
    await until('a leader that knows the consoles of the others', async () => {
      const policy = (await fetch(cluster.httpOf(leader))).headers.get('content-security-policy');
      return followers().every((id) => policy?.includes(cluster.httpOf(id))) || undefined;
    });
    const page = await signIn(`${cluster.httpOf(leader)}/synod`);
    await see(page, `Live from ${leader}`);
    await expectToSurvive(page);
    await see(page, new RegExp(`Live from (?!${leader})`));
  });

  itWithNginx('behind nginx, the page goes on with the same session, also after a reload', async () => {
    const hostOf = (id: string) => new URL(cluster.httpOf(id)).host;
    // All requests go to the leader while it lives.
    const upstreams = [hostOf(leader), ...followers().map((id) => `${hostOf(id)} backup`)];
    nginx = await Nginx.start(nginxProgram ?? '', { port: proxyPort, upstreams, changes: {} });
    const login = await visitor.context.newPage();
    await login.goto(`${publicUrl.replace('//', `//${PROXY_LOGIN}@`)}/healthz`);
    const page = await signIn(publicUrl);
    await expectToSurvive(page);
    await page.reload();
    await see(page, 'Live from', 'ann@example.com');
  });
});
