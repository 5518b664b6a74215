import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { createAuthority, issueCertificate } from '@synod/certificates';
import { followOutboundTls } from '@synod/rpc';
import { openRedisTaskStore } from '@synod/task-store';
import type { FedTaskStore } from '@synod/task-store';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { freePorts } from './free-ports.js';
import { findServer, RealServer, redisKind, sentinelKind } from './real-server.js';
import type { ServerKind } from './real-server.js';

const HOUR_MS = 3_600_000;
const describeWithRedis = 'path' in findServer('redis-server') ? describe : describe.skip;

const directory = mkdtempSync(join(tmpdir(), 'synod-redis-tls-'));
const ca = join(directory, 'ca.pem');
const cleanups: (() => unknown)[] = [];
let authority: Awaited<ReturnType<typeof createAuthority>>;

beforeAll(async () => {
  authority = await createAuthority(HOUR_MS);
  writeFileSync(ca, authority.cert);
});
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function start(kind: ServerKind): Promise<RealServer> {
  // Any complete line shows that the server is ready, also one that asks for a password.
  const server = await RealServer.start({ ...kind, answer: '\r\n' });
  cleanups.push(() => server.dispose());
  return server;
}

function startSentinel(masterPort: number, ...settings: readonly string[]): Promise<RealServer> {
  return start(sentinelKind(masterPort, HANG_LIMIT_MS, settings));
}

function certificateFor(host: string) {
  return issueCertificate(authority, { role: 'coordinator', name: 'redis', hosts: [host], validForMs: HOUR_MS });
}

/** Returns a free port, and the settings that serve TLS there with a certificate for `host` alone. */
async function tlsPort(host: string, clientCertificates = 'no') {
  const [port = 0] = await freePorts(1);
  const issued = await certificateFor(host);
  const cert = join(directory, `${String(port)}.pem`);
  const key = join(directory, `${String(port)}.key`);
  writeFileSync(cert, issued.cert);
  writeFileSync(key, issued.key);
  const lines = [
    `tls-port ${String(port)}`,
    `tls-cert-file ${cert}`,
    `tls-key-file ${key}`,
    `tls-ca-cert-file ${ca}`,
    `tls-auth-clients ${clientCertificates}`,
  ];
  return { port, lines, args: lines.flatMap((line) => `--${line}`.split(' ')), client: `cert=${cert}&key=${key}` };
}

async function startCluster(...settings: readonly string[]): Promise<RealServer> {
  const [busPort = 0] = await freePorts(1);
  const cluster = ['--cluster-enabled', 'yes', '--cluster-port', String(busPort), '--cluster-announce-ip', '127.0.0.1'];
  const server = await start(redisKind(...cluster, ...settings));
  await server.ask('CLUSTER ADDSLOTSRANGE 0 16383');
  return server;
}

function open(url: string): FedTaskStore {
  const store = openRedisTaskStore({ url, followTls: followOutboundTls, name: 'setups', keptForMs: HOUR_MS });
  cleanups.push(() => store.close());
  return store;
}

/** Repeats a check until it passes. On a slow machine, a request may time out before its real outcome is known. */
async function eventually(check: () => Promise<void>): Promise<void> {
  for (const endsAt = Date.now() + HANG_LIMIT_MS; ;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > endsAt) throw error;
    }
  }
}

function expectWorks(url: string): Promise<void> {
  const store = open(url);
  return eventually(async () => expect(await store.feed([], '', '1.0')).toBe('1.0'));
}

function expectFails(url: string, reason: RegExp): Promise<void> {
  const store = open(url);
  return eventually(() => expect(store.position()).rejects.toThrow(reason));
}

