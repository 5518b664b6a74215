import type { SynodClient } from '@synod/client';

export const JOB = { handler: { handler: 'noop' } } as const;

const MAX_BATCHES_IN_FLIGHT = 64;
const MARKER_WAIT_MS = 500;

export interface RunOptions {
  /** The most jobs that may be submitted but unfinished at any time. Default: no limit. */
  readonly maxUnended?: number;
}

/** Runs jobs to completion, and returns the seconds from the first submission to the last completion. */
export async function runJobs(
  client: SynodClient,
  jobs: number,
  batch: number,
  { maxUnended = jobs }: RunOptions = {},
): Promise<number> {
  const ends = new EndCounter(client);
  await ends.established();
  const submitter = client.submitter({
    maxBatchJobs: batch,
    maxInFlightBatches: MAX_BATCHES_IN_FLIGHT,
    maxPendingJobs: jobs,
  });
  const before = performance.now();
  const answers: Promise<unknown>[] = [];
  for (let sent = 0; sent < jobs; sent += batch) {
    const specs = Array.from({ length: Math.min(batch, jobs - sent) }, () => JOB);
    await ends.reached(sent + specs.length - maxUnended);
    answers.push(submitter.submitMany(specs));
  }
  await Promise.all([Promise.all(answers), ends.reached(jobs)]);
  const seconds = (performance.now() - before) / 1000;
  ends.stop();
  await submitter.close();
  return seconds;
}

/** Counts finished jobs by following the event stream. */
class EndCounter {
  private readonly watching = new AbortController();
  private count = 0;
  private lastId = '';
  private wake: () => void = () => undefined;

  constructor(private readonly client: SynodClient) {
    void this.follow();
  }

  /**
   * Waits until the event stream is live, by running dummy jobs until one of them shows up in it. Then resets the count
   * of finished jobs, so that the dummy jobs are not included.
   */
  async established(): Promise<void> {
    for (;;) {
      const { jobId } = await this.client.submit(JOB);
      await this.client.wait(jobId);
      const until = performance.now() + MARKER_WAIT_MS;
      while (performance.now() < until && this.lastId !== jobId) await new Promise((resolve) => setImmediate(resolve));
      if (this.lastId === jobId) break;
    }
    this.count = 0;
  }

  async reached(jobs: number): Promise<void> {
    while (this.count < jobs) await new Promise<void>((resolve) => (this.wake = resolve));
  }

  stop(): void {
    this.watching.abort();
  }

  private async follow(): Promise<void> {
    try {
      for await (const event of this.client.watchEvents({ types: ['jobFinished'], signal: this.watching.signal })) {
        this.count += 1;
        this.lastId = event.jobId;
        this.wake();
      }
    } catch (error) {
      if (!this.watching.signal.aborted) throw error;
    }
  }
}
