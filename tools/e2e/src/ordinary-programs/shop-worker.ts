import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { resultOf, type Job, type JobOptions } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../harness/cluster.js';
import { Gate } from '../harness/gate.js';
import { untilRunning } from '../harness/jobs.js';
import { handlerJob, NEVER_MS } from '../worker-conformance/fixture.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

/** The line with which the Python worker logs a handler's error. */
const FAILED_ATTEMPT = /Attempt 1 of job \w+ ended: /;

/** A job's result if its first attempt succeeded, or else the state and the error type of each attempt. */
export type Outcome = { readonly result: unknown } | { readonly attempts: readonly string[] };

/** A healthy job that keeps running beside the others. */
export interface Neighbour {
  /** Lets the job return. Its result is the id of its process. */
  finish(): Promise<Outcome>;
}

/** A worker in either language that runs the handlers in `programs`. Only one may run at a time. */
export class ShopWorker {
  private readonly workerId = `shop-${randomUUID().slice(0, 8)}`;
  private readonly process: WorkerProcess;
  private readonly jobIds: string[] = [];

  constructor(
    private readonly cluster: LocalCluster,
    command: string,
    env: NodeJS.ProcessEnv,
  ) {
    const { workerId } = this;
    const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
    this.process = new WorkerProcess({ command, env, workerId, addresses: cluster.addresses, logFile });
  }

  untilRegistered(): Promise<void> {
    return this.process.untilRegistered(this.cluster.client);
  }

  /** Runs a job. Its grace period never ends, so a worker that waits for it makes the test fail instead of slow. */
  async run(handler: string, payload: object = {}, options: JobOptions = {}): Promise<Outcome> {
    return this.outcomeOf(await this.submit(handler, payload, options));
  }

  /** Returns the id of the process that runs the next job. */
  async pid(): Promise<number> {
    return resultOf<number>(await this.finished(await this.submit('pid', {})));
  }

  async startNeighbour(): Promise<Neighbour> {
    const gate = new Gate(this.cluster.directory);
    const jobId = await this.submit('neighbour', { gate: gate.path });
    await untilRunning(this.cluster.client, [jobId]);
    return {
      finish: () => {
        gate.open();
        return this.outcomeOf(jobId);
      },
    };
  }

  /** Stops the worker as a service manager does. Returns its exit status, and the warnings in all of its output. */
  async stop(): Promise<{ status: number | string; warnings: string[] }> {
    this.process.signal('SIGTERM');
    const status = await this.process.untilExited();
    const lines = this.process.output.split('\n');
    return { status, warnings: lines.filter((line) => /warning/i.test(line) && !FAILED_ATTEMPT.test(line)) };
  }

  /** Removes everything that could affect the next test. */
  async close(): Promise<void> {
    const { client } = this.cluster;
    await this.process.kill();
    // For a few seconds after its last heartbeat, a killed worker could still be assigned jobs.
    if ((await client.workers()).some(({ workerId }) => workerId === this.workerId)) {
      await client.setWorkerScheduling(this.workerId, { scheduling: 'cordoned' });
    }
    await Promise.all(this.jobIds.map((jobId) => client.cancel(jobId)));
  }

  private async submit(handler: string, payload: object, options: JobOptions = {}): Promise<string> {
    const spec = handlerJob(handler, payload, { killGraceMs: NEVER_MS, waitForWorker: true, ...options });
    const { jobId } = await this.cluster.client.submit(spec);
    this.jobIds.push(jobId);
    return jobId;
  }

  private finished(jobId: string): Promise<Job> {
    return this.cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
  }

  private async outcomeOf(jobId: string): Promise<Outcome> {
    const job = await this.finished(jobId);
    if (job.state === 'succeeded' && job.attempts.length === 1) return { result: resultOf(job) };
    return { attempts: job.attempts.map(({ state, errorType }) => `${state} ${errorType ?? ''}`.trim()) };
  }
}
