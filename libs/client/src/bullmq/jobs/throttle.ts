// A deduplication id that lasts for a time, even if its job ends and is not kept, is an idempotency key. Removing the job
// by hand ends that time, but the cluster can't free such a key. So the removal leaves an end mark, which is a cancelled
// job that BullMQ doesn't see. The idempotency key of each later job depends on the newest marks.
import { SynodClientError, type Job, type SubmitResult } from '../../index.js';
import { collect } from '../lists.js';
import { hashOf, keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import { deleteFinished, JOBS_PER_REQUEST } from './bulk.js';
import { newestWithKey } from './find.js';
import type { Addition } from './submit.js';

export const TTL_LABEL = 'bullmq.ttl';
/** Each job names the mark that it follows, so that one read of the id's newest job finds that mark too. */
const MARK_LABEL = 'bullmq.ttl-end';
/** No worker has this handler. */
const END_MARK_HANDLER = 'bullmq-ttl-end';
/** The key of the marks for a whole queue. A mark for one id has the same key as that id's jobs. */
const QUEUE_MARK_KEY = 'ttl-end';
/** Keeps a mark from counting as a waiting job in the moment before it is cancelled. */
const END_MARK_DELAY_MS = 86_400_000;

/** What the cluster shows of the `ttl` of a deduplication id. */
export interface Ttl {
  /** The job whose `ttl` is running, if that job is still kept. */
  readonly holder: Job | undefined;
  /** The id of the newest mark for this deduplication id, or the empty string. */
  readonly markId: string;
  readonly idempotencyKey: string;
}

/** Returns the id of the newest mark for the whole queue, or the empty string. */
export async function readQueueMarkId(scope: Scope): Promise<string> {
  return (await newestWithKey(scope, QUEUE_MARK_KEY))?.jobId ?? '';
}

export async function readTtl(scope: Scope, id: string): Promise<Ttl> {
  const [queueMarkId, newest] = await Promise.all([
    readQueueMarkId(scope),
    newestWithKey(scope, keyOf('throttle', id)),
  ]);
  return ttlOf(scope, id, queueMarkId, newest);
}

/** `newest` is the newest job or mark of the deduplication id, if it has any. */
export function ttlOf(scope: Scope, id: string, queueMarkId: string, newest?: Job): Ttl {
  const key = keyOf('throttle', id);
  const isMark = newest?.spec.handler?.handler === END_MARK_HANDLER;
  const markId = isMark ? newest.jobId : (newest?.spec.labels?.[MARK_LABEL] ?? '');
  const markIds = queueMarkId + markId;
  return {
    holder: newest && isThrottling(newest) ? newest : undefined,
    markId,
    idempotencyKey: markIds ? `${scope.queue}:${hashOf(markIds, 12)}:${key}` : `${scope.queue}:${key}`,
  };
}

/** Ends the running `ttl`s of removed jobs, which must fit into one submission. */
export async function endTtls(scope: Scope, jobs: readonly Job[]): Promise<void> {
  const keys = new Set(jobs.filter(isThrottling).map(({ spec }) => spec.uniqueKey ?? ''));
  if (keys.size > 0) await addMarks(scope, [...keys]);
}

/** Ends every `ttl` of a queue whose jobs have been removed. The new mark makes all earlier ones needless. */
export async function endAllTtls(scope: Scope): Promise<void> {
  const { client, queue } = scope;
  const earlier = await collect(
    client.list({ queue, handler: END_MARK_HANDLER, states: ['cancelled'], pageSize: JOBS_PER_REQUEST }),
  );
  await addMarks(scope, [QUEUE_MARK_KEY]);
  await deleteFinished(scope, earlier);
}

async function addMarks({ client, queue }: Scope, uniqueKeys: readonly string[]): Promise<void> {
  const marks = await client.submitBatch(
    uniqueKeys.map((uniqueKey) => ({
      queue,
      handler: { handler: END_MARK_HANDLER },
      uniqueKey,
      onDuplicate: 'allow',
      delayMs: END_MARK_DELAY_MS,
      limitKey: '',
      // With a keep policy, the queue's completed jobs don't push the mark out of the history.
      keep: {},
    })),
  );
  const jobIds = marks.map(({ jobId }) => jobId);
  await client.bulk.cancel({ jobIds, reason: 'this only marks the end of a deduplication ttl' });
}

/** Adds a job, or returns undefined if an earlier job's `ttl` has not passed. */
export async function submitThrottled(
  { client }: Scope,
  { spec }: Addition,
  { markId, idempotencyKey }: Ttl,
  { id, ttlMs }: { readonly id: string; readonly ttlMs: number },
): Promise<SubmitResult | undefined> {
  const labels = { ...spec.labels, [TTL_LABEL]: String(ttlMs), ...(markId && { [MARK_LABEL]: markId }) };
  try {
    return await client.submit(
      // A refused submission doesn't say which job has the idempotency key. The unique key serves to find it.
      { ...spec, labels, uniqueKey: keyOf('throttle', id), onDuplicate: 'allow' },
      { idempotencyKey, idempotencyKeyLifetimeMs: ttlMs },
    );
  } catch (error) {
    if (error instanceof SynodClientError && error.facts.reason === 'IDEMPOTENCY_KEY_REUSED') return undefined;
    throw error;
  }
}

/** Whether the job was added with a deduplication `ttl` that has not passed. */
export function isThrottling(job: Job): boolean {
  return throttleEndOf(job) > Date.now();
}

/** Returns when the job's deduplication `ttl` ends, or 0 if the job was added without one. */
export function throttleEndOf({ spec, submittedAtMs }: Job): number {
  const ttlMs = spec.labels?.[TTL_LABEL];
  return ttlMs === undefined ? 0 : submittedAtMs + Number(ttlMs);
}

export async function findThrottling(scope: Scope, id: string): Promise<Job | undefined> {
  const job = await newestWithKey(scope, keyOf('throttle', id));
  return job && isThrottling(job) ? job : undefined;
}
