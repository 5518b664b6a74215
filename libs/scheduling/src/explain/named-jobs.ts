import type { ExplainingView } from './awaited-run-reason.js';

/** Whether the explanation of a job in `ownQueue` may name `queue` and its jobs. */
export function mayNameJobsOf(view: ExplainingView, ownQueue: string, queue: string): boolean {
  return queue === ownQueue || (view.mayReadQueue?.(queue) ?? false);
}
