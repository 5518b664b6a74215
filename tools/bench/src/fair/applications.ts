// The BullMQ program and the Celery application of `ordinary`, on Redis and in a fair queue.
import { ROOT, until } from '@synod/e2e';
import type { LocalCluster } from '@synod/e2e';
import { bullMqContender } from '../ordinary/bullmq-program.js';
import type { Application, Language, Testbed, WorkerSettings } from '../ordinary/contender.js';
import { CELERY_WORKER } from '../ordinary/peer-contenders.js';
import { bundleBullMqBackend } from '../peers/bundle-client.js';
import { redisName, startRedis } from '../peers/replica-sets.js';
import { installPeers } from '../peers/servers.js';
import { Program } from '../programs.js';
import { installPeerPackages, installSynod } from '../python/environment.js';
import { PythonProcess } from '../python/python-process.js';

type Bed = Pick<Testbed, 'endsFile' | 'keep'>;

export const SLOTS = { smallCustomers: 4, rate: 10 };
const CAPACITIES = Object.values(SLOTS);
const SYNOD_WORKER = ['-m', 'celery', '--app=ordinary_celery', 'synod-worker'];

export interface FairApplication extends Application {
  /** Lets the running jobs of this worker end, and removes the others. Unset on Redis, where all jobs are run. */
  readonly dropBacklog?: (capacity: number) => Promise<void>;
}

export async function startOnRedis(language: Language, bed: Bed): Promise<FairApplication> {
  const installed = installPeers('redis');
  const [{ address }] = await startRedis(installed, 1, bed.keep);
  const name = redisName(1);
  if (language === 'typescript')
    return startBullMq(name, { kind: 'bullmq-redis', address, packages: installed.packages }, bed);
  const env = { SERVER_URL: `redis://${address}` };
  const call = startCelery(CELERY_WORKER, env, env, bed);
  return {
    name,
    submit: (capacity, payloads) => call('send', `celery-${capacity}`, payloads),
    releaseBacklog: (capacity, payloads) => call('release_backlog', `celery-${capacity}`, payloads, 'always'),
  };
}

export async function startOnSynod(language: Language, cluster: LocalCluster, bed: Bed): Promise<FairApplication> {
  const { client } = cluster;
  const name = `Synod, cluster of ${cluster.addresses.length}`;
  const leader = await cluster.leader();
  const address = cluster.addressOf(leader);
  const queueOf = (capacity: number) => `${language === 'python' ? 'celery' : 'bullmq-fair'}-${capacity}`;
  for (const capacity of CAPACITIES) await client.queues.set(queueOf(capacity), { fair: true });

  async function whilePaused(capacity: number, work: (queue: string) => Promise<unknown>): Promise<void> {
    await client.queues.pause(queueOf(capacity));
    await work(queueOf(capacity));
    await client.queues.resume(queueOf(capacity));
  }

  const dropBacklog = (capacity: number) =>
    whilePaused(capacity, async (queue) => {
      await until('the running jobs', async () => (await client.queues.get(queue)).running === 0 || undefined);
      await client.bulk.cancel({ filter: { queue, states: ['ready'] } });
    });

  if (language === 'typescript') {
    const packages = bundleBullMqBackend(installPeers('redis').packages);
    return { ...(await startBullMq(name, { kind: 'bullmq-fair', address, packages }, bed)), dropBacklog };
  }
  const envOf = (server: string) => ({ SERVER_URL: 'synod://', SYNOD_ADDRESS: server });
  const call = startCelery(SYNOD_WORKER, envOf(address), envOf(cluster.httpOf(leader)), bed);
  return {
    name,
    submit: (capacity, payloads) => call('send', queueOf(capacity), payloads),
    releaseBacklog: (capacity, payloads) => whilePaused(capacity, (queue) => call('send', queue, payloads)),
    dropBacklog,
  };
}

async function startBullMq(
  name: string,
  backend: Pick<WorkerSettings, 'kind' | 'address' | 'packages'>,
  { endsFile, keep }: Bed,
): Promise<Application> {
  const settings = { ...backend, capacities: CAPACITIES, endsFile };
  keep(await Program.start('ordinary-workers', [JSON.stringify(settings)]));
  return bullMqContender(name, settings, () => ({ attempts: 3 }));
}

/** Starts the workers and a sender. Returns a function that calls a function of the sender. */
function startCelery(
  command: readonly string[],
  workerEnv: NodeJS.ProcessEnv,
  senderEnv: NodeJS.ProcessEnv,
  { endsFile, keep }: Bed,
): (...call: unknown[]) => Promise<unknown> {
  const python = installSynod(ROOT);
  const common = { PYTHONPATH: installPeerPackages(python), ENDS_FILE: endsFile };
  const failures = CAPACITIES.map((capacity) => {
    const flags = [`--concurrency=${capacity}`, `--queues=celery-${capacity}`, `--hostname=celery-${capacity}`];
    return keep(new PythonProcess(python, [...command, ...flags], { ...common, ...workerEnv })).failure;
  });
  const sender = keep(new PythonProcess(python, ['ordinary_celery.py'], { ...common, ...senderEnv }));
  return (...call) => Promise.race([sender.ask(JSON.stringify(call)), ...failures]);
}
