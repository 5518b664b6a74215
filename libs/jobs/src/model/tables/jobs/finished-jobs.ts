import { assert, FairPool } from '@synod/base';
import type { JobEntry } from '../../storage/job-entry.js';
import { OrderedSequence } from '../../../collections/ordered-sequence.js';

interface FinishOrder {
  readonly finishedOrder: number;
}

/** Finished jobs in the order in which they finished, with the total size of their text. */
export class FinishedJobs {
  private readonly jobs = new OrderedSequence<JobEntry, FinishOrder>(
    (left, right) => left.finishedOrder < right.finishedOrder,
  );
  private readonly byQueue = new FairPool<JobEntry>({
    userOf: (job) => job.terms.queue,
    orderOf: (job) => job.finishedOrder,
    sizeOf: (job) => job.textUnits,
  });

  get size(): number {
    return this.jobs.size;
  }

  get textUnits(): number {
    return this.byQueue.size;
  }

  add(job: JobEntry): void {
    assert(this.jobs.insert(job), 'J7 places in the order of finishing are taken once', () => job.jobId);
    this.byQueue.add(job);
  }

  remove(job: JobEntry): void {
    assert(this.jobs.remove(job), 'J7 a finished job is in its order', () => job.jobId);
    this.byQueue.remove(job);
  }

  /**
   * Returns the job that must leave if either limit is exceeded, and undefined otherwise. If `isFair`, it is the oldest
   * job of the queue that has the most of what is exceeded. Otherwise it is the oldest job of all.
   */
  nextToEvict(maxJobs: number, maxTextUnits: number, isFair: boolean): JobEntry | undefined {
    const job = this.byQueue.nextToEvict({ maxCount: maxJobs, maxSize: maxTextUnits });
    return job === undefined || isFair ? job : this.jobs.first();
  }

  /** Iterates over the jobs in the order in which they finished. */
  values(): IterableIterator<JobEntry> {
    return this.jobs.ascending();
  }
}
