import { OrderedSequence } from '../../../collections/ordered-sequence.js';

/** Place of a job in the order of creation, which is the order of job ids. */
export interface JobOrder {
  readonly slot: number;
  readonly index: number;
}

/** The sort key of a ready job: higher priorities first, then older jobs. */
export interface ReadyOrder extends JobOrder {
  readonly priority: number;
}

export function isOlder(left: JobOrder, right: JobOrder): boolean {
  return left.slot < right.slot || (left.slot === right.slot && left.index < right.index);
}

export function isAssignedFirst(left: ReadyOrder, right: ReadyOrder): boolean {
  return left.priority === right.priority ? isOlder(left, right) : left.priority > right.priority;
}

/** Returns the place behind all jobs that have this priority or a higher one. */
export function endOfPriority(priority: number): ReadyOrder {
  return { priority, slot: Infinity, index: 0 };
}

/** Jobs in order of creation. */
export class OrderedJobs<Job extends JobOrder> extends OrderedSequence<Job, JobOrder> {
  /** A reused search key. It avoids an allocation per lookup, and each job is looked up several times. */
  private readonly probe = { slot: 0, index: 0 };

  constructor() {
    super(isOlder);
  }

  find(slot: number, index: number): Job | undefined {
    this.probe.slot = slot;
    this.probe.index = index;
    return this.at(this.probe);
  }
}
