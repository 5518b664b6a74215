import type { JobsOptions } from 'bullmq';
import type { HandlerJob, JobOptions } from '../../index.js';
import { warn } from '../errors.js';
import { handlerOf, keyOf, labelOf } from '../names.js';
import { checkJobOptions } from '../refusals.js';
import { encode, type Envelope } from './envelope.js';

/** The cluster's limits on a job's tries and on durations. */
const MAX_ATTEMPTS = 1_000;
export const MAX_DURATION_MS = 366 * 86_400_000;
/** How long and how many finished jobs the cluster keeps by default. */
export const KEPT_MS = 30 * 86_400_000;
export const KEPT_JOBS = 500_000;

type Keep = NonNullable<JobOptions['keep']>;
type Removal = Pick<JobsOptions, 'removeOnComplete' | 'removeOnFail'>;

/** Translates what a single job, a job in a flow and a scheduler's template have in common. */
export function specOf(queue: string, envelope: Envelope): HandlerJob {
  const { name, opts } = envelope;
  checkJobOptions(opts);
  const attempts = Math.max(1, Math.ceil(opts.attempts || 1));
  if (attempts > MAX_ATTEMPTS) warn(`On Synod, a job fails after ${MAX_ATTEMPTS} attempts, even if it asks for more.`);
  return {
    queue,
    handler: { handler: handlerOf(queue), payload: encode(envelope) },
    labels: { name: labelOf(name) },
    priority: negated(opts.priority),
    // BullMQ's worker decides on each retry and its wait.
    retry: { maxAttempts: Math.min(attempts, MAX_ATTEMPTS) },
    // This is only a backstop: the next worker fails a job that has stalled more often than its `maxStalledCount`.
    maxLostAttempts: MAX_ATTEMPTS,
    // Most processors take no signal, so a lease couldn't stop them. It would only discard their results.
    mode: 'atLeastOnce',
    keep: { cancelled: { forMs: 0 }, ...keepOf(opts) },
  };
}

/** Translates a job that is not part of a flow, with its delay and its `jobId`. */
export function singleSpecOf(queue: string, envelope: Envelope): HandlerJob {
  const { timestamp = Date.now(), opts } = envelope;
  const spec = specOf(queue, envelope);
  const delayMs = Number(opts.delay);
  if (delayMs > 0) Object.assign(spec, { runAtMs: Math.ceil(timestamp + delayMs) });
  if (!opts.jobId) return spec;
  // The unique key of such a job is its deduplication id.
  if (opts.deduplication) return Object.assign(spec, { alias: keyOf('id', opts.jobId) });
  return Object.assign(spec, {
    uniqueKey: keyOf('id', opts.jobId),
    uniqueForMs: MAX_DURATION_MS,
    keep: { freesKey: true, ...spec.keep },
  });
}

/** Converts a priority in either direction. BullMQ starts the lowest number first, and Synod the highest. */
export function negated(priority: number | undefined): number {
  return priority ? -priority : 0;
}

export function keepOf({ removeOnComplete, removeOnFail }: Removal): Pick<Keep, 'succeeded' | 'failed'> {
  return {
    ...(removeOnComplete !== undefined && { succeeded: ruleOf(removeOnComplete) }),
    ...(removeOnFail !== undefined && { failed: ruleOf(removeOnFail) }),
  };
}

function ruleOf(removal: Removal['removeOnFail']): NonNullable<Keep['failed']> {
  if (typeof removal === 'boolean') return removal ? { forMs: 0 } : {};
  const limits: { count?: number; age?: number } = typeof removal === 'number' ? { count: removal } : (removal ?? {});
  const count = limits.count ?? Infinity;
  const age = limits.age ?? Infinity;
  if (count === 0 || age === 0) return { forMs: 0 };
  if ((limits.age ?? 0) * 1_000 > KEPT_MS || (limits.count ?? 0) > KEPT_JOBS)
    warn(`Synod keeps finished jobs for at most their queue's retention or 30 days, and at most ${KEPT_JOBS} of them.`);
  return {
    ...(count > 0 && count < 2 ** 32 && { maxJobs: Math.ceil(count) }),
    ...(age * 1_000 <= MAX_DURATION_MS && { maxAgeMs: Math.ceil(age * 1_000) }),
  };
}
