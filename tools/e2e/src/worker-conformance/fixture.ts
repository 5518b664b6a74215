import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { Job, JobOptions, JobSpec, SynodClient } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { ProxyNetwork } from '../harness/proxy.js';
import { until } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { PROGRAMS } from './commands.js';
import { Hold } from './hold.js';
import { Relay } from './relay.js';
import { WorkerProcess } from './worker-process.js';

/** A time that no test outlasts. */
export const NEVER_MS = 10 * HANG_LIMIT_MS;

/** One rule of the worker protocol, with the test that checks it. */
export interface ConformanceCase {
  readonly claim: string;
  /** The safeguard without which a worker of this repository fails the case. Undefined if its core is enough. */
  readonly safeguard?: string;
  readonly check: (fixture: Fixture) => Promise<void>;
}

/** The cluster that the cases share, and the network between its coordinators. */
export interface Testbed {
  readonly cluster: LocalCluster;
  readonly network: ProxyNetwork;
}

export async function startTestbed({ coordinators = 3, hasValueStore = false } = {}): Promise<Testbed> {
  const network = await ProxyNetwork.open({ coordinators, pids: () => cluster.pids(), random: Math.random });
  const coordinatorArgs = hasValueStore ? ['--value-store', createWorkDirectory('synod-values-')] : [];
  const cluster: LocalCluster = await LocalCluster.create({ coordinators, agents: 0, network, coordinatorArgs });
  try {
    await cluster.startAll();
    if (hasValueStore)
      await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return { cluster, network };
}

/** Runs one case against a new process of the worker that `command` starts. */
export async function runCase(testbed: Testbed, command: string, { check }: ConformanceCase): Promise<void> {
  const { cluster, network } = testbed;
  await cluster.allHealthy();
  const relay = await Relay.open(new Map(cluster.coordinatorIds().map((id) => [id, network.place(id).listen])));
  const fixture = new Fixture(testbed, relay, command);
  try {
    await fixture.worker.untilRegistered(cluster.client);
    await check(fixture);
  } finally {
    await fixture.close();
  }
}

/** Builds the spec of a handler job. Its lease never lapses, unless `options` shorten it. */
export function handlerJob(handler: string, payload: unknown, options: JobOptions = {}): JobSpec {
  return { handler: { handler, json: payload }, lostAfterMs: NEVER_MS, ...options };
}

export interface HoldOptions extends JobOptions {
  /** Makes the handler ignore requests to stop. */
  readonly stubborn?: boolean;
}

export interface ProgramOptions extends JobOptions {
  /** What the handler does once its program runs. */
  readonly action: 'wait' | 'block' | 'return' | 'fail';
}

export interface HeldJob {
  readonly jobId: string;
  readonly hold: Hold;
}

/** What one case works with: a worker process that reaches the cluster through a relay. */
export class Fixture {
  readonly workerId = `worker-${randomUUID().slice(0, 8)}`;
  readonly client: SynodClient;
  readonly worker: WorkerProcess;
  private readonly workers: WorkerProcess[] = [];
  private readonly holds: Hold[] = [];
  private readonly jobIds: string[] = [];

  constructor(
    readonly testbed: Testbed,
    readonly relay: Relay,
    private readonly command: string,
  ) {
    this.client = testbed.cluster.client;
    this.worker = this.spawnWorker();
  }

  /** Starts a process of the worker. All processes of a case have the same worker id. */
  spawnWorker(): WorkerProcess {
    const worker = new WorkerProcess({
      command: this.command,
      workerId: this.workerId,
      addresses: this.relay.addresses,
      logFile: join(this.testbed.cluster.directory, 'logs', `${this.workerId}.log`),
    });
    this.workers.push(worker);
    return worker;
  }

  async submit(spec: JobSpec): Promise<string> {
    const { jobId } = await this.client.submit(spec);
    this.jobIds.push(jobId);
    return jobId;
  }

  /** Waits until the job has finished, however it ends. */
  finished(jobId: string): Promise<Job> {
    return this.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
  }

  async run(spec: JobSpec): Promise<Job> {
    return this.finished(await this.submit(spec));
  }

  /** Runs a job. Messages are handled in order, so the worker has then handled everything that it received before. */
  async roundTrip(): Promise<void> {
    const { state } = await this.run(handlerJob('echo', {}));
    if (state !== 'succeeded') throw new Error(`a job of the handler echo ended as ${state}`);
  }

  /** Submits a job of the handler `hold`. */
  async submitHeld({ stubborn = false, ...options }: HoldOptions = {}): Promise<HeldJob> {
    const hold = await this.openHold();
    return { jobId: await this.submit(handlerJob('hold', { port: hold.port, stubborn }, options)), hold };
  }

  /** Submits a job of the handler `program`, whose program acts like the handler `hold`. */
  async submitProgram({ action, ...options }: ProgramOptions): Promise<HeldJob> {
    const hold = await this.openHold();
    const command = [process.execPath, join(PROGRAMS, 'hold.cjs'), String(hold.port)];
    return { jobId: await this.submit(handlerJob('program', { command, action }, options)), hold };
  }

  /** Submits a job of the handler `hold`, and waits until the handler runs and the worker has reported its start. */
  async startHeld(options?: HoldOptions): Promise<HeldJob> {
    const held = await this.submitHeld(options);
    await held.hold.untilCalled();
    await this.untilJob(held.jobId, 'running');
    return held;
  }

  untilJob(jobId: string, state: Job['state']): Promise<Job> {
    return until(`the job to be ${state}`, async () => {
      const job = await this.client.get(jobId);
      return job.state === state ? job : undefined;
    });
  }

  /** Waits until the cluster has given up the job's latest attempt, and returns that attempt's number. */
  untilLost(jobId: string): Promise<number> {
    return until('the cluster to declare the attempt lost', async () => {
      const latest = (await this.client.get(jobId)).attempts.at(-1);
      return latest?.state === 'lost' ? latest.attempt : undefined;
    });
  }

  /** Waits until the worker has had this many more heartbeats acknowledged. They come once a second. */
  async heartbeats(count: number): Promise<void> {
    for (let seen = 0; seen < count; seen += 1) {
      await this.relay.next('an acknowledged heartbeat', ({ heartbeatResponse }) => heartbeatResponse);
    }
  }

  /** Waits until the worker has said that it takes no more jobs. */
  async untilDraining(): Promise<void> {
    await until('the worker to send Draining, or a Hello without handlers', async () => {
      const { scheduling, handlers } = await this.client.worker(this.workerId);
      return scheduling !== 'active' || handlers.length === 0 || undefined;
    });
  }

  /** Removes everything that could affect the next case. */
  async close(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.kill()));
    this.relay.close();
    for (const hold of this.holds) hold.close();
    // For a few seconds after its last heartbeat, the killed worker could still be assigned the next case's jobs.
    const workers = await this.client.workers();
    if (workers.some(({ workerId }) => workerId === this.workerId)) {
      await this.client.setWorkerScheduling(this.workerId, { scheduling: 'cordoned' });
    }
    await Promise.all(this.jobIds.map((jobId) => this.client.cancel(jobId, { force: true })));
  }

  private async openHold(): Promise<Hold> {
    const hold = await Hold.open();
    this.holds.push(hold);
    return hold;
  }
}
