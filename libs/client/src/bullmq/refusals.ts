// What this backend refuses outright. The manual's reference page on BullMQ has the same list, and a test compares them.
import type {
  IQueueBackend,
  JobSchedulerJobOptions,
  JobsOptions,
  QueueOptions,
  RateLimiterOptions,
  WorkerOptions,
} from 'bullmq';
import { refuse, warn } from './errors.js';
import { MAX_DATA_POINTS } from './metrics.js';

export const FIXED_FLOWS =
  'add the whole flow at once with FlowProducer, or use a native handler that calls other jobs';
export const USE_PRIORITIES = 'give the less urgent jobs a priority';

/** The cluster's limits on a rate. */
const MAX_RATE_STARTS = 1_000_000;
const MAX_RATE_PERIOD_MS = 86_400_000;

function refused(what: string, alternative: string): () => Promise<never> {
  return async () => refuse(what, alternative);
}

export const refusedMethods = {
  moveToWaitingChildren: refused('moveToWaitingChildren', FIXED_FLOWS),
  removeChildDependency: refused('removeChildDependency', FIXED_FLOWS),
  removeUnprocessedChildren: refused('removeUnprocessedChildren', "remove the flow's root"),
  publishEvent: refused('Publishing a custom event', 'report it as progress, or add a job for it'),
} satisfies Partial<IQueueBackend>;

export function checkJobOptions(options: JobsOptions): void {
  if (options.lifo) refuse('The option lifo', USE_PRIORITIES);
}

/** BullMQ 6 would run such a job once, at once. The copy of a scheduler's job has `prevMillis`, and is meant to run once. */
export function checkNotRepeated({ repeat, prevMillis }: JobSchedulerJobOptions): void {
  if (repeat && prevMillis === undefined) refuse("BullMQ 5's option repeat", 'call upsertJobScheduler');
}

export function checkRateLimit({ max, duration }: RateLimiterOptions): void {
  if (max > MAX_RATE_STARTS || duration > MAX_RATE_PERIOD_MS) {
    refuse('A rate limit with a duration above one day, or a max above 1,000,000,', 'divide both by the same number');
  }
}

export function checkSettings({ metrics, settings, limiter }: Partial<QueueOptions & WorkerOptions>): void {
  if ((metrics?.maxDataPoints ?? 0) > MAX_DATA_POINTS)
    warn("On Synod, getMetrics has only the last 24 hours. For a longer history, collect the coordinators' /metrics.");
  if (limiter) checkRateLimit(limiter);
  if (settings?.repeatStrategy) refuse('The option repeatStrategy', 'use a cron pattern or every');
}
