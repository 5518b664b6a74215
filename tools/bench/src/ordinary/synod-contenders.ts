import { defineHandler } from '@synod/client';
import { LocalCluster, ROOT, until } from '@synod/e2e';
import type { Setup } from '../one-at-a-time/setups.js';
import { bundleBullMqBackend } from '../peers/bundle-client.js';
import type { Keep } from '../peers/resources.js';
import { installPeers } from '../peers/servers.js';
import { Program } from '../programs.js';
import { installSynod } from '../python/environment.js';
import { PythonProcess } from '../python/python-process.js';
import { bullMqContenders } from './bullmq-program.js';
import { CAPACITIES } from './contender.js';
import type { Contender, Language, Payload, QueueKind, Testbed, WorkerSettings } from './contender.js';
import { routedNetwork } from './network.js';
import type { Route } from './network.js';

/** These limits are checked for each job, but leave enough jobs to fill the largest worker. */
const FAIR_QUEUE = { fair: true, maxRunning: 100, maxRunningPerKey: 5 };
const LIMIT_KEYS = 20;
const BATCH_JOBS = 500;
const MAX_PYTHON_PROCESSES = 2;

/** A cluster that serves the workers of both languages, so that it warms up only once. */
export class SynodSystem {
  private constructor(
    private readonly setup: Setup,
    private readonly cluster: LocalCluster,
  ) {}

  static async start(setup: Setup, route: Route, keep: Keep): Promise<SynodSystem> {
    const { coordinators, apps } = setup;
    const network = await routedNetwork(coordinators, route);
    const cluster = keep(await LocalCluster.start({ coordinators, agents: 0, apps, network }));
    await cluster.client.queues.set('fair', FAIR_QUEUE);
    return new SynodSystem(setup, cluster);
  }

  async startContenders(language: Language, queues: readonly QueueKind[], testbed: Testbed): Promise<Contender[]> {
    const { name, checkout } = this.setup;
    const kind = language === 'python' ? 'python' : 'synod';
    await (kind === 'python' ? this.startPythonWorkers(testbed) : this.startTypeScriptWorkers(kind, testbed));
    const contenders = queues.map((queue) =>
      this.contender(queue === 'fair' ? `${name}, fair queue` : name, kind, queue),
    );
    // The library of another checkout may lack the option `prefetch` and the BullMQ backend.
    if (language === 'typescript' && queues.includes('plain') && checkout === ROOT) {
      await this.startTypeScriptWorkers('no-prefetch', testbed);
      contenders.push(this.contender(`${name}, prefetch: false`, 'no-prefetch', 'plain'));
      contenders.push(...(await this.startBullMq(testbed)));
    }
    return contenders;
  }

  private async startBullMq(testbed: Testbed): Promise<Contender[]> {
    const name = `BullMQ on ${this.setup.name}`;
    const packages = bundleBullMqBackend(installPeers('redis').packages);
    return bullMqContenders(name, await this.startTypeScriptWorkers('bullmq-synod', testbed, packages));
  }

  private contender(name: string, workerKind: string, queue: QueueKind): Contender {
    const { client } = this.cluster;
    return {
      name,
      async releaseBacklog(capacity, payloads) {
        const handler = defineHandler<Payload, void>(`${workerKind}-${capacity}`, { queue, retry: { maxAttempts: 3 } });
        const specs = payloads.map((payload, index) =>
          handler.job(payload, queue === 'fair' ? { limitKey: `tenant-${index % LIMIT_KEYS}` } : {}),
        );
        await client.queues.pause(queue);
        while (specs.length > 0) await client.submitMany(specs.splice(0, BATCH_JOBS));
        await client.queues.resume(queue);
      },
    };
  }

  private async startTypeScriptWorkers(
    kind: WorkerSettings['kind'],
    { endsFile, keep }: Testbed,
    packages = this.setup.packages,
  ): Promise<WorkerSettings> {
    const settings = { kind, capacities: CAPACITIES, address: await this.leaderAddress(), packages, endsFile };
    keep(await Program.start('ordinary-workers', [JSON.stringify(settings)]));
    return settings;
  }

  private async startPythonWorkers({ endsFile, keep }: Testbed): Promise<void> {
    const python = installSynod(this.setup.checkout);
    const env = { SYNOD_ADDRESS: await this.leaderAddress(), ENDS_FILE: endsFile };
    const starts = CAPACITIES.map((capacity) => {
      const name = `python-${capacity}`;
      const processes = Math.min(capacity, MAX_PYTHON_PROCESSES);
      const flags = [`--id=${name}`, `--processes=${processes}`, `--concurrency=${capacity / processes}`];
      const args = ['-m', 'synod', 'worker', 'ordinary_synod', ...flags];
      const { failure } = keep(new PythonProcess(python, args, { ...env, HANDLER: name }));
      return Promise.race([until(`the worker ${name}`, () => this.cluster.client.worker(name)), failure]);
    });
    await Promise.all(starts);
  }

  /** Workers connect to the leader, so that the outcome of an election favours no build. */
  private async leaderAddress(): Promise<string> {
    return this.cluster.addressOf(await this.cluster.leader());
  }
}
