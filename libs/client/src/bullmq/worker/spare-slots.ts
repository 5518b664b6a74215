import type { ActiveJob } from './active-job.js';

/** This many finished jobs may wait for the cluster's confirmation without holding up the next ones. */
const SPARE_SLOTS = 256;

/**
 * BullMQ keeps a job's slot until the job's outcome is recorded, but a prefetched job is to start when the previous
 * processor has ended. So BullMQ's loop gets spare slots beyond the worker's concurrency, from the first prefetched job on.
 */
export class SpareSlots {
  count = 0;
  /** The jobs whose processors go on although their attempts have ended. */
  readonly lingering = new Set<ActiveJob>();
  /** The jobs that BullMQ has taken, and whose outcome is not recorded. */
  private readonly unconfirmed = new Set<ActiveJob>();

  enable(): void {
    this.count = SPARE_SLOTS;
  }

  taken(job: ActiveJob): void {
    this.unconfirmed.add(job);
  }

  ended(job: ActiveJob): void {
    if (job.isProcessing) this.lingering.add(job);
  }

  recorded(job: ActiveJob): void {
    this.unconfirmed.delete(job);
  }

  /** Whether BullMQ would fetch no job now, were it not for the spare slots. */
  areInUse(concurrency: number): boolean {
    if (this.count === 0) return false;
    let occupied = this.unconfirmed.size;
    for (const job of this.lingering) if (!this.unconfirmed.has(job)) occupied += 1;
    return occupied >= concurrency;
  }
}
