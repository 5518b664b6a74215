// A deduplication id that lasts for a time, even if its job ends and is not kept, is an idempotency key. Removing the job
// by hand ends that time, but the cluster can't free such a key. So the removal leaves an end mark, which is a cancelled
// job that BullMQ doesn't see. The idempotency key of each later job depends on the newest marks.
import { SynodClientError, type Job, type SubmitResult } from '../../index.js';
import { hasCode, refuse } from '../errors.js';
import { hashOf, keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import { newestWithKey } from './find.js';
import { refusingOldCluster, type Addition } from './submit.js';

const TTL_LABEL = 'bullmq.ttl';
/** No worker has this handler. */
const END_MARK_HANDLER = 'bullmq-ttl-end';
/** The key of the marks for a whole queue. The key of a mark for one id starts with it. */
const END_MARK_KEY = 'ttl-end';
/** Keeps a mark from counting as a waiting job in the moment before it is cancelled. */
const END_MARK_DELAY_MS = 86_400_000;

/** Returns the idempotency key that stands for the `ttl` of a deduplication id. */
export async function readTtlKey(scope: Scope, id: string): Promise<string> {
  const key = keyOf('throttle', id);
  const marks = await Promise.all([newestWithKey(scope, END_MARK_KEY), newestWithKey(scope, `${END_MARK_KEY}:${key}`)]);
  const markIds = marks.map((mark) => mark?.jobId ?? '').join('');
  return markIds ? `${scope.queue}:${hashOf(markIds, 12)}:${key}` : `${scope.queue}:${key}`;
}

/** Ends the `ttl` of a job that has been removed, or else every `ttl` of the queue. */
export async function endTtl({ client, queue }: Scope, job?: Job): Promise<void> {
  const { jobId } = await client.submit({
    queue,
    handler: { handler: END_MARK_HANDLER },
    uniqueKey: job ? `${END_MARK_KEY}:${job.spec.uniqueKey}` : END_MARK_KEY,
    onDuplicate: 'allow',
    delayMs: END_MARK_DELAY_MS,
    // With a keep policy, the queue's completed jobs don't push the mark out of the history.
    keep: {},
  });
  await client.cancel(jobId, { reason: 'this only marks the end of a deduplication ttl' });
}

/** Adds a job, or returns undefined if an earlier job's `ttl` has not passed. */
export async function submitThrottled(
  { client }: Scope,
  { spec }: Addition,
  { id, ttlKey, ttlMs }: { readonly id: string; readonly ttlKey: string; readonly ttlMs: number },
): Promise<SubmitResult | undefined> {
  const labels = { ...spec.labels, [TTL_LABEL]: String(ttlMs) };
  try {
    return await client.submit(
      // A refused submission doesn't say which job has the idempotency key. The unique key serves to find it.
      { ...spec, labels, uniqueKey: keyOf('throttle', id), onDuplicate: 'allow' },
      { idempotencyKey: ttlKey, idempotencyKeyLifetimeMs: ttlMs },
    );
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

export async function findThrottling(scope: Scope, id: string): Promise<Job | undefined> {
  const job = await newestWithKey(scope, keyOf('throttle', id));
  return job && isThrottling(job) ? job : undefined;
}
