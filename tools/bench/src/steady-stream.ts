import { SynodClient } from '@synod/client';
import type { Span } from './report.js';

/** A job that no worker can run. It expires after a second, so the state doesn't grow however long the load runs. */
const PASSING_JOB = { handler: { handler: 'nobody' }, scheduleToStartTimeoutMs: 1_000 } as const;

/** Submits single jobs on one stream at a fixed rate, without waiting for earlier responses. */
export class SteadyStream {
  private readonly client: SynodClient;
  private readonly submitter;
  private readonly answers: { readonly sentAtMs: number; readonly tookMs: number }[] = [];
  private timer: NodeJS.Timeout | undefined;
  private sent = 0;

  constructor(
    address: string,
    private readonly perS: number,
  ) {
    this.client = new SynodClient({ addresses: [address] });
    this.submitter = this.client.submitter({ maxBatchJobs: 1, maxInFlightBatches: 1_000, maxPendingJobs: 100_000 });
  }

  start(): void {
    const startedAtMs = performance.now();
    this.timer = setInterval(() => {
      const due = Math.floor(((performance.now() - startedAtMs) / 1_000) * this.perS);
      while (this.sent < due) this.sendOne();
    }, 1);
  }

  /** The latencies of the submissions that were sent within this span and have been acknowledged. */
  latenciesMs({ from, to }: Span): number[] {
    return this.answers.filter(({ sentAtMs }) => sentAtMs >= from && sentAtMs < to).map(({ tookMs }) => tookMs);
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await this.submitter.close();
    this.client.close();
  }

  private sendOne(): void {
    this.sent += 1;
    const sentAtMs = performance.now();
    void this.submitter.submitMany([PASSING_JOB]).then(() => {
      this.answers.push({ sentAtMs, tookMs: performance.now() - sentAtMs });
    });
  }
}
