import { setTimeout as pause } from 'node:timers/promises';
import { findConsul, findServer, memcachedKind, RealServer, redisKind, zooKeeperKind } from '@synod/conformance';
import { ConsulCluster, LoadUnderTest, LocalCluster } from '@synod/e2e';
import type { Row } from './report.js';

/** How long throughput is measured before an outage, and again during each stage of the outage. */
const PHASE_MS = 15_000;

/**
 * Measures throughput under a steady load of 50 jobs a second, before and during outages of the cluster's external
 * services.
 */
export async function measureOutages(): Promise<Row[]> {
  return [...(await measureConsulOutage()), ...(await measureStoreOutage())];
}

async function measureConsulOutage(): Promise<Row[]> {
  const consul = findConsul();
  if (!('path' in consul)) {
    process.stderr.write('skipped  outage of Consul: there is no Consul\n');
    return [];
  }
  const cluster = await LocalCluster.create({ coordinators: 3, agents: 0 });
  const consuls = await ConsulCluster.start(consul.path, cluster.directory, 2);
  try {
    await Promise.all(
      cluster.coordinatorIds().map((id, index) => {
        const url = consuls.clients[index % consuls.clients.length]?.url ?? '';
        return cluster.startCoordinator(id, ['--node-store', 'consul', '--consul', url]);
      }),
    );
    return await measureStages('Consul', cluster, {
      'its leader and an agent killed': async () => {
        const leader = await consuls.leader();
        await Promise.all([leader.kill(), consuls.clients[1]?.kill()]);
      },
      'all of it down': () => consuls.stop(),
    });
  } finally {
    await consuls.stop();
    await cluster.stop();
  }
}

async function measureStoreOutage(): Promise<Row[]> {
  const missing = (['redis-server', 'memcached', 'zookeeper'] as const).find((name) => !('path' in findServer(name)));
  if (missing !== undefined) {
    process.stderr.write(`skipped  outage of the stores: there is no ${missing}\n`);
    return [];
  }
  const redis = await RealServer.start(redisKind());
  const memcached = await RealServer.start(memcachedKind());
  const zooKeeper = await RealServer.start(zooKeeperKind());
  const servers = [redis, memcached, zooKeeper];
  const coordinatorArgs = [
    `--task-store=redis://127.0.0.1:${String(redis.port)}`,
    `--record-cache=memcached://127.0.0.1:${String(memcached.port)}`,
    '--node-store=zookeeper',
    `--zookeeper=127.0.0.1:${String(zooKeeper.port)}/bench`,
  ];
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorArgs });
  try {
    return await measureStages('Redis, memcached and ZooKeeper', cluster, {
      'all of them down': () => Promise.all(servers.map((server) => server.kill())),
    });
  } finally {
    await cluster.stop();
    await Promise.all(servers.map((server) => server.dispose()));
  }
}

/**
 * Measures throughput once before an outage. Then triggers each stage of the outage in turn, and measures again in each
 * stage.
 */
async function measureStages(
  scenario: string,
  cluster: LocalCluster,
  stages: Readonly<Record<string, () => Promise<unknown>>>,
): Promise<Row[]> {
  try {
    const load = await LoadUnderTest.start(cluster);
    await load.servesAgain();
    const before = await jobsPerSecond(load);
    const rows: Row[] = [{ scenario, metric: 'jobs, before the outage', value: before, unit: '1/s' }];
    for (const [stage, bringAbout] of Object.entries(stages)) {
      await bringAbout();
      const value = await jobsPerSecond(load);
      rows.push({ scenario, metric: `jobs, ${stage}`, value, unit: '1/s', times: value / before });
    }
    await load.finish();
    return rows;
  } finally {
    LoadUnderTest.abortAll();
  }
}

async function jobsPerSecond(load: LoadUnderTest): Promise<number> {
  const fromMs = performance.now();
  const ranBefore = load.ranAtMs.length;
  await pause(PHASE_MS);
  return ((load.ranAtMs.length - ranBefore) * 1_000) / (performance.now() - fromMs);
}
