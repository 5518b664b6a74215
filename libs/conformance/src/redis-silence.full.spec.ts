import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { followOutboundTls } from '@synod/rpc';
import { openRedisTaskStore } from '@synod/task-store';
import type { FedTaskStore, TaskRecord } from '@synod/task-store';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { freePorts } from './free-ports.js';
import { findServer, RealServer, redisKind, sentinelKind } from './real-server.js';
import type { ServerKind } from './real-server.js';

const MIB = 2 ** 20;
const describeWithRedis = 'path' in findServer('redis-server') ? describe : describe.skip;

const cleanups: (() => unknown)[] = [];
afterAll(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

async function start(kind: ServerKind): Promise<RealServer> {
  const server = await RealServer.start(kind);
  cleanups.push(() => server.dispose());
  return server;
}

function startRedis(...settings: readonly string[]): Promise<RealServer> {
  return start(redisKind('--appendonly', 'no', '--repl-diskless-sync-delay', '0', ...settings));
}

/** Starts nodes that know each other, and have no slots yet. They never fail over by themselves. */
async function startClusterNodes(): Promise<readonly [RealServer, RealServer]> {
  const [firstBus = 0, secondBus = 0] = await freePorts(2);
  const settings = ['--cluster-enabled', 'yes', '--cluster-announce-ip', '127.0.0.1'];
  const patient = ['--cluster-node-timeout', String(HANG_LIMIT_MS)];
  const first = await startRedis(...settings, ...patient, '--cluster-port', String(firstBus));
  const second = await startRedis(...settings, ...patient, '--cluster-port', String(secondBus));
  await second.ask(`CLUSTER MEET 127.0.0.1 ${String(first.port)} ${String(firstBus)}`);
  return [first, second];
}

/** Starts a Cluster in which the node `own` has only the slot of the store's keys. */
async function startTwoShards() {
  const [own, other] = await startClusterNodes();
  const slot = Number((await own.ask('CLUSTER KEYSLOT silence')).slice(1));
  await own.ask(`CLUSTER ADDSLOTS ${String(slot)}`);
  await other.ask(`CLUSTER ADDSLOTSRANGE 0 ${String(slot - 1)} ${String(slot + 1)} 16383`);
  for (const node of [own, other]) await untilAnswers(node, 'CLUSTER INFO', 'cluster_state:ok');
  return { own, other, slot: String(slot) };
}

async function idOf(node: RealServer): Promise<string> {
  return (await node.ask('CLUSTER MYID')).split('\r\n')[1] ?? '';
}

function open(port: number, query = ''): FedTaskStore {
  const url = `redis://127.0.0.1:${String(port)}${query}`;
  const limits = { keptForMs: 3_600_000, maxRecordBytes: 64 * MIB };
  const store = openRedisTaskStore({ url, followTls: followOutboundTls, name: 'silence', ...limits });
  cleanups.push(() => store.close());
  return store;
}

function aRecord(jobId: string, sizeBytes = 10): TaskRecord {
  return { jobId, finishedAtMs: Date.now(), bytes: Buffer.alloc(sizeBytes, 'x') };
}

/** Repeats a check until it passes. */
async function eventually(check: () => Promise<unknown>): Promise<void> {
  for (const endsAt = Date.now() + HANG_LIMIT_MS; ; await pause(50)) {
    try {
      await check();
      return;
    } catch (error) {
      if (Date.now() > endsAt) throw error;
    }
  }
}

function untilAnswers(server: RealServer, question: string, answer: string): Promise<void> {
  return eventually(async () => expect(await server.ask(question)).toContain(answer));
}

/** Starts a proxy that passes on at most so many bytes a second in each direction, and returns its port. */
async function slowLinkTo(server: RealServer, upBytesPerSecond: number, downBytesPerSecond: number): Promise<number> {
  const throttle = (bytesPerSecond: number) =>
    async function* (chunks: AsyncIterable<Buffer>) {
      for await (const chunk of chunks) yield await pause((1_000 * chunk.length) / bytesPerSecond, chunk);
    };
  const proxy = createServer((client) => {
    const redis = connect(server.port, '127.0.0.1');
    pipeline(client, throttle(upBytesPerSecond), redis, () => undefined);
    pipeline(redis, throttle(downBytesPerSecond), client, () => undefined);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => proxy.close());
  return (proxy.address() as AddressInfo).port;
}

// These tests mostly wait, so they run together.
describeWithRedis('a task store in Redis', () => {
  test.concurrent('follows the Sentinels when the master goes silent, however often it is asked', async () => {
    const master = await startRedis();
    const replica = await startRedis('--replicaof', '127.0.0.1', String(master.port));
    await untilAnswers(replica, 'INFO replication', 'master_link_status:up');
    const sentinel = await start(sentinelKind(master.port, 3_000));
    await untilAnswers(sentinel, 'SENTINEL replicas main', 'master-link-status\r\n$2\r\nok');
    const store = open(sentinel.port, '?sentinel=main');
    await eventually(() => store.position());

    await master.freeze();
    const asking = setInterval(() => void store.position().catch(() => undefined), 200);
    cleanups.push(() => clearInterval(asking));
    await eventually(() => store.putRecords([aRecord('after')]));
    expect(await replica.ask('KEYS *:job:*')).toContain('after');
  });

  test.concurrent('leaves a master that still answers when the Sentinels name another one', async () => {
    const [former, current] = await Promise.all([startRedis(), startRedis()]);
    const sentinel = await start(sentinelKind(former.port, HANG_LIMIT_MS));
    const store = open(sentinel.port, '?sentinel=main');
    await eventually(() => store.position());

    await sentinel.ask('SENTINEL REMOVE main');
    await sentinel.ask(`SENTINEL MONITOR main 127.0.0.1 ${String(current.port)} 1`);
    await eventually(async () => {
      await store.putRecords([aRecord('after')]);
      expect(await current.ask('KEYS *:job:*')).toContain('after');
    });
  });

  test.concurrent('follows a Cluster when the master goes silent, though the URL names only that node', async () => {
    const [master, replica] = await startClusterNodes();
    await master.ask('CLUSTER ADDSLOTSRANGE 0 16383');
    await untilAnswers(replica, `CLUSTER REPLICATE ${await idOf(master)}`, 'OK');
    await untilAnswers(replica, 'INFO replication', 'master_link_status:up');
    // A replica is listed once it has received a write.
    await untilAnswers(master, 'SET any 1', 'OK');
    await untilAnswers(master, 'CLUSTER SLOTS', `:${String(replica.port)}`);
    const store = open(master.port, '?cluster=yes');
    await eventually(() => store.position());

    await master.freeze();
    await expect(store.putRecords([aRecord('during')])).rejects.toThrow('no answer within 3000 ms');
    await replica.ask('CLUSTER FAILOVER TAKEOVER');
    await eventually(() => store.putRecords([aRecord('after')]));
    expect(await store.listRecords({ limit: 10 })).toMatchObject([{ jobId: 'after' }]);
    expect(await replica.ask('KEYS *:job:*')).toContain('after');
  });

  test.concurrent('writes nothing while a Cluster moves its keys, and goes on at the new node', async () => {
    const { own, other, slot } = await startTwoShards();
    const store = open(own.port, '?cluster=yes');
    await eventually(() => store.feed([aRecord('before')], '', '1.0'));
    const move = async (...keys: readonly string[]) => {
      const names = keys.map((key) => `synod:{silence}:${key}`).join(' ');
      expect(await own.ask(`MIGRATE 127.0.0.1 ${String(other.port)} "" 0 60000 KEYS ${names}`)).toContain('OK');
    };

    await other.ask(`CLUSTER SETSLOT ${slot} IMPORTING ${await idOf(own)}`);
    await own.ask(`CLUSTER SETSLOT ${slot} MIGRATING ${await idOf(other)}`);
    await move('position');
    await eventually(() => expect(store.feed([aRecord('later')], '1.0', '2.0')).rejects.toThrow("moving Synod's keys"));
    await move('jobs', 'finished', 'job:before');
    for (const node of [other, own]) await node.ask(`CLUSTER SETSLOT ${slot} NODE ${await idOf(other)}`);
    await eventually(() => store.feed([aRecord('later')], '1.0', '2.0'));
    expect(await store.listRecords({ limit: 10 })).toMatchObject([{ jobId: 'later' }, { jobId: 'before' }]);
  });

  test.concurrent('reads evictions from the node of a Cluster that has its keys', async () => {
    const { own, other } = await startTwoShards();
    await own.ask('CONFIG SET maxmemory-policy volatile-ttl');
    const store = open(other.port, '?cluster=yes');
    await eventually(() => store.position());
    const answers = await Promise.all(Array.from({ length: 20 }, () => store.evictions()));
    expect(new Set(answers.map(({ policy }) => policy))).toEqual(new Set(['volatile-ttl']));
  });

  test.concurrent('gives up a large write to a silent server, and works again when the server is back', async () => {
    const server = await startRedis();
    const store = open(server.port);
    await eventually(() => store.position());
    await server.freeze();
    await expect(store.putRecords([aRecord('large', 32 * MIB)])).rejects.toThrow('no answer within');
    server.thaw();
    await eventually(async () => expect(await store.position()).toBe(''));
  });

  test.concurrent('learns to wait for a link that is too slow for its first assumption', async () => {
    const store = open(await slowLinkTo(await startRedis(), 100_000, MIB));
    await eventually(() => store.putRecords([aRecord('medium', 500_000)]));
    expect((await store.stats()).records).toBe(1);
  });

  test.concurrent('writes and reads a record of 64 MiB on a link that takes longer than any timeout', async () => {
    const store = open(await slowLinkTo(await startRedis(), 3 * MIB, 16 * MIB));
    await eventually(() => store.position());
    await store.putRecords([aRecord('large', 64 * MIB)]);
    await eventually(async () => expect((await store.getRecord('large'))?.length).toBe(64 * MIB));
  });
});
