import { LocalCluster, ROOT } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { sizesOf } from '../one-at-a-time/setups.js';
import { redisName, redisServer, startRedis } from '../peers/replica-sets.js';
import { withResources } from '../peers/resources.js';
import { installPeers } from '../peers/servers.js';
import type { Row } from '../report.js';
import { installPeerPackages, installSynod } from './environment.js';
import { PythonProcess } from './python-process.js';

export interface CeleryOptions {
  readonly rounds: number;
  /** The number of tasks in a backlog of 5 ms tasks. Default: 800. */
  readonly jobs: number | undefined;
  readonly coordinators: number | undefined;
}

const SCENARIO = 'celery';
const UNITS_BY_METRIC = {
  'backlog, 5 ms': 'tasks/s',
  'backlog, 5 ms, acks_late': 'tasks/s',
  'backlog, 50 ms': 'tasks/s',
  'backlog, 50 ms, acks_late': 'tasks/s',
  'delay()': 'ms',
  result: 'ms',
  'result, acks_late': 'ms',
  'chord of 1,000': 's',
  'worker memory': 'MiB',
  'worker processes': 'processes',
};

/** Compares one Celery application on Redis and Celery's worker with the same application on Synod. */
export function measureCelery({ rounds, jobs = 800, coordinators }: CeleryOptions): Promise<Row[]> {
  return withResources(async (keep) => {
    const python = installSynod(ROOT);
    const installed = installPeers('redis');
    const backend = keep(await redisServer(installed.servers.redis, ['--appendonly', 'no']));
    const common = { PYTHONPATH: installPeerPackages(python), CELERY_RESULT_BACKEND: `redis://${backend.address}` };
    const contenders: { name: string; env: NodeJS.ProcessEnv }[] = [];
    for (const size of sizesOf({ coordinators })) {
      const [broker] = await startRedis(installed, size, keep);
      contenders.push({ name: redisName(size), env: { CELERY_BROKER_URL: `redis://${broker.address}` } });
      const cluster = keep(await LocalCluster.start({ coordinators: size, agents: 0 }));
      const leader = await cluster.leader();
      const env = {
        CELERY_BROKER_URL: 'synod://',
        SYNOD_ADDRESS: cluster.httpOf(leader),
        GRPC_ADDRESS: cluster.addressOf(leader),
      };
      contenders.push({ name: `Synod, cluster of ${size}`, env });
    }

    const results = await takeTurns(SCENARIO, contenders, rounds, async ({ env }) => {
      const sender = new PythonProcess(python, ['measure_celery.py'], { ...common, ...env });
      try {
        return JSON.parse(await sender.ask(String(jobs))) as Figures;
      } finally {
        await sender.stop();
      }
    });
    return Object.entries(UNITS_BY_METRIC).flatMap(([metric, unit]) => comparedRows(SCENARIO, metric, unit, results));
  });
}
