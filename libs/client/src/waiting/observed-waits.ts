import { callUnary } from '@synod/rpc';
import type { Calls } from '../connection/calls.js';
import { jobFromWire } from '../convert/job.js';
import type { Job } from '../generated/api-types.js';
import { getJob } from '../jobs/jobs.js';

/** A call that waits for a job to finish. */
export interface ObservedWait {
  /** Returns the awaited job if it is due but has not started, or else such jobs among its steps and array tasks. */
  findHeldUp(): Promise<readonly Job[]>;
}

/** Is called in the scope of the code that starts a wait. If it takes the wait on, returns the function that ends it. */
export type WaitObserver = (wait: ObservedWait) => (() => void) | undefined;

/** The observers of all clients' waits. Each worker of this process may add one. */
export const waitObservers = new Set<WaitObserver>();

/** If the caller is a handler, tells its worker that a wait starts. Returns the function that ends the wait. */
export function observeWait(calls: Calls, jobId: string): (() => void) | undefined {
  for (const observer of waitObservers) {
    const endWait = observer({ findHeldUp: async () => findHeldUp(calls, await getJob(calls, jobId)) });
    if (endWait !== undefined) return endWait;
  }
  return undefined;
}

async function findHeldUp(calls: Calls, job: Job): Promise<readonly Job[]> {
  if (job.state === 'ready' || job.state === 'assigned' || job.waitReason === 'uniqueKey') return [job];
  if (job.state !== 'running' || job.parts === undefined) return [];
  // One page is enough, because the search is repeated for as long as the wait lasts.
  const states = ['JOB_STATE_READY', 'JOB_STATE_ASSIGNED', 'JOB_STATE_RUNNING'] as const;
  const request = { parent: job.jobId, states, view: 'JOB_VIEW_SUMMARY' } as const;
  const page = await calls.withFailover(({ jobs }, once) => callUnary(jobs, 'listJobs', request, once));
  const found: Job[] = [];
  for (const child of page.jobs) found.push(...(await findHeldUp(calls, jobFromWire(child))));
  return found;
}
