import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, SynodWorker } from '@synod/client';
import type { SsoProvider, SsoRule, SynodWorkerOptions } from '@synod/client';
import { SignJWT, UnsecuredJWT } from 'jose';
import { callEndpoint, closedCluster, CONFIDENTIAL } from '../harness/closed-cluster.js';
import { METHODS } from '../harness/raw-caller.js';
import { appMain, runToEnd, until, untilPasses, type LocalCluster } from '../index.js';
import { Terminal } from './terminal.js';
import { AUDIENCE, TokenIssuer } from './token-issuer.js';

const CLIENT_SECRET = 'client-secret-5c1e';
const ANN = { sub: '1001', email: 'ann@example.com', email_verified: true, groups: ['staff', 'data'] };
const DATA: SsoRule = { claims: { groups: 'data' }, role: 'submitter', queues: ['red'] };
const STAFF: SsoRule = { claims: { groups: 'staff' }, role: 'reader', allQueues: true };
const BY_EMAIL: SsoRule = { claims: { email: 'root@example.com' }, role: 'admin', allQueues: true };
const WORKERS: SsoRule = { claims: { '/kubernetes.io/namespace': 'shop' }, role: 'worker', allQueues: true };
const POD = { sub: 'system:serviceaccount:shop:mailer', 'kubernetes.io': { namespace: 'shop' } };
const NOW_SECONDS = Math.floor(Date.now() / 1_000);

