import { Column } from '../../../collections/column.js';
import { dueRank, priorityRank } from '../../records/jobs/job-sort.js';
import type { JobState } from '../../records/jobs/job.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { JobHandle, JobHandles } from '../../storage/job-handles.js';
import { JobList } from '../../storage/job-list.js';
import type { JobOrder } from '../../storage/ordered-jobs.js';

/** The ranks of the jobs in the orders of all queues. */
export class OrderRanks {
  readonly due = new Column(Float64Array);
  readonly priority = new Column(Int32Array);
}

/**
 * A queue's waiting jobs by their due time, and its ready jobs by their priority. Only sorted lists read these orders, so
 * a queue gets them when it is first listed in that way. They are local to a replica, and never affect a command.
 */
export class QueueOrders {
  readonly due: JobList;
  readonly priority: JobList;
  /** How far the jobs have been added that the queue had before its orders. Later changes come through `moved`. */
  backfill: { readonly after?: JobOrder } | 'complete' = {};

  constructor(
    handles: JobHandles,
    private readonly ranks: OrderRanks,
  ) {
    this.due = new JobList(handles, ranks.due);
    this.priority = new JobList(handles, ranks.priority);
  }

  moved(job: JobEntry, before: JobState | undefined, after: JobState | undefined): void {
    if (before === 'waiting') this.due.remove(job.handle);
    if (before === 'ready') this.priority.remove(job.handle);
    if (after === 'waiting') this.addWaiting(job.handle, job.waitsUntilMs);
    if (after === 'ready') this.addReady(job.handle, job.terms.priority);
  }

  /** Adding a job twice has no effect. */
  addWaiting(handle: JobHandle, waitsUntilMs: number | undefined): void {
    this.ranks.due.set(handle, dueRank(waitsUntilMs));
    this.due.insert(handle);
  }

  /** Adding a job twice has no effect. */
  addReady(handle: JobHandle, priority: number | undefined): void {
    this.ranks.priority.set(handle, priorityRank(priority));
    this.priority.insert(handle);
  }
}
