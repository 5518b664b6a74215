import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@synod/certificates';
import { followOutboundTls, refreshTlsFiles } from '@synod/rpc';
import { openRedisTaskStore } from '@synod/task-store';
import type { FedTaskStore } from '@synod/task-store';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { freePorts } from './free-ports.js';
import { findServer, RealServer, redisKind, sentinelKind } from './real-server.js';
import { taskStoreConformance } from './task-store-conformance.js';

const DAY_MS = 86_400_000;
const found = findServer('redis-server');

let names = 0;
const open = (url: string, name = `c${String((names += 1))}`): FedTaskStore =>
  // Keep records for a century. The shared test suite uses jobs that finished in 1970, which would otherwise expire at
  // once.
  openRedisTaskStore({ url, followTls: followOutboundTls, name, keptForMs: 100 * 365 * DAY_MS });

if ('missing' in found) {
  test.skip(`task store (redis): skipped, because ${found.missing}`, () => undefined);
} else {
  let server: Promise<RealServer> | undefined;
  let cluster: Promise<RealServer> | undefined;
  afterAll(async () => {
    await (await server)?.dispose();
    await (await cluster)?.dispose();
  });

  taskStoreConformance('redis', async () => {
    const { port } = await (server ??= RealServer.start(redisKind()));
    return subject(`redis://127.0.0.1:${String(port)}/1`);
  });

  taskStoreConformance('redis cluster', async () => {
    const { port } = await (cluster ??= startCluster());
    return subject(`redis://127.0.0.1:${String(port)}?cluster=yes`);
  });
}

function subject(url: string) {
  const name = `conformance-${String((names += 1))}`;
  let current = open(url, name);
  return {
    store: current,
    reopen: async () => {
      await current.close();
      return (current = open(url, name));
    },
    dispose: () => current.close(),
  };
}

/** Starts a Redis Cluster with a single node. */
async function startCluster(): Promise<RealServer> {
  const [busPort = 0] = await freePorts(1);
  const started = await RealServer.start(
    redisKind('--cluster-enabled', 'yes', '--cluster-port', String(busPort), '--cluster-announce-ip', '127.0.0.1'),
  );
  await started.ask('CLUSTER ADDSLOTSRANGE 0 16383');
  await until(async () => (await started.ask('CLUSTER INFO')).includes('cluster_state:ok'));
  return started;
}

const itself = 'path' in found ? describe : describe.skip;

