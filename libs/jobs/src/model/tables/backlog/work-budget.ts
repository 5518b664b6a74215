import { attemptsCharge, resultsCharge, specCharge } from '../../storage/charges.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { SIZE_BOUNDS_LEVEL } from '../../records/feature-levels.js';
import type { JobsOptions } from '../../records/options.js';

/** Handling even the smallest job takes about as long as hashing and encoding this many bytes. */
const BYTES_PER_JOB = 1_024;

/**
 * Bounds a loop over many jobs by their size. A job that is created, changed or finished is also hashed and encoded, so
 * a limit on the number of jobs alone would allow gigabytes of work in one log entry.
 *
 * The loop stops once the budget is spent, and leaves the other jobs to a later command. The first job always fits.
 * Sizes are the backlog's charges, on which all replicas agree. Below feature level 13, the budget is never spent.
 */
export class WorkBudget {
  private leftBytes: number;

  constructor({ featureLevel, options }: { readonly featureLevel: number; readonly options: JobsOptions }) {
    this.leftBytes = featureLevel >= SIZE_BOUNDS_LEVEL ? options.maxBytesPerSlice : Infinity;
  }

  get isSpent(): boolean {
    return this.leftBytes <= 0;
  }

  spendOn(job: JobEntry): void {
    if (this.leftBytes === Infinity) return;
    const resultsBytes = resultsCharge(job.parts?.keptUnits ?? 0);
    this.leftBytes -= BYTES_PER_JOB + specCharge(job.spec) + attemptsCharge(job) + resultsBytes;
  }
}
