import { setTimeout as pause } from 'node:timers/promises';
import { followOutboundTls } from '@synod/rpc';
import { cacheRecords, openRedisTaskStore } from '@synod/task-store';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { findServer, memcachedKind, RealServer, redisKind } from './real-server.js';
import { taskStoreConformance } from './task-store-conformance.js';

const missing = (['redis-server', 'memcached'] as const).flatMap((name) => {
  const found = findServer(name);
  return 'missing' in found ? [found.missing] : [];
});
const SERVERS = 3;
const KEPT_FOR_MS = 1e13;
let names = 0;

if (missing.length > 0) {
  test.skip(`task store (memcached before redis): skipped, because ${missing.join('; ')}`, () => undefined);
} else {
  let redis: RealServer;
  let caches: readonly RealServer[];
  beforeAll(async () => {
    redis = await RealServer.start(redisKind());
    caches = await Promise.all(Array.from({ length: SERVERS }, () => RealServer.start(memcachedKind())));
  });
  afterAll(() => Promise.all([redis, ...caches].map((server) => server.dispose())));

  const open = (name: string, patienceMs = HANG_LIMIT_MS) => {
    const store = openRedisTaskStore({
      url: `redis://127.0.0.1:${String(redis.port)}`,
      followTls: followOutboundTls,
      name,
      keptForMs: KEPT_FOR_MS,
    });
    const url = `memcached://${caches.map(({ port }) => `127.0.0.1:${String(port)}`).join(',')}`;
    const reads = jest.spyOn(store, 'getRecord');
    return { store: cacheRecords(store, { url, name, patienceMs }), reads };
  };

  taskStoreConformance('memcached before redis', async () => {
    const name = `cached-${String((names += 1))}`;
    let current = open(name).store;
    return {
      store: current,
      reopen: async () => {
        await current.close();
        return (current = open(name).store);
      },
      dispose: () => current.close(),
    };
  });

  test('records are read from the cache; without one of three servers all are still there, and its third alone costs more', async () => {
    const { store, reads } = open('share');
    const jobIds = Array.from({ length: 900 }, (_none, index) => `j${String(index)}`);
    await store.putRecords(jobIds.map((jobId) => ({ jobId, finishedAtMs: Date.now(), bytes: Buffer.from(jobId) })));
    const readAll = async (): Promise<number> => {
      reads.mockClear();
      for (const jobId of jobIds) expect(Buffer.from((await store.getRecord(jobId)) ?? []).toString()).toBe(jobId);
      return reads.mock.calls.length;
    };
    expect(await readAll()).toBe(900);
    expect(await readAll()).toBe(0);
    await caches[1]?.kill();
    const lost = await readAll();
    expect([lost > 200, lost < 400, await readAll()]).toEqual([true, true, lost]);
    expect(store.cacheProblem()).toContain(`127.0.0.1:${String(caches[1]?.port)}`);
    await caches[1]?.start();
    await store.close();
  });

  test('servers that are back are reported as healthy, though nothing is read', async () => {
    const { store } = open('back');
    await Promise.all(caches.map((cache) => cache.kill()));
    await store.getRecord('a');
    expect(store.cacheProblem()).not.toBe('');
    await Promise.all(caches.map((cache) => cache.start()));
    const endsAtMs = Date.now() + HANG_LIMIT_MS;
    while (store.cacheProblem() !== '' && Date.now() < endsAtMs) await pause(50);
    expect(store.cacheProblem()).toBe('');
    await store.close();
  });

  test('a server that goes silent is reported, and its records are read from Redis', async () => {
    const { store } = open('silent', 100);
    await store.putRecords([{ jobId: 'a', finishedAtMs: Date.now(), bytes: Buffer.from('record') }]);
    await store.getRecord('a');
    for (const cache of caches) await cache.freeze();
    try {
      expect(Buffer.from((await store.getRecord('a')) ?? []).toString()).toBe('record');
      expect(store.cacheProblem()).toContain('it does not answer in time');
    } finally {
      for (const cache of caches) cache.thaw();
      await store.close();
    }
  });

  test('a record that changed is not read as it was', async () => {
    const { store } = open('changes');
    const put = (text: string) => store.putRecords([{ jobId: 'a', finishedAtMs: 1, bytes: Buffer.from(text) }]);
    for (const text of ['first', 'second', 'third']) {
      await put(text);
      expect(Buffer.from((await store.getRecord('a')) ?? []).toString()).toBe(text);
    }
    await store.close();
  });
}
