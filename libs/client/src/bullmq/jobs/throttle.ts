// A deduplication id that lasts for a time, whatever becomes of its job, is an idempotency key.
import { SynodClientError, type Job, type SubmitResult } from '../../index.js';
import { hasCode, refuse, warn } from '../errors.js';
import { keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import { newestWithKey } from './find.js';
import { refusingOldCluster, type Addition } from './submit.js';

const TTL_LABEL = 'bullmq.ttl';

/** For each queue, when the last `ttl` ends that this process has started. A removed job leaves no other trace of it. */
const ttlEndsMs = new Map<string, number>();

/** The queues for which {@link checkForeignTtl} is reading. */
const checkedQueues = new Set<string>();

/** Adds a job, or returns undefined if an earlier job's `ttl` has not passed. */
export async function submitThrottled(
  { client, queue }: Scope,
  { spec }: Addition,
  id: string,
  ttlMs: number,
): Promise<SubmitResult | undefined> {
  const key = keyOf('throttle', id);
  const labels = { ...spec.labels, [TTL_LABEL]: String(ttlMs) };
  try {
    const result = await client.submit(
      // A refused submission doesn't say which job has the idempotency key. The unique key serves to find it.
      { ...spec, labels, uniqueKey: key, onDuplicate: 'allow' },
      { idempotencyKey: `${queue}:${key}`, idempotencyKeyLifetimeMs: ttlMs },
    );
    ttlEndsMs.set(queue, Math.max(ttlEndsMs.get(queue) ?? 0, Date.now() + ttlMs));
    return result;
  } catch (error) {
    if (error instanceof SynodClientError && error.facts.reason === 'IDEMPOTENCY_KEY_REUSED') return undefined;
    if (hasCode(error, 'invalidArgument') && error.message.includes('must be from 1000'))
      refuse(
        'In a cluster older than 0.7, a deduplication ttl below 1 second',
        'upgrade the cluster, or use a longer ttl',
      );
    return refusingOldCluster([spec])(error);
  }
}

/** Whether the job was added with a deduplication `ttl` that has not passed. */
export function isThrottling({ spec, submittedAtMs }: Job): boolean {
  return submittedAtMs + Number(spec.labels?.[TTL_LABEL]) > Date.now();
}

/** Whether this process has started a `ttl` in the queue that has not passed. */
export function hasStartedTtl({ queue }: Scope): boolean {
  return (ttlEndsMs.get(queue) ?? 0) > Date.now();
}

/** Like {@link hasStartedTtl}, but also finds the unfinished jobs of other processes. */
export async function hasRunningTtl(scope: Scope): Promise<boolean> {
  if (hasStartedTtl(scope)) return true;
  const { client, queue } = scope;
  const states = ['waiting', 'ready', 'assigned', 'running'] as const;
  for await (const job of client.list({ queue, states, view: 'summary', pageSize: 1_000 })) {
    if (isThrottling(job)) return true;
  }
  return false;
}

export async function findThrottling(scope: Scope, id: string): Promise<Job | undefined> {
  const job = await newestWithKey(scope, keyOf('throttle', id));
  return job && isThrottling(job) ? job : undefined;
}

/**
 * Warns if another process has started a `ttl` for the id of a job that is added without one. A read before each such
 * job would end batching, so this runs beside the submission, and for one job of a queue at a time.
 */
export async function checkForeignTtl(scope: Scope, id: string): Promise<void> {
  if (checkedQueues.has(scope.queue)) return;
  checkedQueues.add(scope.queue);
  const job = await findThrottling(scope, id).catch(() => undefined);
  checkedQueues.delete(scope.queue);
  if (job)
    warn("On Synod, another process's deduplication ttl doesn't stop a job without a ttl. Give both the same ttl.");
}

export function warnOfLastingTtl(): void {
  warn(
    "On Synod, remove, drain, clean and obliterate don't end a deduplication ttl, so jobs with that id are dropped until it has passed. Use another deduplication id meanwhile.",
  );
}
