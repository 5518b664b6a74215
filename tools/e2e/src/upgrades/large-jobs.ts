import type * as Client from '@synod/client';
import { resultOf } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../harness/cluster.js';

/** More than a payload or a result may have without a value store. */
const TEXT_LENGTH = 300_000;
const LOAD_DELAY_MS = 500;

/** Jobs whose payloads and results are in the value store. They use one version of the library. */
export class LargeJobs {
  private readonly client: Client.SynodClient;
  private readonly worker: Client.SynodWorker;
  private readonly shout;
  private readonly payloads = new Map<string, string>();

  constructor(
    private readonly cluster: LocalCluster,
    { defineHandler, SynodClient, SynodWorker }: typeof Client,
  ) {
    const { addresses } = cluster;
    this.shout = defineHandler<string>('shout', { lostAfterMs: HANG_LIMIT_MS });
    const handlers = [this.shout.handler(({ payload }) => payload.toUpperCase())];
    this.client = new SynodClient({ addresses });
    this.worker = new SynodWorker({ addresses, workerId: 'large-jobs', handlers });
  }

  start(): Promise<void> {
    return this.worker.start();
  }

  async stop(): Promise<void> {
    await this.worker.stop();
    this.client.close();
  }

  /** Submits a job with a payload that no other job has, and returns its id. */
  async submit(delayMs = 0): Promise<string> {
    const payload = String(this.payloads.size).padEnd(TEXT_LENGTH, 'a');
    const { jobId } = await this.client.submit(this.shout.job(payload, { delayMs }));
    this.payloads.set(jobId, payload);
    return jobId;
  }

  /** Runs one job after another until the action has finished, and returns their ids. */
  async runDuring(action: Promise<void>): Promise<string[]> {
    const jobIds: string[] = [];
    const finished = new AbortController();
    const runJobs = async () => {
      while (!finished.signal.aborted) {
        const jobId = await this.submit(LOAD_DELAY_MS);
        await this.client.wait(jobId);
        jobIds.push(jobId);
      }
    };
    await Promise.all([action.finally(() => finished.abort()), runJobs()]);
    return jobIds;
  }

  /** Waits for the job, and reads its result with the current library. */
  async outcome(jobId: string): Promise<object> {
    const job = await this.cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
    return { attempts: job.attempts.length, isResultRight: resultOf(job) === this.payloads.get(jobId)?.toUpperCase() };
  }
}
