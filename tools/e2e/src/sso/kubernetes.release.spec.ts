import { copyFileSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, SynodWorker } from '@synod/client';
import { findProgram } from '@synod/conformance';
import { Authority } from '../harness/authority.js';
import { ControlPlane } from '../harness/kubernetes/control-plane.js';
import { freePorts } from '../harness/ports.js';
import { appMain, LocalCluster, runToEnd, until } from '../index.js';

const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const ROLE_BINDINGS = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings';
const RULES = `
    rules:
      - claims: { sub: 'system:serviceaccount:shop:deployer' }
        role: submitter
      - claims: { /kubernetes.io/namespace: shop }
        role: worker
        ttl: 6s
`;

const found = findProgram('kubernetes.mjs');
if ('missing' in found) process.stderr.write(`skipped: signing in from Kubernetes: ${found.missing}\n`);

('path' in found ? describe : describe.skip)('service account tokens of a real API server', () => {
  let plane: ControlPlane;
  let authority: Authority;
  let cluster: LocalCluster;
  let tokenAddress: string;
  const cleanUps: (() => unknown)[] = [];

  const pathOf = (name: string) => join(plane.directory, name);
  const connection = () => ({ addresses: [tokenAddress], security: { tlsCaFile: authority.filesOf('').tlsCaFile } });

  async function kubectl(...args: string[]): Promise<string> {
    const result = await plane.run('kubectl', args);
    expect(result).toMatchObject({ status: 0 });
    return result.stdout;
  }

  /** Replaces a file with a new token in one step, as the kubelet does, and returns the file's path. */
  async function writeToken(file: string, namespace: string, account: string, flags = ['--audience=synod']) {
    writeFileSync(pathOf('new-token'), await kubectl('create', 'token', account, '-n', namespace, ...flags));
    renameSync(pathOf('new-token'), pathOf(file));
    return pathOf(file);
  }

  const writeOwnToken = () => writeToken('account/token', 'synod', 'default', []);

  function cli(args: readonly string[], env: NodeJS.ProcessEnv) {
    const own = { HOME: cluster.directory, SYNOD_ADDRESS: tokenAddress, SYNOD_TLS_CA: connection().security.tlsCaFile };
    return runToEnd(process.execPath, [appMain('cli'), ...args], { env: { ...own, ...env } });
  }

  const whoami = (file: string) => cli(['whoami'], { SYNOD_IDENTITY_TOKEN_FILE: file });

  /** Declares the API server as a provider. `keys` is the line that says where its keys come from. */
  async function setProvider(keys: string): Promise<void> {
    const file = `
providers:
  kubernetes:
    for: programs
    issuer: https://127.0.0.1:${plane.port}
    audience: synod
    ${keys}${RULES}`;
    writeFileSync(pathOf('sso.yaml'), file);
    expect(await cli(['sso', 'set', pathOf('sso.yaml')], { SYNOD_TOKEN: cluster.token })).toMatchObject({ status: 0 });
  }

  /** The short deadline ends the client's retries when the provider is unusable. */
  async function exchange() {
    const client = new SynodClient({ ...connection(), token: '' });
    cleanUps.push(() => client.close());
    const token = await kubectl('create', 'token', 'deployer', '-n', 'shop', '--audience=synod');
    return client.sso.exchange(token.trim(), { deadlineMs: 3_000 });
  }

  const unreachable = (cause: RegExp) => ({
    facts: { reason: 'PROVIDER_UNREACHABLE' },
    message: expect.stringMatching(cause) as string,
  });

  /** Gives the coordinator the variables and the files that Kubernetes gives a pod. */
  function asInPod(): string[] {
    const script = `mount -t tmpfs tmpfs /var/run; mkdir -p ${SERVICE_ACCOUNT}; mount --bind "$0" ${SERVICE_ACCOUNT}; exec "$@"`;
    const variables = ['KUBERNETES_SERVICE_HOST=127.0.0.1', `KUBERNETES_SERVICE_PORT=${plane.port}`];
    return ['unshare', '--mount', '--map-root-user', 'sh', '-ec', script, pathOf('account'), 'env', ...variables];
  }

  beforeAll(async () => {
    plane = await ControlPlane.start('path' in found ? found.path : '');
    const accounts = { synod: ['default'], shop: ['deployer', 'mailer', 'printer'], other: ['deployer'] };
    for (const [namespace, names] of Object.entries(accounts)) {
      await plane.call('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
      for (const name of names)
        await plane.call('POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name } });
    }
    mkdirSync(pathOf('account'));
    copyFileSync(plane.caFile, pathOf('account/ca.crt'));
    writeFileSync(pathOf('jwks.json'), await kubectl('get', '--raw', '/openid/v1/jwks'));

    authority = await Authority.create();
    await authority.issue('coordinator', 'c1');
    tokenAddress = `127.0.0.1:${(await freePorts(1))[0]}`;
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 0,
      security: await authority.issue('client', 'ann'),
      needsTokens: true,
      argsOf: (id) => [...authority.flagsOf(id), '--token-listen', tokenAddress],
      coordinatorWrapper: asInPod,
    });
  });
  beforeEach(async () => {
    await cluster.client.sso.disable();
    await writeOwnToken();
  });
  afterEach(async () => {
    await Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp()));
  });
  afterAll(async () => {
    await Promise.all([cluster.stop(), plane.stop()]);
    authority.remove();
  });

  describe.each(['inCluster: true', 'jwksFile: jwks.json'])('with %s', (keys) => {
    beforeEach(() => setProvider(keys));

    test('a worker admitted by its namespace runs the job of a command line admitted by its subject', async () => {
      const identityTokenFile = await writeToken('worker-token', 'shop', 'mailer');
      const worker = new SynodWorker({
        ...connection(),
        identityTokenFile,
        log: false,
        handlers: { mail: () => 'sent' },
      });
      cleanUps.push(() => worker.stop({ graceMs: 0 }));
      await worker.start();

      const SYNOD_IDENTITY_TOKEN_FILE = await writeToken('script-token', 'shop', 'deployer');
      const submitted = await cli(['submit', '--handler', 'mail'], { SYNOD_IDENTITY_TOKEN_FILE });
      expect(submitted).toMatchObject({ status: 0 });
      expect(await cluster.client.wait(submitted.stdout.trim())).toMatchObject({
        state: 'succeeded',
        principal: 'user system:serviceaccount:shop:deployer (kubernetes)',
        attempts: [{ workerId: worker.workerId }],
      });
    });

    test('an account of the same name in another namespace is refused, and sees its claims', async () => {
      const { stderr } = await whoami(await writeToken('script-token', 'other', 'deployer'));
      expect(stderr).toContain('/kubernetes.io/namespace = "other"');
      expect(await cluster.client.sso.sessions()).toEqual([]);
    });

    test("a token for the API server's default audience is refused", async () => {
      const { stderr } = await whoami(await writeToken('script-token', 'shop', 'deployer', []));
      expect(stderr).toContain('audience');
      expect(await cluster.client.sso.sessions()).toEqual([]);
    });
  });

  test('a running program reads its token file again after the file was replaced', async () => {
    await setProvider('inCluster: true');
    const client = new SynodClient({ ...connection(), identityTokenFile: await writeToken('token', 'shop', 'mailer') });
    cleanUps.push(() => client.close());
    expect((await client.access.caller()).principal).toContain('shop:mailer');
    // A token of another account shows which of the two tokens the program has sent.
    await writeToken('token', 'shop', 'printer');
    await until('a session for the new token', async () => {
      return (await client.access.caller()).principal?.includes('shop:printer') || undefined;
    });
  });

  test('plain discovery fails for the private authority, and the message names caFile', async () => {
    await setProvider('');
    await expect(exchange()).rejects.toMatchObject(unreachable(/self.signed certificate.*caFile/));
  });

  test('discovery with caFile fails without permission, and the message names the status and inCluster', async () => {
    await setProvider(`caFile: ${plane.caFile}`);
    await expect(exchange()).rejects.toMatchObject(unreachable(/status 403.*inCluster/));
  });

  test("a coordinator whose own token is refused says so, and reads that token's replacement", async () => {
    await setProvider('inCluster: true');
    await writeToken('account/token', 'synod', 'default');
    await expect(exchange()).rejects.toMatchObject(unreachable(/status 401.*service account/));
    await writeOwnToken();
    await expect(exchange()).resolves.toBeDefined();
  });

  test("a coordinator without a mounted token names the chart's setting", async () => {
    await setProvider('inCluster: true');
    rmSync(pathOf('account/token'));
    await expect(exchange()).rejects.toMatchObject(unreachable(/serviceaccount\/token.*sso\.enabled/));
  });

  test('a coordinator that may not read the keys names the role that it lacks', async () => {
    const role = 'system:service-account-issuer-discovery';
    const { subjects } = await plane.call<{ subjects: object[] }>('GET', `${ROLE_BINDINGS}/${role}`);
    const bindTo = (bound: object[]) => plane.call('PATCH', `${ROLE_BINDINGS}/${role}`, { subjects: bound });
    cleanUps.push(() => bindTo(subjects));
    await bindTo([]);
    await until('the permission to be gone', async () => {
      const asked = ['auth', 'can-i', 'get', '/openid/v1/jwks', '--as=system:serviceaccount:synod:default'];
      return (await plane.run('kubectl', asked)).stdout.startsWith('no') || undefined;
    });
    await setProvider('inCluster: true');
    await expect(exchange()).rejects.toMatchObject(unreachable(new RegExp(`status 403.*${role}`)));
  });
});
