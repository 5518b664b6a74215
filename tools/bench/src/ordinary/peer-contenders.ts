import { ROOT } from '@synod/e2e';
import { redisName, redisServer, startRedis } from '../peers/replica-sets.js';
import { installPeers } from '../peers/servers.js';
import { Program } from '../programs.js';
import { installPeerPackages, installSynod } from '../python/environment.js';
import { PythonProcess } from '../python/python-process.js';
import { bullMqContenders } from './bullmq-program.js';
import { CAPACITIES } from './contender.js';
import type { Contender, Testbed, WorkerSettings } from './contender.js';

export const CELERY_WORKER = [
  '-m',
  'celery',
  '--app=ordinary_celery',
  'worker',
  '--without-gossip',
  '--without-mingle',
];

export async function startBullMq(copies: number, { endsFile, route, keep }: Testbed): Promise<Contender[]> {
  const installed = installPeers('redis');
  const { packages } = installed;
  const [{ address }] = await startRedis(installed, copies, keep);
  const settings: WorkerSettings = {
    kind: 'bullmq-redis',
    capacities: CAPACITIES,
    address: await route(address),
    packages,
    endsFile,
  };
  keep(await Program.start('ordinary-workers', [JSON.stringify(settings)]));
  return bullMqContenders(`BullMQ, ${redisName(copies)}`, { ...settings, address });
}

export async function startCelery({ endsFile, route, keep }: Testbed): Promise<Contender[]> {
  const python = installSynod(ROOT);
  const env = { PYTHONPATH: installPeerPackages(python), ENDS_FILE: endsFile };
  const start = (args: readonly string[], address: string) =>
    keep(new PythonProcess(python, args, { ...env, SERVER_URL: `redis://${address}` }));
  const redis = keep(await redisServer(installPeers('redis').servers.redis, []));
  const routed = await route(redis.address);
  const failures = CAPACITIES.map((capacity) => {
    const name = `celery-${capacity}`;
    return start([...CELERY_WORKER, `--concurrency=${capacity}`, `--queues=${name}`, `--hostname=${name}`], routed)
      .failure;
  });
  const producer = start(['ordinary_celery.py'], redis.address);
  const contender = (name: string, appendfsync: string): Contender => ({
    name,
    // Neither Python nor Redis compiles code as it runs.
    warmUpJobs: 200,
    releaseBacklog: (capacity, payloads) =>
      Promise.race([
        producer.ask(JSON.stringify(['release_backlog', `celery-${capacity}`, payloads, appendfsync])),
        ...failures,
      ]),
  });
  return [
    contender('Celery, 1 Redis that flushes always', 'always'),
    contender('Celery, 1 Redis that never flushes', 'no'),
  ];
}
