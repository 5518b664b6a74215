import { assert } from '@synod/base';
import type { JobEntry } from '../../storage/job-entry.js';
import { OrderedSequence } from '../../../collections/ordered-sequence.js';

interface FinishOrder {
  readonly finishedOrder: number;
}

/**
 * Finished jobs in the order in which they finished, with the total size of their text. The oldest are removed first.
 */
export class FinishedJobs {
  private readonly jobs = new OrderedSequence<JobEntry, FinishOrder>(
    (left, right) => left.finishedOrder < right.finishedOrder,
  );
  private units = 0;

  get size(): number {
    return this.jobs.size;
  }

  get textUnits(): number {
    return this.units;
  }

  add(job: JobEntry): void {
    assert(this.jobs.insert(job), 'J7 places in the order of finishing are taken once', () => job.jobId);
    this.units += job.textUnits;
  }

  remove(job: JobEntry): void {
    assert(this.jobs.remove(job), 'J7 a finished job is in its order', () => job.jobId);
    this.units -= job.textUnits;
  }

  /** Returns the oldest job if either limit is exceeded, and undefined otherwise. */
  oldestAbove(maxJobs: number, maxTextUnits: number): JobEntry | undefined {
    return this.jobs.size > maxJobs || this.units > maxTextUnits ? this.jobs.first() : undefined;
  }

  /** Iterates over the jobs in the order in which they finished. */
  values(): IterableIterator<JobEntry> {
    return this.jobs.ascending();
  }
}