describe('programs that sign in, without a certificate, at a coordinator with TLS and tokens', () => {
  let closed: Awaited<ReturnType<typeof closedCluster>>;
  let cluster: LocalCluster;
  let issuer: TokenIssuer;
  /** An issuer that the cluster doesn't know, and must never call. */
  let stranger: TokenIssuer;
  let anonymous: SynodClient;
  const cleanUps: (() => unknown)[] = [];

  const connection = () => ({
    addresses: [closed.tokenAddress],
    security: { tlsCaFile: closed.authority.filesOf('').tlsCaFile },
  });
  const provider = (...rules: SsoRule[]): SsoProvider => ({
    name: 'company',
    issuer: issuer.url,
    audience: AUDIENCE,
    rules,
  });
  const setRules = (...rules: SsoRule[]) => cluster.client.sso.set([provider(...rules)]);
  const exchange = async (claims: object, renew?: string) =>
    anonymous.sso.exchange(await issuer.sign({ ...claims }), { renew });
  const callerOf = (token: string) => clientWith({ token }).access.caller();
  const reason = (name: string) => ({ facts: { reason: name } });

  function clientWith(credentials: { token: string } | { identityTokenFile: string }): SynodClient {
    const client = new SynodClient({ ...connection(), ...credentials });
    cleanUps.push(() => client.close());
    return client;
  }

  async function startWorker(options: SynodWorkerOptions): Promise<SynodWorker> {
    const worker = new SynodWorker({ ...connection(), log: false, ...options });
    cleanUps.push(() => worker.stop({ graceMs: 0 }).catch(() => undefined));
    await worker.start();
    return worker;
  }

  function cli(args: readonly string[], env: NodeJS.ProcessEnv) {
    const { addresses, security } = connection();
    const own = { HOME: cluster.directory, SYNOD_ADDRESS: addresses[0], SYNOD_TLS_CA: security.tlsCaFile };
    return runToEnd(process.execPath, [appMain('cli'), ...args], { env: { ...own, ...env } });
  }

  beforeAll(async () => {
    [closed, issuer, stranger] = await Promise.all([
      closedCluster({ hasTokenListener: true }),
      TokenIssuer.start(),
      TokenIssuer.start(),
    ]);
    cluster = closed.cluster;
    anonymous = new SynodClient({ ...connection(), token: '', deadlineMs: 10_000 });
  });
  beforeEach(async () => {
    await cluster.client.sso.disable();
    await setRules(BY_EMAIL, DATA, STAFF, WORKERS);
  });
  afterEach(async () => {
    issuer.isDown = false;
    issuer.person = undefined;
    await Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp()));
    await cluster.client.access.set('tokens');
  });
  afterAll(async () => {
    anonymous.close();
    await Promise.all([closed.stop(), issuer.stop(), stranger.stop()]);
  });

  test('the first rule that matches gives the role, and jobs and the audit log name the person', async () => {
    const { token } = await exchange(ANN);
    const client = clientWith({ token });
    const principal = 'user ann@example.com (company 1001)';
    expect(await client.access.caller()).toMatchObject({ principal, token: { role: 'submitter', queues: ['red'] } });
    const { jobId } = await client.submit({ queue: 'red', exec: { command: 'true' } });
    expect(await client.get(jobId)).toMatchObject({ principal });
    await expect(client.submit({ queue: 'blue', exec: { command: 'true' } })).rejects.toMatchObject(
      reason('WRONG_QUEUE'),
    );
    expect((await cluster.client.access.audit({ subject: 'token' }).next()).value).toMatchObject({
      principal,
      action: 'signed in',
    });
    expect((await cluster.client.access.tokens()).filter((token) => token.provider)).toEqual([]);
  });

  const valid = () => ({ ...ANN, iss: issuer.url, aud: AUDIENCE, exp: NOW_SECONDS + 3_600 });
  test.each<[string, string, () => Promise<string> | string]>([
    ['is from another issuer', 'ISSUER_UNKNOWN', () => stranger.sign(ANN)],
    ['is for another audience', 'AUDIENCE_MISMATCH', () => issuer.sign({ ...ANN, aud: 'vault' })],
    ['is signed with another key', 'SIGNATURE_INVALID', () => stranger.sign(valid())],
    [
      'names the address of its own key',
      'SIGNATURE_INVALID',
      () => stranger.sign(valid(), { jku: `${stranger.url}/keys`, x5u: `${stranger.url}/keys` }),
    ],
    ['has the algorithm none', 'ALGORITHM_REFUSED', () => new UnsecuredJWT(valid()).encode()],
    [
      'is signed symmetrically with the public key',
      'ALGORITHM_REFUSED',
      async () =>
        new SignJWT(valid())
          .setProtectedHeader({ alg: 'HS256' })
          .sign(new TextEncoder().encode(JSON.stringify(await issuer.publicKeys()))),
    ],
    ['has expired', 'IDENTITY_EXPIRED', () => issuer.sign({ ...ANN, exp: NOW_SECONDS - 60 })],
    ['never expires', 'IDENTITY_INVALID', () => issuer.sign({ ...ANN, exp: undefined as never })],
    ['is not valid yet', 'IDENTITY_NOT_YET_VALID', () => issuer.sign({ ...ANN, nbf: NOW_SECONDS + 3_000 })],
    ['has a line break in its subject', 'IDENTITY_INVALID', () => issuer.sign({ ...ANN, sub: '1\n2' })],
    ['is an access token', 'IDENTITY_INVALID', () => cluster.token],
    ['has an unverified address', 'EMAIL_UNVERIFIED', () => issuer.sign({ sub: '7', email: 'root@example.com' })],
    [
      'says where its groups can be fetched',
      'NO_RULE_MATCHES',
      () => issuer.sign({ sub: '7', _claim_names: { groups: 'a' }, _claim_sources: { a: { endpoint: stranger.url } } }),
    ],
  ])('a token that %s is refused with %s, and no address in it is called', async (_what, cause, token) => {
    await expect(anonymous.sso.exchange(await token())).rejects.toMatchObject(reason(cause));
    expect(stranger.requests).toEqual([]);
    expect(await cluster.client.sso.sessions()).toEqual([]);
  });

  test('whoever matches no rule sees their own claims, even among hundreds of groups', async () => {
    const groups = Array.from({ length: 900 }, (_, index) => `department-of-group-${index}`);
    await expect(exchange({ sub: '7', groups, team: { name: 'a\u001b[2Jb' } })).rejects.toThrow(
      /email is missing; groups = \["department-of-group-0", .* and \d+ more\].*\/team\/name = "a\?\[2Jb"/,
    );
    await expect(exchange({ sub: '7', groups: [...groups, 'staff'] })).resolves.toBeDefined();
  });

  test('a change of the rules ends only the sessions that it might decide differently', async () => {
    const data = await exchange(ANN);
    const staff = await exchange({ sub: '1002', groups: ['staff'] });
    expect(await setRules(DATA, STAFF, BY_EMAIL)).toMatchObject({ endedSessions: 0 });
    expect(await setRules(DATA, BY_EMAIL, STAFF)).toMatchObject({ endedSessions: 1 });
    await expect(callerOf(staff.token)).rejects.toMatchObject(reason('TOKEN_REVOKED'));
    await expect(callerOf(data.token)).resolves.toBeDefined();
  });

  test('a renewal needs the secret and the same subject and rule, and never revives a revoked session', async () => {
    const { token, id } = await exchange(ANN);
    expect(await exchange(ANN, token)).toMatchObject({ token, id });
    const ended = reason('SESSION_ENDED');
    await expect(exchange(ANN, `${token}x`)).rejects.toMatchObject(ended);
    await expect(exchange(ANN, cluster.token)).rejects.toMatchObject(ended);
    await expect(exchange({ ...ANN, sub: '1002' }, token)).rejects.toMatchObject(ended);
    await expect(exchange({ ...ANN, groups: ['staff'] }, token)).rejects.toMatchObject(ended);
    expect(await cluster.client.sso.revokeSessions('ann@example.com')).toEqual({ endedSessions: 1, createdTokens: [] });
    await expect(exchange(ANN, token)).rejects.toMatchObject(ended);
  });

  test('a provider for people refuses an exchange and a renewal, and one for programs refuses people', async () => {
    issuer.person = ANN;
    await setRules(DATA);
    const { token } = await exchange(ANN);
    expect(await cluster.client.sso.set([{ ...provider(DATA), for: 'people' }])).toMatchObject({ endedSessions: 1 });
    await expect(exchange(ANN)).rejects.toMatchObject(reason('NOT_FOR_PROGRAMS'));
    await expect(exchange(ANN, token)).rejects.toMatchObject(reason('NOT_FOR_PROGRAMS'));
    const { handle } = await anonymous.sso.beginSignIn('company');
    expect(await anonymous.sso.finishSignIn(handle)).toHaveProperty('session.token');

    await cluster.client.sso.set([{ ...provider(DATA), for: 'programs' }]);
    issuer.requests.length = 0;
    expect(await anonymous.sso.providers()).toMatchObject([{ forPeople: false }]);
    await expect(anonymous.sso.beginSignIn('company')).rejects.toMatchObject(reason('NOT_FOR_PEOPLE'));
    await expect(anonymous.sso.finishSignIn(handle)).rejects.toMatchObject(reason('NOT_FOR_PEOPLE'));
    expect(issuer.requests).toEqual([]);
    await expect(exchange(ANN)).resolves.toBeDefined();
  });

  test("a client that doesn't know the key for can't drop it from a provider, but can remove the provider", async () => {
    const method = METHODS.get('setSso');
    const setAsOlderClient = (request: object) =>
      method && closed.ann.grpc(method.path, method.requestSerialize(request), cluster.token);
    const edited = { ...provider(), rules: [{ claims: { groups: 'a' }, role: 'TOKEN_ROLE_READER', allQueues: true }] };
    await cluster.client.sso.set([{ ...provider(DATA), for: 'people' }]);
    for (const change of [{}, { name: 'renamed' }, { audience: 'other' }]) {
      expect(await setAsOlderClient({ providers: [{ ...edited, ...change }] })).toMatchObject({
        reason: 'CLIENT_TOO_OLD',
      });
    }
    expect(await cluster.client.sso.get()).toMatchObject([{ for: 'people' }]);
    await setAsOlderClient({ disable: true });
    expect(await cluster.client.sso.get()).toEqual([]);
  });

  test('sso set names the providers that it removes, and warns of a missing for and of a wildcard', async () => {
    const file = join(cluster.directory, 'other.yaml');
    const set = (settings: string, email: string) => {
      const rules = `[{ claims: { email: '${email}' }, role: reader }]`;
      writeFileSync(
        file,
        `providers: { other: { ${settings} issuer: '${issuer.url}', audience: a, rules: ${rules} } }`,
      );
      return cli(['sso', 'set', file], { SYNOD_TOKEN: cluster.token });
    };
    await exchange(ANN);
    const { stdout, stderr } = await set('', '*@example.com');
    expect(stdout).toBe('single sign-on has 1 provider; removed company; 1 session ended\n');
    expect(stderr).toMatch(/provider other: it can serve both.*\n.*provider other: "\*@example.com" is no wildcard/);
    expect(await set('for: people,', 'ann@example.com')).toMatchObject({ status: 0, stderr: '' });
  });

  test("sso revoke ends a person's sessions under every name, and lists the tokens that stay valid", async () => {
    const root = { sub: '1', email: 'root@example.com', email_verified: true };
    const unverified = await exchange({ sub: '1', preferred_username: 'root', groups: ['staff'] });
    const { token } = await exchange(root);
    const { id } = await clientWith({ token }).access.createToken({ role: 'operator', name: 'deploy' });
    const { stdout } = await cli(['sso', 'revoke', 'Root@Example.com'], { SYNOD_TOKEN: cluster.token });
    expect(stdout).toMatch(new RegExp(`^2 sessions ended\\n1 token stays valid.*\\n +${id} +deploy, role operator`));
    await expect(callerOf(unverified.token)).rejects.toMatchObject(reason('TOKEN_REVOKED'));
  });

  test('a second login ends the session that it replaces, and a failed one ends none', async () => {
    issuer.person = ANN;
    await setRules(DATA);
    const { addresses, security } = connection();
    const terminal = new Terminal(cluster.directory, { SYNOD_ADDRESS: addresses[0], SYNOD_TLS_CA: security.tlsCaFile });
    await terminal.run('login', '--sso', '--device');
    const first = terminal.savedToken();
    await terminal.run('login', '--sso', '--device');
    const second = terminal.savedToken();
    await expect(callerOf(first)).rejects.toMatchObject(reason('TOKEN_REVOKED'));

    issuer.person = { sub: 'nobody' };
    expect((await terminal.run('login', '--sso', '--device')).stderr).toContain('No rule');
    expect(await terminal.run('login', '--token', second)).toMatchObject({ status: 0 });
    await expect(callerOf(second)).resolves.toBeDefined();
    await terminal.run('login', '--token', cluster.token);
    expect(await cluster.client.sso.sessions()).toEqual([]);
  });

  test('a worker runs one job through three renewals, a new key of the provider, and a change of the rules', async () => {
    await setRules({ ...WORKERS, ttlMs: 6_000 });
    const identityTokenFile = await issuer.writeToken(join(cluster.directory, 'worker-token'), POD);
    const finish = new AbortController();
    let disconnections = 0;
    const worker = await startWorker({
      identityTokenFile,
      handlers: { long: () => once(finish.signal, 'abort').then(() => 'done') },
      onDisconnected: () => (disconnections += 1),
    });
    const { jobId } = await cluster.client.submit({ handler: { handler: 'long' } });
    const [first] = await cluster.client.sso.sessions();
    const expiries = new Set([first?.expiresAtMs]);
    for (let renewals = 1; renewals <= 3; renewals += 1) {
      await until('a renewal', async () => {
        const sessions = await cluster.client.sso.sessions();
        expect(sessions).toMatchObject([{ id: first?.id }]);
        return expiries.add(sessions[0]?.expiresAtMs).size > renewals || undefined;
      });
      await issuer.rotateKey();
      await issuer.writeToken(identityTokenFile, POD);
    }
    expect(disconnections).toBe(0);

    await setRules(WORKERS);
    await until('a new session', async () => (await cluster.client.sso.sessions()).find(({ id }) => id !== first?.id));
    finish.abort();
    expect(await cluster.client.wait(jobId)).toMatchObject({
      state: 'succeeded',
      attempts: [{ workerId: worker.workerId }],
    });
  });

  test("a restarted worker takes its id again, and another subject's worker can't", async () => {
    const start = async (claims: object) =>
      startWorker({ token: (await exchange(claims)).token, workerId: 'mailer-0', handlers: { mail: () => undefined } });
    await start(POD);
    await expect(start({ ...POD, sub: 'system:serviceaccount:shop:other' })).rejects.toMatchObject(
      reason('OTHER_NAME'),
    );
    await expect(start(POD)).resolves.toBeDefined();
  });

  test('the command line reuses its session, also after its token file has changed', async () => {
    const SYNOD_IDENTITY_TOKEN_FILE = join(cluster.directory, 'script-token');
    for (let round = 0; round < 2; round += 1) {
      await issuer.writeToken(SYNOD_IDENTITY_TOKEN_FILE, ANN);
      expect((await cli(['whoami'], { SYNOD_IDENTITY_TOKEN_FILE })).stdout).toContain('role submitter, queues red');
    }
    expect(await cluster.client.sso.sessions()).toHaveLength(1);
    const missing = await cli(['whoami'], { SYNOD_IDENTITY_TOKEN_FILE: `${SYNOD_IDENTITY_TOKEN_FILE}.gone` });
    expect(missing.stderr).toContain("script-token.gone can't be read (ENOENT)");
  });

  test('a token that is given in place of its file stays out of the error', async () => {
    const token = await issuer.sign(ANN);
    const { stderr } = await cli(['whoami'], { SYNOD_IDENTITY_TOKEN_FILE: token });
    expect(stderr).toContain('give the path of a file, not the token');
    expect(stderr).not.toContain(token);
  });

  test('while the provider is down, the command line uses its saved session, and a new program learns the cause', async () => {
    const SYNOD_IDENTITY_TOKEN_FILE = await issuer.writeToken(join(cluster.directory, 'outage-token'), ANN);
    await cli(['whoami'], { SYNOD_IDENTITY_TOKEN_FILE });
    // A new token makes the command line renew, and a restart makes the coordinator forget the keys.
    await issuer.writeToken(SYNOD_IDENTITY_TOKEN_FILE, ANN);
    issuer.isDown = true;
    await cluster.process('c1').end('SIGKILL');
    await cluster.startCoordinator('c1');
    const { stdout, stderr } = await cli(['whoami'], { SYNOD_IDENTITY_TOKEN_FILE });
    expect(stdout).toContain('role submitter');
    expect(stderr).toContain("can't use the provider company");
    const newcomer = clientWith({ identityTokenFile: SYNOD_IDENTITY_TOKEN_FILE });
    await expect(newcomer.access.caller({ deadlineMs: 3_000 })).rejects.toThrow("can't use the provider company");
  });

  test('in GitHub Actions, the command line asks for a token only if the cluster has providers', async () => {
    const sub = 'repo:acme/shop:ref:refs/heads/main';
    const env = {
      ACTIONS_ID_TOKEN_REQUEST_URL: `${issuer.url}/actions?sub=${sub}`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'x',
    };
    await setRules({ claims: { sub }, role: 'runner', allQueues: true });
    expect((await cli(['whoami'], env)).stdout).toContain(`user ${sub} (company), role runner`);
    await cluster.client.sso.disable();
    issuer.requests.length = 0;
    expect((await cli(['whoami'], env)).stderr).toContain('This cluster needs a token');
    expect(issuer.requests).toEqual([]);
  });

  test('while the provider is down, the coordinator starts, and sessions and token bootstrap work', async () => {
    const { token } = await exchange(ANN);
    issuer.isDown = true;
    await cluster.process('c1').end('SIGKILL');
    await cluster.startCoordinator('c1');
    await expect(callerOf(token)).resolves.toMatchObject({ token: { role: 'submitter' } });
    await expect(cluster.client.access.bootstrapToken(cluster.dataOf('c1'))).resolves.toBeDefined();
    await expect(anonymous.sso.exchange(await issuer.sign(ANN), { deadlineMs: 3_000 })).rejects.toMatchObject(
      reason('PROVIDER_UNREACHABLE'),
    );
    issuer.isDown = false;
    await expect(exchange(ANN, token)).resolves.toBeDefined();
  });

  test('no secret is in the logs, the export, the audit log or sso show, whose output can be set again', async () => {
    const admin = { SYNOD_TOKEN: cluster.token };
    await cluster.client.sso.set([{ ...provider(DATA), clientSecret: CLIENT_SECRET }]);
    const identityToken = await issuer.sign(ANN);
    const { token } = await anonymous.sso.exchange(identityToken);
    await expect(anonymous.sso.exchange(`${identityToken}x`, { renew: token })).rejects.toBeDefined();
    const file = join(cluster.directory, 'sso.yaml');
    writeFileSync(file, (await cli(['sso', 'show'], admin)).stdout);
    expect((await cli(['sso', 'set', file], admin)).stdout).toBe('single sign-on has 1 provider; 0 sessions ended\n');
    expect(await cluster.client.sso.get()).toMatchObject([{ clientSecret: '(hidden)' }]);

    const exported = join(cluster.directory, 'export.yaml');
    await cli(['cluster', 'export', exported], admin);
    const files = [
      file,
      exported,
      join(cluster.directory, 'logs', 'c1.log'),
      join(cluster.dataOf('c1'), 'refusals.log'),
    ];
    const audit = (await cli(['audit', '--output', 'json'], admin)).stdout;
    expect(audit).toContain('signed in');
    const written = [audit, ...files.map((path) => readFileSync(path, 'utf8'))].join();
    expect([CLIENT_SECRET, identityToken, token].filter((secret) => written.includes(secret))).toEqual([]);
  });

  describe('a caller without a certificate', () => {
    /** Calls every method of the protos and every route of the OpenAPI document, and returns the names that let it in. */
    async function admitted(token: string, verbs: (verb: string) => boolean = () => true): Promise<string[]> {
      const caller = closed.callerWith({}, closed.tokenAddress);
      const names = new Set<string>();
      for (const endpoint of closed.endpoints.filter(({ verb }) => verbs(verb))) {
        const { status, text } = await callEndpoint(caller, endpoint, token);
        if (!['UNAUTHENTICATED', '401', 'PERMISSION_DENIED', '403'].includes(status)) names.add(endpoint.name);
        if (token === '') expect(text).not.toContain(CONFIDENTIAL);
      }
      return [...names].sort();
    }

    test('gets the same from every method in both access modes, and only signing in and health without a token', async () => {
      const { token } = await cluster.client.access.createToken({ role: 'reader', queues: ['red'] });
      const withToken = await admitted(token);
      const signIn = ['beginSignIn', 'finishSignIn', 'listSignInProviders'];
      for (const mode of ['tokens', 'open'] as const) {
        await cluster.client.access.set(mode);
        expect(await admitted('')).toEqual([...signIn, 'getStamp', 'health', 'logOut', 'openapi', 'readiness'].sort());
        expect(await admitted(token)).toEqual(withToken);
      }
    });

    test("reaches no method that is meant for the cluster's members, even as an admin of an open cluster", async () => {
      // A method is for members if it refuses an admin's token while tokens are required.
      const forMembers: string[] = [];
      for (const endpoint of closed.endpoints.filter(({ verb }) => verb === 'gRPC')) {
        const { reason: cause } = await callEndpoint(closed.ann, endpoint, cluster.token);
        if (cause === 'WRONG_ROLE') forMembers.push(endpoint.name);
      }
      expect(forMembers).toEqual(expect.arrayContaining(['greet', 'joinGroup', 'registerNode']));
      await cluster.client.access.set('open');
      const reached = await admitted(cluster.token, (verb) => verb === 'gRPC');
      expect(reached.filter((name) => [...forMembers, 'bootstrapToken'].includes(name))).toEqual([]);
    });

    test('loses its open streams with its session, after the cluster was opened under them', async () => {
      const { token, id } = await exchange(ANN);
      let isWatching = false;
      const events = clientWith({ token }).watchEvents({ onStart: () => (isWatching = true) });
      const ended = events.next().catch((error: unknown) => error);
      await untilPasses('the watch', async () => expect(isWatching).toBe(true));
      await cluster.client.access.set('open');
      await cluster.client.access.revokeToken(id);
      await cluster.client.submit({ queue: 'blue', exec: { command: 'true' } });
      expect(await ended).toMatchObject(reason('TOKEN_REVOKED'));
    });
  });
});
