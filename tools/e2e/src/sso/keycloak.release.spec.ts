import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@synod/conformance';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { Browser, Page } from 'playwright-core';
import { fill, press } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { freePorts, killOnExit, launchChromium, see, untilWithin, type LocalCluster } from '../index.js';
import { OVER_SSH, Terminal } from './terminal.js';

const PASSWORD = 'correct-horse';
/** Keycloak builds itself and creates its database before it serves. */
const START_LIMIT_MS = 5 * HANG_LIMIT_MS;

const found = findProgram('keycloak.mjs');
if ('missing' in found) process.stderr.write(`skipped: Keycloak: ${found.missing}\n`);

/** A realm with only the settings that differ from Keycloak's defaults. */
function realmFor(consoleUrl: string) {
  const user = (username: string, group: string) => ({
    username,
    enabled: true,
    firstName: username,
    lastName: 'Example',
    email: `${username}@example.com`,
    emailVerified: true,
    credentials: [{ type: 'password', value: PASSWORD }],
    groups: [group],
  });
  const groupsMapper = {
    name: 'groups',
    protocol: 'openid-connect',
    protocolMapper: 'oidc-group-membership-mapper',
    config: { 'claim.name': 'groups', 'full.path': 'true', 'id.token.claim': 'true' },
  };
  const client = {
    clientId: 'synod',
    publicClient: true,
    // An address on loopback without a port allows any port, which the command line needs if its own is taken.
    redirectUris: [`${consoleUrl}/sign-in`, 'http://127.0.0.1:7480/sign-in', 'http://127.0.0.1/sign-in'],
    attributes: { 'oauth2.device.authorization.grant.enabled': 'true', 'pkce.code.challenge.method': 'S256' },
    protocolMappers: [groupsMapper],
  };
  return {
    realm: 'company',
    enabled: true,
    groups: [{ name: 'data' }, { name: 'sales', subGroups: [{ name: 'data' }] }],
    users: [user('ann', '/data'), user('eve', '/sales/data')],
    clients: [client],
  };
}

/** Starts a copy of the distribution in `home`, because Keycloak writes into its own folder. */
function startKeycloak(distribution: string, home: string, port: number, realm: object): ChildProcess {
  cpSync(distribution, home, { recursive: true });
  mkdirSync(join(home, 'data/import'), { recursive: true });
  writeFileSync(join(home, 'data/import/company-realm.json'), JSON.stringify(realm));
  const args = ['start-dev', '--import-realm', '--cache=local', '--http-host=127.0.0.1', `--http-port=${port}`];
  const log = openSync(join(home, 'output.log'), 'w');
  const keycloak = spawn(join(home, 'bin/kc.sh'), args, {
    env: { ...process.env, JAVA_OPTS_APPEND: '-XX:TieredStopAtLevel=1' },
    stdio: ['ignore', log, log],
  });
  killOnExit(keycloak);
  return keycloak;
}

('missing' in found ? describe.skip : describeWithChromium)('people who sign in through Keycloak (needs Java)', () => {
  let cluster: LocalCluster;
  let browser: Browser;
  let keycloak: ChildProcess;
  let exited: Promise<unknown>;

  /** Opens a page in a browser that is signed in nowhere. */
  async function visit(url: string): Promise<Page> {
    const page = await browser.newPage();
    page.setDefaultTimeout(HANG_LIMIT_MS);
    await page.goto(url);
    return page;
  }

  async function logInAtKeycloak(page: Page, username: string): Promise<void> {
    await fill(page, { 'Username or email': username, Password: PASSWORD });
    await press(page, 'Sign In');
  }

  async function signInToConsole(username: string): Promise<Page> {
    const page = await visit(`${cluster.httpOf('c1')}/queues`);
    await press(page, 'Sign in with company');
    await logInAtKeycloak(page, username);
    return page;
  }

  const signedIn = {
    status: 0,
    output: expect.stringMatching(/user ann@example\.com \(company \S+\), role submitter, queues reports/) as string,
  };

  beforeAll(async () => {
    cluster = await tokenCluster(1, 0);
    [browser] = await Promise.all([launchChromium(), cluster.startAll()]);
    const [port = 0] = await freePorts(1);
    const home = join(cluster.directory, 'keycloak');
    keycloak = startKeycloak((found as { path: string }).path, home, port, realmFor(cluster.httpOf('c1')));
    exited = once(keycloak, 'exit');
    const issuer = `http://127.0.0.1:${port}/realms/company`;
    const isSettled = async () => keycloak.exitCode !== null || (await fetch(issuer)).ok || undefined;
    await untilWithin('Keycloak', isSettled, START_LIMIT_MS);
    if (keycloak.exitCode !== null) throw new Error(readFileSync(join(home, 'output.log'), 'utf8'));
    const rule = { claims: { groups: '/data' }, role: 'submitter', queues: ['reports'] } as const;
    await cluster.client.sso.set([{ name: 'company', for: 'people', issuer, audience: 'synod', rules: [rule] }]);
  }, START_LIMIT_MS);
  afterAll(async () => {
    keycloak.kill('SIGKILL');
    await Promise.all([exited, browser.close()]);
    await cluster.stop();
  });

  test('the console gives a person the role of her group', async () => {
    const page = await signInToConsole('ann');
    await see(page, 'ann@example.com: submitter of reports');
    expect(page.url()).toBe(`${cluster.httpOf('c1')}/queues`);
  });

  test('the console refuses a member of a subgroup with the same name, and shows her groups', async () => {
    const page = await signInToConsole('eve');
    await see(page.getByRole('alert'), 'groups = ["/sales/data"]');
  });

  test('synod login --sso signs in with the browser, also while another login has its port', async () => {
    const startLogin = () => new Terminal(cluster.directory).startLogin('--address', cluster.addressOf('c1'));
    for (const { url, finished } of [await startLogin(), await startLogin()]) {
      await logInAtKeycloak(await visit(url), 'ann');
      expect(await finished).toMatchObject(signedIn);
    }
  });

  test('over SSH, synod login --sso signs in with the device flow', async () => {
    const terminal = new Terminal(cluster.directory, OVER_SSH);
    const { url, finished } = await terminal.startLogin('--address', cluster.addressOf('c1'));
    const page = await visit(url);
    await logInAtKeycloak(page, 'ann');
    await press(page, 'Yes');
    expect(await finished).toMatchObject(signedIn);
  });
});