itself('task store (redis) that is fed', () => {
  const batch = (from: number, count: number, bytes = 10) =>
    Array.from({ length: count }, (_none, index) => ({
      jobId: `j${String(from + index)}`,
      finishedAtMs: Date.now(),
      bytes: Buffer.alloc(bytes, 'x'),
    }));
  const servers: RealServer[] = [];
  const stores: FedTaskStore[] = [];
  const start = async (...settings: readonly string[]): Promise<RealServer> => {
    const server = await RealServer.start(redisKind(...settings));
    servers.push(server);
    return server;
  };
  const openAt = (rest: string): FedTaskStore => {
    const store = open(`redis://${rest}`);
    stores.push(store);
    return store;
  };
  afterEach(async () => {
    await Promise.all(stores.splice(0).map((store) => store.close()));
    await Promise.all(servers.splice(0).map((server) => server.dispose()));
  });

  test('takes what follows its position and nothing else, and knows it after a crash', async () => {
    // Make Redis flush every write. By default it postpones writes while a slow disk is busy, and could lose them in a
    // crash.
    const server = await start('--appendfsync', 'always');
    const store = openAt(`127.0.0.1:${String(server.port)}`);
    expect(await store.position()).toBe('');
    expect(await store.feed(batch(0, 3), '', '7.0')).toBe('7.0');
    expect(await store.feed(batch(3, 3), '', '8.0')).toBe('7.0');
    await server.kill();
    await expect(store.feed(batch(3, 3), '7.0', '8.0')).rejects.toMatchObject({ code: 'unavailable' });
    await server.start();
    expect(await eventually(() => store.position())).toBe('7.0');
    expect(await store.feed(batch(3, 3), '7.0', '8.0')).toBe('8.0');
    expect((await store.stats()).records).toBe(6);
  });

  test('says which jobs are due, and deletes a job with its children, however many they are', async () => {
    const store = openAt(`127.0.0.1:${String((await start()).port)}`);
    const [kept, parent, step, ...items] = batch(0, 2_503).map(({ jobId }) => jobId) as [
      string,
      string,
      string,
      ...string[],
    ];
    await store.feed(batch(0, 2_503), '', '1.0');
    await store.putNotes([
      { jobId: kept, dueAtMs: 5 },
      { jobId: kept },
      { jobId: parent, dueAtMs: 10 },
      { jobId: step, parentId: parent },
      ...items.map((jobId) => ({ jobId, parentId: step })),
    ]);
    expect(await store.dueRecords(9, { limit: 10 })).toEqual([]);
    expect(await store.dueRecords(10, { limit: 10 })).toMatchObject([{ jobId: parent }]);
    await store.deleteRecords([parent]);
    expect(await store.listRecords({ limit: 10 })).toMatchObject([{ jobId: kept }]);
    expect(await store.dueRecords(10, { limit: 10 })).toEqual([]);
  });

  test('a note gives an existing record the current lifetime', async () => {
    const server = await start();
    let keptForMs = DAY_MS;
    const url = `redis://127.0.0.1:${String(server.port)}`;
    const store = openRedisTaskStore({ url, followTls: followOutboundTls, name: 'longer', keptForMs: () => keptForMs });
    stores.push(store);
    await store.putRecords(batch(0, 1));
    keptForMs = 90 * DAY_MS;
    await store.putNotes([{ jobId: 'j0' }]);
    expect(Number((await server.ask('PTTL synod:{longer}:job:j0')).slice(1))).toBeGreaterThan(89 * DAY_MS);
  });

  test('a full one takes nothing of a batch, says why, and takes it when there is room', async () => {
    const server = await start('--maxmemory-policy', 'noeviction');
    const store = openAt(`127.0.0.1:${String(server.port)}`);
    await store.feed(batch(0, 4, 1_000_000), '', '1.0');
    await server.ask('CONFIG SET maxmemory 1mb');
    await expect(store.feed(batch(4, 2), '1.0', '2.0')).rejects.toThrow(/full \(maxmemory\)/);
    expect([await store.position(), (await store.stats()).records]).toEqual(['1.0', 4]);
    await server.ask('CONFIG SET maxmemory 0');
    expect(await store.feed(batch(4, 2), '1.0', '2.0')).toBe('2.0');
  });

  test('a full one refuses a blob whole, but deletes blobs and records, and takes notes about its records', async () => {
    const server = await start('--maxmemory-policy', 'noeviction');
    const store = openAt(`127.0.0.1:${String(server.port)}`);
    await store.feed(batch(0, 3), '', '1.0');
    await store.putBlob('old', Buffer.from('x'));
    await server.ask('CONFIG SET maxmemory 1');
    await expect(store.putBlob('new', Buffer.from('x'))).rejects.toThrow(/full \(maxmemory\)/);
    await store.deleteBlob('old');
    await store.putNotes([{ jobId: 'j0', dueAtMs: 1 }]);
    expect(await store.dueRecords(1, { limit: 10 })).toMatchObject([{ jobId: 'j0' }]);
    await store.deleteRecords(['j0']);
    await store.prune({ maxRecords: 1 });
    expect(await store.stats()).toEqual({ records: 1, blobs: 0, blobBytes: 0 });
  });

  test('one that makes room by itself says how much it dropped', async () => {
    const server = await start('--maxmemory', '4mb', '--maxmemory-policy', 'volatile-ttl');
    const store = openAt(`127.0.0.1:${String(server.port)}`);
    for (let at = 0; at < 8; at += 1)
      await store.feed(batch(at, 1, 900_000), at === 0 ? '' : `${String(at)}.0`, `${String(at + 1)}.0`);
    const { policy, evictedKeys } = await store.evictions();
    expect([policy, evictedKeys > 3]).toEqual(['volatile-ttl', true]);
    const listed = await store.listRecords({ limit: 10 });
    expect(listed.filter(({ bytes }) => bytes === undefined)).toHaveLength(evictedKeys);
  });

  test('Sentinels lead to the master, also after it died', async () => {
    const master = await start();
    const replica = await start('--replicaof', `127.0.0.1 ${String(master.port)}`);
    // Use a long timeout, so that Sentinel doesn't mistake a stall of the test machine for a dead master.
    const sentinel = await RealServer.start(sentinelKind(master.port, 5_000));
    servers.push(sentinel);
    const store = openAt(`127.0.0.1:${String(sentinel.port)}?sentinel=main`);
    await store.feed(batch(0, 5), '', '5.0');
    // Wait until the Redis replica has all 8 keys: five job records, two lists of jobs, and the marker of how far jobs
    // have been copied.
    await until(async () => (await replica.ask('DBSIZE')).includes(':8'));
    await until(async () => (await sentinel.ask('INFO sentinel')).includes('slaves=1'));
    await master.kill();
    expect(await eventually(() => store.feed(batch(5, 5), '5.0', '10.0'))).toBe('10.0');
    expect((await store.stats()).records).toBe(10);
    expect(await replica.ask('ROLE')).toContain('master');
  });

  test('a user needs no more rights than the documentation says', async () => {
    const server = await start();
    const rights = '~synod:* +@read +@write +@scripting +@connection +info';
    expect(await server.ask(`ACL SETUSER synod on >secret ${rights}`)).toContain('OK');
    const store = openAt(`synod:secret@127.0.0.1:${String(server.port)}`);
    await store.feed(batch(0, 2), '', '1.0');
    await store.putBlob('j0/log', Buffer.from('x'));
    expect(await store.prune({ maxRecords: 1 })).toBe(1);
    expect([(await store.evictions()).policy, (await store.listRecords({ limit: 5 })).length]).toEqual([
      'noeviction',
      1,
    ]);
  });

  test('with TLS it is checked by its authority, and shown a certificate, also after both were replaced', async () => {
    const server = await start();
    const validForMs = 3_600_000;
    const authority = await createAuthority(validForMs);
    const request = { role: 'coordinator', name: 'redis', hosts: ['127.0.0.1'], validForMs } as const;
    const own = await issueCertificate(authority, request);
    const file = (name: string, text: string): string => {
      writeFileSync(join(server.directory, name), text);
      return join(server.directory, name);
    };
    const ca = file('ca.pem', authority.cert);
    const cert = file('cert.pem', own.cert);
    const key = file('key.pem', own.key);
    const [port = 0] = await freePorts(1);
    const settings = [
      `tls-ca-cert-file ${ca}`,
      `tls-cert-file ${cert}`,
      `tls-key-file ${key}`,
      `tls-port ${String(port)}`,
    ];
    expect(await server.ask(`CONFIG SET ${settings.join(' ')}`)).toContain('OK');
    const secure = open(`rediss://127.0.0.1:${String(port)}?ca=${ca}&cert=${cert}&key=${key}`);
    const stranger = open(`rediss://127.0.0.1:${String(port)}?cert=${cert}&key=${key}`);
    stores.push(secure, stranger);
    expect(await secure.position()).toBe('');
    await expect(stranger.position()).rejects.toMatchObject({ code: 'unavailable' });

    const successor = await createAuthority(validForMs);
    const renewed = await issueCertificate(successor, request);
    const serverFiles = [
      `tls-ca-cert-file ${file('next-ca.pem', successor.cert)}`,
      `tls-cert-file ${file('next-cert.pem', renewed.cert)}`,
      `tls-key-file ${file('next-key.pem', renewed.key)}`,
    ];
    file('ca.pem', successor.cert);
    file('cert.pem', renewed.cert);
    file('key.pem', renewed.key);
    refreshTlsFiles();
    expect(await server.ask(`CONFIG SET ${serverFiles.join(' ')}`)).toContain('OK');
    expect(await server.ask('CLIENT KILL TYPE normal')).toMatch(/[1-9]/);
    await until(() =>
      secure.position().then(
        () => true,
        () => false,
      ),
    );
  });

  test('an unknown user is reported', async () => {
    const server = await start();
    await server.ask('CONFIG SET requirepass secret');
    await expect(openAt(`127.0.0.1:${String(server.port)}`).position()).rejects.toThrow(/refuses the user/);
    await expect(openAt(`:wrong@127.0.0.1:${String(server.port)}`).position()).rejects.toThrow(/refuses the user/);
    expect(await openAt(`:secret@127.0.0.1:${String(server.port)}`).position()).toBe('');
  });
});

async function until(isSo: () => Promise<boolean>): Promise<void> {
  const endsAt = Date.now() + HANG_LIMIT_MS;
  while (!(await isSo())) if (Date.now() > endsAt) throw new Error('not in time');
}

/** Retries a request until the store is reachable again, and returns the first successful result. */
async function eventually<Value>(ask: () => Promise<Value>): Promise<Value> {
  for (const endsAt = Date.now() + HANG_LIMIT_MS; ;) {
    try {
      return await ask();
    } catch (error) {
      if (Date.now() > endsAt) throw error;
    }
  }
}
