import { LocalCluster } from '@synod/e2e';
import { appsOf, buildsBeside, THIS_BUILD } from '../life/build-cluster.js';
import { redisServer } from '../peers/replica-sets.js';
import type { Keep } from '../peers/resources.js';
import { installPeers } from '../peers/servers.js';
import { installPeerPackages, installSynod } from './environment.js';
import { PythonProcess } from './python-process.js';

/** One system in the comparison, with a server of its own. */
export interface Contender {
  readonly name: string;
  readonly producer: PythonProcess;
  readonly workers: readonly PythonProcess[];
  readonly serverPid: number;
}

interface Library {
  readonly name: string;
  /** The module in `programs` that defines the library's handler and producer. */
  readonly module: string;
  /** Python's arguments for each worker to start, so that this many processes run handlers. */
  readonly workers: (processes: number) => string[][];
}

const SYNOD: Library = {
  name: 'Synod',
  module: 'with_synod',
  workers: (processes) => [['-m', 'synod', 'worker', 'with_synod', `--processes=${processes}`]],
};

const CELERY: Library = {
  name: 'Celery',
  module: 'with_celery',
  workers: (processes) => [
    [
      '-m',
      'celery',
      '--app=with_celery',
      'worker',
      `--concurrency=${processes}`,
      '--without-gossip',
      '--without-mingle',
      '--without-heartbeat',
    ],
  ],
};

const RQ: Library = {
  name: 'RQ',
  module: 'with_rq',
  workers: (processes) => Array.from({ length: processes }, () => ['-m', 'with_rq']),
};

const REDIS_SETUPS = [
  { name: 'Redis flushing', flags: [] },
  { name: 'Redis in memory', flags: ['--appendonly', 'no'] },
];

/** Starts this build of Synod, the checkout `beside` if there is one, and then Celery and RQ on each setup of Redis. */
export async function startContenders(processes: number, beside: string | undefined, keep: Keep): Promise<Contender[]> {
  const startLibrary = (python: string, { module, workers }: Library, env: NodeJS.ProcessEnv) => ({
    workers: workers(processes).map((args) => keep(new PythonProcess(python, args, env))),
    producer: keep(new PythonProcess(python, ['produce.py', module], env)),
  });
  const contenders: Contender[] = [];

  for (const build of buildsBeside(beside).toReversed()) {
    const cluster = keep(await LocalCluster.start({ coordinators: 1, agents: 0, apps: appsOf(build.checkout) }));
    const env = { SYNOD_ADDRESS: cluster.addressOf('c1'), SERVER_URL: cluster.httpOf('c1') };
    const synod = startLibrary(installSynod(build.checkout), SYNOD, env);
    const name = build === THIS_BUILD ? SYNOD.name : `${SYNOD.name} (${build.name})`;
    contenders.push({ name, serverPid: cluster.process('c1').pid, ...synod });
    await Promise.race([cluster.workersOnline(1), ...synod.workers.map(({ failure }) => failure)]);
  }

  const python = installSynod(THIS_BUILD.checkout);
  const peerPackages = installPeerPackages(python);
  const { redis } = installPeers('redis').servers;
  for (const setup of REDIS_SETUPS) {
    for (const library of [CELERY, RQ]) {
      const server = keep(await redisServer(redis, setup.flags));
      const env = { SERVER_URL: `redis://${server.address}`, PYTHONPATH: peerPackages };
      const name = `${library.name}, ${setup.name}`;
      contenders.push({ name, serverPid: server.pid, ...startLibrary(python, library, env) });
    }
  }
  return contenders;
}
