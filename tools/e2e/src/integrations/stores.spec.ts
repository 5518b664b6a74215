import { setTimeout as pause } from 'node:timers/promises';
import { findServer, memcachedKind, RealServer, redisKind, zooKeeperKind } from '@synod/conformance';
import { LoadUnderTest, LocalCluster, until, untilPasses } from '../index.js';
import { NO_VIOLATIONS } from '../harness/load-under-test.js';
import { outageMs } from '../harness/outage.js';

const OUTAGE_MS = outageMs(5);
/** The number of jobs that must run while the external stores are unreachable, to show that the cluster still works. */
const JOBS_IN_OUTAGE = 125;

const names = ['redis-server', 'memcached', 'zookeeper'] as const;
const describeWithServers = names.every((name) => 'path' in findServer(name)) ? describe : describe.skip;

describeWithServers('cluster (3 coordinators) with Redis, memcached and ZooKeeper', () => {
  let redis: RealServer;
  let others: readonly RealServer[];
  let cluster: LocalCluster;
  let finished: string;

  beforeAll(async () => {
    redis = await RealServer.start(redisKind());
    others = await Promise.all([memcachedKind(), zooKeeperKind()].map((kind) => RealServer.start(kind)));
    const [memcached, zooKeeper] = others.map(({ port }) => `127.0.0.1:${String(port)}`);
    const stores = [
      '--task-store',
      `redis://127.0.0.1:${String(redis.port)}`,
      '--record-cache',
      `memcached://${memcached}`,
    ];
    const coordinatorArgs = [
      ...stores,
      '--node-store',
      'zookeeper',
      '--zookeeper',
      `${zooKeeper}/test`,
      '--history-jobs',
      '100',
    ];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorArgs });
    finished = `synod:{${(await cluster.client.clusterStatus()).clusterId}}:finished`;
  });

  afterAll(async () => {
    LoadUnderTest.abortAll();
    await cluster.stop();
    await Promise.all([redis, ...others].map((server) => server.dispose()));
  });

  const problems = async (): Promise<string[]> => {
    const { members } = await cluster.client.clusterStatus();
    return members.flatMap(({ stores }) => stores.flatMap(({ use, problem }) => (problem === '' ? [] : [use]))).sort();
  };
  const inRedis = async (): Promise<number> => Number((await redis.ask(`ZCARD ${finished}`)).slice(1));

  it(`all of them down for ${String(OUTAGE_MS / 1_000)} s under load, then the leader killed: nothing waits, nothing is reassigned, each job is in Redis once`, async () => {
    const load = await LoadUnderTest.start(cluster);
    await load.servesAgain();
    await until('the first jobs are in Redis', async () => (await inRedis()) > 0 || undefined);
    await Promise.all([redis, ...others].map((server) => server.kill()));
    await Promise.all([load.runsMore(JOBS_IN_OUTAGE), pause(OUTAGE_MS)]);
    await untilPasses('the outage to be reported', async () => {
      expect(await problems()).toEqual(expect.arrayContaining(['nodeStore', 'taskStore']));
    });
    await Promise.all([redis, ...others].map((server) => server.start()));
    const leader = await cluster.leader();
    await cluster.process(leader).end('SIGKILL');
    await load.servesAgain();
    await cluster.startCoordinator(leader);
    const outcome = await load.finish();
    expect(outcome).toMatchObject({ ...NO_VIOLATIONS, reassigned: [] });
    await until('all jobs are in Redis', async () => (await inRedis()) >= outcome.acknowledged || undefined);
    expect(await inRedis()).toBe(outcome.acknowledged);
    await untilPasses('all is well', async () => {
      expect(await problems()).toEqual([]);
    });
  });

  it('a dead letter is in Redis as soon as it has ended', async () => {
    const before = await inRedis();
    await cluster.client.submit({ handler: { handler: 'nobody' }, scheduleToStartTimeoutMs: 1 });
    await until('its record', async () => (await inRedis()) > before || undefined);
  });

  it('while Redis is silent, the status names it and jobs are listed; afterwards it gets what it missed', async () => {
    const { client } = cluster;
    const before = await inRedis();
    await redis.freeze();
    try {
      const { jobId } = await client.submit({ handler: { handler: 'nobody' }, queue: 'silence' });
      await client.cancel(jobId);
      await untilPasses('the silence to be reported', async () => expect(await problems()).toContain('taskStore'));
      const listed: string[] = [];
      for await (const job of client.list({ queue: 'silence' })) listed.push(job.jobId);
      expect(listed).toEqual([jobId]);
    } finally {
      redis.thaw();
    }
    await until('its record', async () => (await inRedis()) > before || undefined);
  });

  it('a deleted job leaves Redis with its children', async () => {
    const { client } = cluster;
    const before = await inRedis();
    const { jobId } = await client.submit({ handler: { handler: 'nobody' }, array: { size: 2 } });
    await client.cancel(jobId);
    await until('their records', async () => (await inRedis()) === before + 3 || undefined);
    await client.delete(jobId);
    await expect(client.get(jobId)).rejects.toMatchObject({ code: 'notFound' });
    await until('their removal', async () => (await inRedis()) === before || undefined);
  });
});
