import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LocalCluster, ROOT } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { bundleBullMqBackend } from '../peers/bundle-client.js';
import { redisServer } from '../peers/replica-sets.js';
import { withResources } from '../peers/resources.js';
import { installPeers } from '../peers/servers.js';
import type { Installed } from '../peers/servers.js';
import { synodBuilds } from '../peers/synod-builds.js';
import type { SynodBuild } from '../peers/synod-builds.js';
import { installSynod } from '../python/environment.js';
import type { Row } from '../report.js';
import { measureBullMqCalls } from './bullmq-calls.js';
import { measureCliCalls } from './cli-calls.js';
import { measureGroups, measureRevoke } from './python-calls.js';

export interface BreadthOptions {
  readonly rounds: number;
  readonly beside: string | undefined;
}

const SCENARIO = 'breadth';

/** Measures the CPU time of many different calls, on Redis and on each build of Synod. Each turn has a new server. */
export async function measureBreadth({ rounds, beside }: BreadthOptions): Promise<Row[]> {
  const installed = installPeers('redis');
  const builds = synodBuilds(beside).toReversed();
  const contenders = [
    { name: 'Redis', measure: () => measureRedis(installed) },
    ...builds.map((build) => ({ name: build.name, measure: () => measureSynod(build, installed.packages) })),
  ];
  const results = [...(await takeTurns(SCENARIO, contenders, rounds, ({ measure }) => measure()))];
  const metrics = new Set(results.flatMap(([, [figures = {}]]) => Object.keys(figures)));
  return [...metrics].flatMap((metric) => {
    const measured = results.filter(([, [figures = {}]]) => metric in figures);
    return comparedRows(SCENARIO, metric, 'CPU ms', new Map(measured));
  });
}

function measureRedis({ servers, packages }: Installed<'redis'>): Promise<Figures> {
  return withResources(async (keep) => {
    const { address, pid } = keep(await redisServer(servers.redis, []));
    return {
      ...(await measureBullMqCalls('redis', { addresses: [address], packages }, pid)),
      ...(await measureRevoke(installSynod(ROOT), { CELERY_BROKER_URL: `redis://${address}` }, pid)),
    };
  });
}

function measureSynod({ apps, checkout }: SynodBuild, peerPackages: string): Promise<Figures> {
  return withResources(async (keep) => {
    const python = installSynod(checkout);
    const packages = bundleBullMqBackend(peerPackages, checkout);
    // Results of 100 kB need a value store.
    const values = await mkdtemp(join(tmpdir(), 'synod-bench-values-'));
    keep({ stop: () => rm(values, { recursive: true, force: true }) });
    const coordinatorArgs = ['--value-store', values];
    const cluster = keep(await LocalCluster.start({ coordinators: 1, agents: 0, apps, coordinatorArgs }));
    const leader = await cluster.leader();
    const { pid } = cluster.process(leader);
    const grpc = cluster.addressOf(leader);
    const http = cluster.httpOf(leader);
    const celeryEnv = {
      CELERY_BROKER_URL: 'synod://',
      CELERY_BROKER_TRANSPORT: 'synod.celery:Transport',
      SYNOD_ADDRESS: http,
    };
    return {
      ...(await measureBullMqCalls('synod', { addresses: [grpc], packages }, pid)),
      ...(await measureRevoke(python, celeryEnv, pid, cluster.client)),
      ...(await measureGroups(python, { grpc, http }, pid)),
      ...(await measureCliCalls(cluster, apps, pid)),
    };
  });
}
