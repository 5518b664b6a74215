import { setTimeout as pause } from 'node:timers/promises';
import { SynodWorker } from '@synod/client';
import { SteadyLoad } from './steady-load.js';
import { until } from './until.js';

const WORK_MS = 500;
const CAPACITY = 40;
/**
 * The time between two submissions. It gives 20 jobs a second, an eighth of what the two workers can handle together.
 * The load is this light so that both workers have spare capacity even on a busy test machine. If both were full, the
 * scheduler would have no choice to make.
 */
const INTERVAL_MS = 50;

/** Two equal workers in this process under a steady load. The second worker can be slowed down. */
export class WorkerPair {
  readonly load: SteadyLoad;
  private readonly workers: readonly SynodWorker[];
  /** The worker id of each attempt that started since the last `setSlowdown`. */
  private startedAttempts: string[] = [];
  private slowdown = 1;

  constructor(addresses: readonly string[]) {
    this.workers = ['first', 'second'].map((workerId) => {
      const handlers = { work: () => this.work(workerId) };
      return new SynodWorker({ addresses, workerId, capacity: CAPACITY, handlers });
    });
    const spec = { handler: { handler: 'work' } };
    this.load = new SteadyLoad({ addresses, clients: 4, intervalMs: INTERVAL_MS, spec });
  }

  async start(): Promise<void> {
    for (const worker of this.workers) await worker.start();
    this.load.start();
  }

  /** From now on the second worker takes `factor` times as long as the first. */
  setSlowdown(factor: number): void {
    this.slowdown = factor;
    this.startedAttempts = [];
  }

  /** Waits until the second worker's share of the latest `attempts` attempts is above `low` and below `high`. */
  async untilShareBetween(low: number, high: number, attempts: number): Promise<void> {
    await until(`a share between ${String(low)} and ${String(high)}`, () => {
      if (this.startedAttempts.length < attempts) return undefined;
      const share = shareOfSecond(this.startedAttempts.slice(-attempts));
      if (share > low && share < high) return true;
      throw new Error(`the share is ${String(share)}`);
    });
  }

  /** The second worker's share of the next `attempts` attempts. */
  async nextShare(attempts: number): Promise<number> {
    const from = this.startedAttempts.length;
    await until(`${String(attempts)} more attempts`, () => this.startedAttempts.length >= from + attempts || undefined);
    return shareOfSecond(this.startedAttempts.slice(from, from + attempts));
  }

  async stop(): Promise<void> {
    await this.load.stop();
    await Promise.all(this.workers.map((worker) => worker.stop({ graceMs: 1_000 })));
  }

  private async work(workerId: string): Promise<undefined> {
    this.startedAttempts.push(workerId);
    await pause(workerId === 'second' ? WORK_MS * this.slowdown : WORK_MS);
    return undefined;
  }
}

function shareOfSecond(workerIds: readonly string[]): number {
  return workerIds.filter((workerId) => workerId === 'second').length / workerIds.length;
}
