import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { findTinyproxy, Tinyproxy } from '../harness/tinyproxy.js';
import { Authority, LocalCluster, Receivers, until } from '../index.js';

const PASSWORD = 'open-sesame';
const CONTENT = 'the content';
const SHA256 = createHash('sha256').update(CONTENT).digest('hex');
/** The proxy passes requests for this name to the test's receivers. Nothing ever resolves it. */
const PROXIED_NAME = 'hooks.test';

const found = findTinyproxy();
const program = 'path' in found ? found.path : '';
const describeWithProxy = program === '' ? describe.skip : describe;

describeWithProxy('behind tinyproxy, with a login and a private authority (1 coordinator, 1 agent)', () => {
  let authority: Authority;
  let receivers: Receivers;
  let secure: Server;
  let securePort: number;
  let proxy: Tinyproxy;
  let cluster: LocalCluster;

  const secureUrl = (host = '127.0.0.1') => `https://${host}:${securePort}/file`;
  const settingsWith = (password: string, tunnelPort = securePort) => [
    `BasicAuth ann ${password}`,
    `ConnectPort ${tunnelPort}`,
    `Upstream http ${new URL(receivers.url).host} "${PROXIED_NAME}"`,
  ];
  const fetching = () => ({
    exec: { command: 'cat', args: ['file'], fetch: [{ url: secureUrl(), sha256: SHA256, to: 'file' }] },
  });

  async function restartProxy(settings: readonly string[]): Promise<void> {
    await proxy.kill();
    proxy.settings = settings;
    await proxy.start();
  }

  /** Sends a test message to the recipients, and returns what the command prints. */
  async function notify(...to: string[]): Promise<{ status: number | null; text: string }> {
    const stdin = JSON.stringify({ notifications: { ops: { to, on: ['signal'] } } });
    expect(await cluster.cli(['submit', '-f', '-'], { stdin })).toMatchObject({ status: 0 });
    const { status, stdout, stderr } = await cluster.cli(['notify', 'test', 'ops']);
    return { status, text: stdout + stderr };
  }

  beforeAll(async () => {
    authority = await Authority.create(['localhost']);
    const { tlsCertFile, tlsKeyFile, tlsCaFile } = await authority.issue('registry', 'server');
    secure = createServer({ cert: readFileSync(tlsCertFile), key: readFileSync(tlsKeyFile) }, (request, response) =>
      request.resume().once('end', () => response.end(CONTENT)),
    );
    await once(secure.listen(0, '127.0.0.1'), 'listening');
    securePort = (secure.address() as AddressInfo).port;
    receivers = await Receivers.start();
    proxy = await Tinyproxy.start(program, settingsWith(PASSWORD));
    const url = `http://ann:${PASSWORD}@${proxy.address}`;
    const variables = [
      'env',
      `https_proxy=${url}`,
      `http_proxy=${url}`,
      'no_proxy=localhost',
      `NODE_EXTRA_CA_CERTS=${tlsCaFile}`,
    ];
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 1,
      coordinatorArgs: ['--outbound-proxy', 'env', '--smtp', receivers.smtp],
      coordinatorWrapper: () => variables,
      agentWrapper: [...variables, `SYNOD_OUTBOUND_PROXY=${url}`],
    });
  });
  afterAll(async () => {
    await cluster?.stop();
    await proxy?.dispose();
    await receivers?.stop();
    secure?.close().closeAllConnections();
    authority?.remove();
  });

  it('notifications pass through the proxy, while mail, hosts in NO_PROXY and the cluster itself do not', async () => {
    const direct = [secureUrl('localhost'), 'mailto:ops@example.org'];
    expect(await notify(secureUrl(), `teams:http://${PROXIED_NAME}/hook`, ...direct)).toMatchObject({ status: 0 });
    expect(proxy.requests.sort()).toEqual([`CONNECT 127.0.0.1:${securePort}`, `POST http://${PROXIED_NAME}/hook`]);
    const hook = receivers.all.find(({ to }) => to.endsWith('/hook'));
    expect(hook?.body).toContain('AdaptiveCard');
    expect(hook?.headers).not.toHaveProperty('proxy-authorization');
  });

  it('http tasks and fetch pass through the proxy', async () => {
    await restartProxy(settingsWith(PASSWORD));
    for (const job of [{ http: { url: secureUrl() } }, { http: { url: `http://${PROXIED_NAME}/task` } }, fetching()]) {
      const { jobId } = await cluster.client.submit(job);
      expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
    }
    const tunnel = `CONNECT 127.0.0.1:${securePort}`;
    expect(proxy.requests).toEqual([tunnel, `GET http://${PROXIED_NAME}/task`, tunnel]);
  });

  it('no request is lost when a nearby server answers the TLS handshake at once', async () => {
    const jobs = Array.from({ length: 50 }, () => ({ http: { url: secureUrl() } }));
    for (const jobId of await cluster.client.submitMany(jobs)) {
      expect((await cluster.client.wait(jobId)).attempts).toMatchObject([{ state: 'succeeded' }]);
    }
  });

  it('a destination that the proxy forbids fails the job, with a message that names the proxy', async () => {
    await restartProxy(settingsWith(PASSWORD, 1));
    const { jobId } = await cluster.client.submit({ http: { url: secureUrl() } });
    const message = `the proxy http://${proxy.address} did not connect to 127.0.0.1:${securePort} (status 403)`;
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'failed', attempts: [{ message }] });
  });

  it('a notification says that the proxy has refused the login', async () => {
    await restartProxy(settingsWith('another'));
    expect((await notify(secureUrl())).text).toContain(`the proxy http://${proxy.address} refused the login`);
  });

  it('an at-most-once job loses its attempt while the proxy is down, and succeeds when the proxy is back', async () => {
    await proxy.kill();
    const { jobId } = await cluster.client.submit({ http: { url: secureUrl() }, mode: 'atMostOnce' });
    const lost = await until('a lost attempt', async () =>
      (await cluster.client.get(jobId)).attempts.find(({ state }) => state === 'lost'),
    );
    expect(lost.message).toContain(`the proxy http://${proxy.address} can't be reached`);
    await restartProxy(settingsWith(PASSWORD));
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  });

  it("the proxy's password is in no log, and in no output of a job", async () => {
    const { jobId } = await cluster.client.submit({ exec: { command: 'env' } });
    await cluster.client.wait(jobId);
    const { stdout } = await cluster.cli(['job', 'logs', jobId]);
    expect(stdout).toContain(`@${proxy.address}`);
    expect(stdout).not.toContain('SYNOD_OUTBOUND_PROXY');
    const folder = join(cluster.directory, 'logs');
    const logs = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
    expect([stdout, ...logs].join('\n')).not.toContain(PASSWORD);
  });
});