describeWithRedis('Sentinels with a password', () => {
  const user = (password: string): string => `synod on >${password}`;
  const sentinelUser = (password: string): string[] => [
    'user default off',
    `user ${user(password)} +sentinel|get-master-addr-by-name +sentinel|sentinels`,
  ];

  async function startGroup(...sentinelSettings: readonly string[]): Promise<string> {
    const master = await start(redisKind());
    await master.ask(`ACL SETUSER ${user('data')} ~synod:* +@read +@write +@scripting +@connection +info`);
    await master.ask('CONFIG SET requirepass data');
    const sentinel = await startSentinel(master.port, 'sentinel auth-pass main data', ...sentinelSettings);
    return `127.0.0.1:${String(sentinel.port)}?sentinel=main`;
  }

  test.each([
    ['the password of the data nodes', ['requirepass data'], ':data', ''],
    ['the ACL user of the data nodes', sentinelUser('data'), 'synod:data', ''],
    ['a password of their own', ['requirepass a+b'], ':data', '&sentinel-password=a+b'],
    ['an ACL user of their own', sentinelUser('own'), ':data', '&sentinel-user=synod&sentinel-password=own'],
    ['none, although the data nodes have a password', [], ':data', ''],
    ['none, although the data nodes have an ACL user', [], 'synod:data', ''],
  ])('lead to the master when they want %s', async (_title, settings, credentials, parameters) => {
    await expectWorks(`redis://${credentials}@${await startGroup(...settings)}${parameters}`);
  });

  test('an error says whether a Sentinel or the master refuses, and why', async () => {
    const group = await startGroup('requirepass own');
    await expectFails(`redis://${group}`, /Sentinel 127\S+ it refuses the user \(NOAUTH.*sentinel-password/);
    await expectFails(`redis://:data@${group}`, /Sentinel 127\S+ it refuses the user \(WRONGPASS.*sentinel-password/);
    await expectFails(`redis://:wrong@${group}&sentinel-password=own`, /refuses the user of --task-store: WRONGPASS/);
    await expectFails(`redis://${group}2&sentinel-password=own`, /monitors no master named main2/);
  });

  test('a Sentinel that hangs or is down is skipped', async () => {
    const master = await start(redisKind());
    const frozen = await startSentinel(master.port);
    const down = await startSentinel(master.port);
    const healthy = await startSentinel(master.port);
    await frozen.freeze();
    await down.kill();
    const hosts = [frozen, down, healthy].map(({ port }) => `127.0.0.1:${String(port)}`);
    await expectWorks(`redis://${hosts.join(',')}?sentinel=main`);
    await expectFails(`redis://127.0.0.1:${String(down.port)}?sentinel=main`, /ECONNREFUSED/);
    await expectFails(`redis://127.0.0.1:${String(master.port)}?sentinel=main`, /it is no Sentinel/);
  });
});

describeWithRedis('Sentinels with TLS', () => {
  test('lead to a master that they announce by IP address, with client certificates and a password', async () => {
    const masterTls = await tlsPort('localhost', 'yes');
    const sentinelTls = await tlsPort('localhost', 'yes');
    await start(redisKind(...masterTls.args, '--requirepass', 'secret'));
    await startSentinel(masterTls.port, ...sentinelTls.lines, 'tls-replication yes', 'requirepass secret');
    const group = `:secret@localhost:${String(sentinelTls.port)}?sentinel=main`;
    await expectWorks(`rediss://${group}&ca=${ca}&${masterTls.client}`);
    await expectFails(`rediss://${group}&${masterTls.client}`, /Sentinel localhost\S+ its certificate isn't trusted/);
    await expectFails(`rediss://${group}&ca=${ca}`, /cert=FILE&key=FILE/);
    await expectFails(`redis://${group}`, /use rediss:/);
  });

  test("don't vouch for a master whose certificate is for another host", async () => {
    const masterTls = await tlsPort('other.test');
    const sentinelTls = await tlsPort('localhost');
    await start(redisKind(...masterTls.args));
    await startSentinel(masterTls.port, ...sentinelTls.lines, 'tls-replication yes');
    await expectFails(`rediss://localhost:${String(sentinelTls.port)}?sentinel=main&ca=${ca}`, /does not match/);
  });

  test('may be without it in front of a master with TLS, but get a password only if the URL allows that', async () => {
    const tls = await tlsPort('127.0.0.1');
    await start(redisKind(...tls.args, '--requirepass', 'secret'));
    const urlOf = ({ port }: RealServer) => `rediss://:secret@127.0.0.1:${String(port)}?sentinel=main&ca=${ca}`;
    const anonymous = urlOf(await startSentinel(tls.port));
    const guarded = urlOf(await startSentinel(tls.port, 'requirepass secret'));
    await Promise.all([
      expectWorks(anonymous),
      expectFails(`${anonymous}&sentinel-tls=yes`, /doesn't answer the TLS handshake/),
      expectFails(guarded, /sentinel-tls=no/),
      expectWorks(`${guarded}&sentinel-tls=no`),
    ]);
  });
});

describeWithRedis('Redis Cluster', () => {
  test.each([
    ['IP address', []],
    ['name', ['--cluster-announce-hostname', 'localhost', '--cluster-preferred-endpoint-type', 'hostname']],
  ])('with TLS is reached by name when it announces its nodes by %s', async (_title, settings) => {
    const tls = await tlsPort('localhost');
    await startCluster(...tls.args, '--tls-cluster', 'yes', ...settings);
    await expectWorks(`rediss://localhost:${String(tls.port)}?cluster=yes&ca=${ca}`);
  });

  test('an error names its cause', async () => {
    const tls = await tlsPort('localhost');
    const guarded = await startCluster(...tls.args, '--tls-cluster', 'yes');
    await guarded.ask('CONFIG SET requirepass secret');
    const incomplete = await startCluster();
    await incomplete.ask('CLUSTER DELSLOTS 0');
    const single = await start(redisKind());
    const urlOf = ({ port }: RealServer) => `redis://127.0.0.1:${String(port)}?cluster=yes`;
    await Promise.all([
      expectFails(`rediss://localhost:${String(tls.port)}?cluster=yes`, /certificate isn't trusted/),
      expectFails(`rediss://127.0.0.1:${String(tls.port)}?cluster=yes&ca=${ca}`, /does not match/),
      expectFails(urlOf(guarded), /refuses the user/),
      expectFails(urlOf(incomplete), /cluster_state:ok/),
      expectFails(urlOf(single), /it is no Redis Cluster/),
    ]);
  });
});

describeWithRedis('a single Redis with TLS', () => {
  test('is reached through a proxy that routes by the name that the client sends (SNI)', async () => {
    const { port } = await start(redisKind());
    const { cert, key } = await certificateFor('localhost');
    const proxy = createServer({ cert, key }, (socket) => {
      if ('servername' in socket && socket.servername === 'localhost')
        pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined);
      else socket.destroy();
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    cleanups.push(() => proxy.close());
    await expectWorks(`rediss://localhost:${String((proxy.address() as AddressInfo).port)}?ca=${ca}`);
  });

  test('an error says when only one side uses TLS', async () => {
    const tls = await tlsPort('localhost');
    const { port } = await start(redisKind(...tls.args));
    await Promise.all([
      expectFails(`rediss://localhost:${String(port)}?ca=${ca}`, /use redis:/),
      expectFails(`redis://localhost:${String(tls.port)}`, /use rediss:/),
    ]);
  });
});
