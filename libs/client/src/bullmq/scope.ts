import type { LimitKeyFunction, Queue, SynodClient } from '../index.js';
import { ignoring } from './errors.js';
import type { ActiveJobs } from './worker/active-job.js';

/** One BullMQ queue, and the means to reach it. */
export interface Scope {
  readonly client: SynodClient;
  /** The queue's name in Synod. */
  readonly queue: string;
  /** The option `prefix` of `useSynod`, with which the names of all queues in Synod start. */
  readonly namespace?: string | undefined;
  /** The Redis database that new jobs record, and that the queue's jobs must have. Undefined if it doesn't matter. */
  readonly db?: number | undefined;
  /** The jobs that the workers of this process are running. */
  readonly activeJobs: ActiveJobs;
  /** The program's function that gives each new job its limit key. */
  readonly limitKey?: LimitKeyFunction | undefined;
  /** Whether the jobs that a processor adds get its job's limit key. */
  readonly inheritLimitKey?: boolean | undefined;
}

/** Returns the queue's settings and counts, or undefined if it has neither. */
export function readQueue({ client, queue }: Scope): Promise<Queue | undefined> {
  return client.queues.get(queue).catch(ignoring('notFound'));
}
