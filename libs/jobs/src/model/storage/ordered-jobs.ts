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
