import type { Job, JobOptions } from '@synod/client';
import type { LocalCluster } from './cluster.js';
import type { FencedFiles, FencedWrite } from './fenced-files.js';
import { Gate } from './gate.js';
import { statesWithLossesMerged } from './jobs.js';
import { until } from './until.js';

/**
 * After a job has moved to another worker, the test waits for this many writes from the new attempt. If the old attempt
 * were still running, that would give it time to write too.
 */
const WRITES_AFTER_MOVE = 10;

/** The default policy gives fewer jobs to a worker that it has measured as slow, and on a busy machine perhaps none. */
const IN_TURN: JobOptions = { placement: 'roundRobin' };

/** Returns `count` names: `prefix` followed by 1, 2, 3 and so on. */
export function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_value, index) => `${prefix}${String(index + 1)}`);
}

/**
 * Test jobs that write repeatedly to a file server until the test lets them finish. The server checks the fencing token
 * of each write. Each job writes to one file, and the test refers to the job by that file's name.
 */
export class FencedJobs {
  private readonly jobs = new Map<string, { readonly jobId: string; readonly gate: Gate }>();

  constructor(
    private readonly cluster: LocalCluster,
    readonly server: FencedFiles,
  ) {}

  /** Submits one job for each name, spread evenly over the two workers, and waits until each job writes. */
  async start(names: readonly string[], options: JobOptions): Promise<void> {
    await this.untilBothWorkersTakeJobs();
    const gated = names.map((name) => ({ name, gate: new Gate(this.cluster.directory) }));
    const specs = gated.map(({ name, gate }) => ({
      ...IN_TURN,
      ...options,
      exec: this.server.writerUntil(name, gate),
    }));
    const jobIds = await this.cluster.client.submitMany(specs);
    gated.forEach(({ name, gate }, index) => this.jobs.set(name, { jobId: jobIds[index] ?? '', gate }));
    await Promise.all(names.map((name) => this.server.firstWrite(name, 1)));
  }

  /** The worker of the job's latest attempt. */
  async workerOf(name: string): Promise<string> {
    return (await this.job(name)).attempts.at(-1)?.workerId ?? '';
  }

  /** Returns the names of the jobs whose latest attempt is on this worker. */
  async at(workerId: string, names: readonly string[]): Promise<string[]> {
    const workerIds = await Promise.all(names.map((name) => this.workerOf(name)));
    return names.filter((_name, index) => workerIds[index] === workerId);
  }

  /** Waits until each job has moved from this worker to another. Returns the first write of each new attempt. */
  async movedFrom(workerId: string, names: readonly string[]): Promise<FencedWrite[]> {
    const firstWrites: FencedWrite[] = [];
    for (const name of names) {
      const firstWrite = await until(`${name} to be written from another worker than ${workerId}`, async () => {
        const { attempts } = await this.job(name);
        if (attempts.at(-1)?.workerId === workerId) return undefined;
        const writes = this.server.writes(name).filter(({ attempt }) => attempt === attempts.length);
        return writes.length >= WRITES_AFTER_MOVE ? writes[0] : undefined;
      });
      firstWrites.push(firstWrite);
    }
    return firstWrites;
  }

  /**
   * Lets the jobs finish. Returns the states of each job's attempts, with consecutive `lost` states merged into one.
   */
  async finish(names: readonly string[]): Promise<string[][]> {
    for (const name of names) this.jobs.get(name)?.gate.open();
    const jobs = await Promise.all(names.map((name) => this.cluster.client.wait(this.jobIdOf(name))));
    return jobs.map(statesWithLossesMerged);
  }

  /** Cancels all jobs, and waits until they have ended. */
  async clear(): Promise<void> {
    const { client } = this.cluster;
    for (const { jobId } of this.jobs.values()) {
      await client.cancel(jobId);
      await client.wait(jobId);
    }
    this.jobs.clear();
  }

  /** After a fault, a worker gets no jobs until the leader has received a heartbeat from it again. */
  private async untilBothWorkersTakeJobs(): Promise<void> {
    const { client } = this.cluster;
    await this.cluster.allHealthy();
    await until('both workers at work', async () => {
      const jobIds = await client.submitMany(
        Array.from({ length: 4 }, () => ({ ...IN_TURN, exec: { command: 'true' } })),
      );
      const jobs = await Promise.all(jobIds.map((jobId) => client.wait(jobId)));
      return new Set(jobs.map(({ attempts }) => attempts.at(-1)?.workerId)).size === 2 || undefined;
    });
  }

  private job(name: string): Promise<Job> {
    return this.cluster.client.get(this.jobIdOf(name));
  }

  private jobIdOf(name: string): string {
    return this.jobs.get(name)?.jobId ?? '';
  }
}
