import { jobClassCharge, limitKeysCharge, ownSpecCharge } from '../../storage/charges.js';
import type { JobEntry } from '../../storage/job-entry.js';

export interface CalledUsage {
  readonly jobs: number;
  /** An upper bound for what the jobs were charged when they were created. */
  readonly bytes: number;
}

const NO_USAGE: CalledUsage = { jobs: 0, bytes: 0 };
/** Each called job may have a limit key and a class of its own. */
const SHARED_BYTES = limitKeysCharge(1) + jobClassCharge();

/** Counts the unfinished jobs that handlers have called, by their depth. A restore adds them up again. */
export class CalledCharges {
  private readonly byDepth = new Map<number, CalledUsage>();
  private total = 0;

  get isEmpty(): boolean {
    return this.total === 0;
  }

  count(job: JobEntry, sign: 1 | -1): void {
    if (job.calledBy === undefined) return;
    this.total += sign;
    const { depth } = job.calledBy;
    const { jobs, bytes } = this.at(depth);
    this.byDepth.set(depth, { jobs: jobs + sign, bytes: bytes + sign * (ownSpecCharge(job) + SHARED_BYTES) });
  }

  at(depth: number): CalledUsage {
    return this.byDepth.get(depth) ?? NO_USAGE;
  }
}
