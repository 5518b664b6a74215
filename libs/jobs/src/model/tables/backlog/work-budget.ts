import type { JobId } from '../../records/jobs/job.js';
import { attemptsCharge, HEAP_WEIGHT, ownSpecCharge, resultsCharge, specCharge } from '../../storage/charges.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { WorkMeter } from '../../storage/work-meter.js';

// Sizes come from the backlog's charges, on which all replicas agree. Changing a figure here needs a new feature level.

/** Handling even the smallest job takes about as long as hashing and encoding this many bytes. */
const BYTES_PER_JOB = 1_024;
/** What it costs a workflow or array to look at one of its unfinished child jobs. */
const BYTES_PER_LIVE_CHILD = 64;

/**
 * Bounds a loop over many jobs. The loop stops once the budget is spent, and leaves the other jobs to a later log entry.
 * The first job always fits.
 */
export interface WorkBudget {
  readonly isSpent: boolean;
  spendOn(job: JobEntry): void;
  /** Spends on the job, and runs the step of the loop that handles it. */
  spend(job: JobEntry, step: () => void): void;
}

/**
 * The budget from feature level 14. It counts jobs and their bytes. A step pays for every job that it loads or changes,
 * such as the caller that it wakes or the run that it starts, but no job is paid for twice.
 */
export class MeteredBudget implements WorkBudget {
  private readonly paid = new Set<JobId>();
  private readonly pay = (job: JobEntry): void => this.spendOn(job);

  constructor(
    private readonly meter: WorkMeter,
    private readonly maxJobs: number,
    private leftBytes: number,
  ) {}

  get isSpent(): boolean {
    return this.paid.size >= this.maxJobs || this.leftBytes <= 0;
  }

  spendOn(job: JobEntry): void {
    const { jobId } = job;
    if (this.paid.has(jobId)) return;
    this.paid.add(jobId);
    this.leftBytes -= BYTES_PER_JOB + definitionBytes(job) + progressBytes(job);
  }

  spend(job: JobEntry, step: () => void): void {
    this.spendOn(job);
    this.meter.charge(this.pay, step);
  }
}

/** The budget below feature level 14. It counts only the bytes of the jobs that a loop names. */
export class ByteBudget implements WorkBudget {
  constructor(private leftBytes: number) {}

  get isSpent(): boolean {
    return this.leftBytes <= 0;
  }

  spendOn(job: JobEntry): void {
    if (this.leftBytes !== Infinity) this.leftBytes -= BYTES_PER_JOB + specCharge(job.spec) + progressBytes(job);
  }

  spend(job: JobEntry, step: () => void): void {
    this.spendOn(job);
    step();
  }
}

export const UNLIMITED: WorkBudget = new ByteBudget(Infinity);

function definitionBytes(job: JobEntry): number {
  const { parts } = job;
  if (parts === undefined) return ownSpecCharge(job);
  // The backlog charges a parent's texts twice and by the weight of the heap, but they are handled only once.
  const specBytes = Math.ceil(specCharge(job.spec) / (2 * HEAP_WEIGHT));
  return specBytes + parts.states.size + parts.live.size * BYTES_PER_LIVE_CHILD;
}

function progressBytes(job: JobEntry): number {
  return attemptsCharge(job) + resultsCharge(job.parts?.keptUnits ?? 0);
}
