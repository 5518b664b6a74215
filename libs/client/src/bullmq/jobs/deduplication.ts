// A deduplication id that lasts as long as its job is a unique key. One that lasts for a time is an idempotency key.
import { randomUUID } from 'node:crypto';
import type { DeduplicationOptions } from 'bullmq';
import { SynodClientError, type HandlerJob, type Job } from '../../index.js';
import { hasCode, ignoring, refuse, retryOnConflict, warn } from '../errors.js';
import { collect } from '../lists.js';
import { keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import { newestWithKey, readEnvelope } from './find.js';
import { isPrefetched, stateOf } from './json.js';

/** The range of an idempotency key's lifetime. */
const MIN_TTL_MS = 1_000;
const MAX_TTL_MS = 7 * 86_400_000;

const TTL_LABEL = 'bullmq.ttl';

/** A job that is ready to be added. */
export interface Addition {
  readonly spec: HandlerJob;
  /** Set if submitting `spec` is not enough. It adds the job, and returns its id or that of the job it duplicates. */
  readonly submit?: () => Promise<string>;
}

export function deduplicationOf(scope: Scope, job: HandlerJob, options: DeduplicationOptions, delayMs = 0): Addition {
  const { id, ttl = 0, extend, replace, reschedule, keepLastIfActive } = options;
  const spec: HandlerJob = { uniqueKey: keyOf('dedup', id), onDuplicate: 'drop', ...job };
  if (!(ttl > 0) || keepLastIfActive) {
    return replace || reschedule || keepLastIfActive
      ? { spec, submit: () => submitOrUpdate(scope, spec, options) }
      : { spec };
  }
  if (replace) {
    if (ttl > delayMs)
      warn(
        "On Synod, deduplication with replace ends with its job, even during its ttl. Give it a ttl of at most the job's delay.",
      );
    return { spec, submit: () => submitOrUpdate(scope, spec, options) };
  }
  if (extend) refuse('Deduplication with extend but without replace', 'add replace and a delay, or leave extend out');
  if (ttl < MIN_TTL_MS || ttl > MAX_TTL_MS)
    refuse('A deduplication ttl below 1 second or above 7 days', 'use a ttl in that range, or a jobId');
  return { spec, submit: () => submitThrottled(scope, spec, options, Math.ceil(ttl)) };
}

/** Adds a job. If it is a duplicate, what happens depends on the state of the job that has its id. */
async function submitOrUpdate(scope: Scope, spec: HandlerJob, options: DeduplicationOptions): Promise<string> {
  const { jobId, duplicate } = await scope.client.submit(spec);
  if (!duplicate) return jobId;
  const [holder] = await unfinishedHolders(scope, options.id);
  if (!holder) return submitOrUpdate(scope, spec, options);
  if (await hasOutlivedTtl(scope, holder)) {
    await releaseKey(scope, holder).catch(ignoring('aborted'));
    return submitOrUpdate(scope, spec, options);
  }
  const replacement: HandlerJob = { ...spec, onDuplicate: 'replace' };
  if (options.keepLastIfActive && (await hasStarted(scope, holder))) {
    await scope.client.submit(replacement);
  } else if (stateOf(holder) === 'delayed' && options.replace) {
    const added = await scope.client.submit(replacement);
    // The cluster doesn't replace a job that waits for a retry, but queues the new job behind it.
    if (added.jobId !== holder.jobId) {
      await scope.client.cancel(holder.jobId, { ifRevision: holder.revision }).catch(ignoring('aborted', 'notFound'));
    }
    return added.jobId;
  } else if (options.reschedule) {
    await moveStart(scope, holder, spec);
  }
  return holder.jobId;
}

/** Only its worker knows whether a prefetched job has started. The cluster asks that worker before it accepts a change. */
async function hasStarted({ client }: Scope, job: Job): Promise<boolean> {
  if (!isPrefetched(job)) return stateOf(job) === 'active';
  try {
    await client.change(job.jobId, { priority: job.spec.priority ?? 0 });
    return false;
  } catch (error) {
    if (!hasCode(error, 'failedPrecondition', 'notFound')) throw error;
    return true;
  }
}

/** Whether a job that can be replaced has had its id for its whole `ttl`. With `extend`, each replacement renews it. */
async function hasOutlivedTtl(scope: Scope, holder: Job): Promise<boolean> {
  const { opts, timestamp = 0 } = await readEnvelope(scope, holder);
  const { ttl = 0, extend, keepLastIfActive } = opts.deduplication ?? {};
  return ttl > 0 && !keepLastIfActive && (extend ? timestamp : holder.submittedAtMs) + ttl <= Date.now();
}

/** Does nothing if the job has ended meanwhile, which has freed its key too. */
async function releaseKey({ client }: Scope, { jobId, revision }: Job): Promise<void> {
  try {
    await client.change(jobId, { releaseKey: true, ifRevision: revision });
  } catch (error) {
    const hasEnded = hasCode(error, 'notFound', 'failedPrecondition') && error.facts.reason !== 'KEY_NOT_RELEASABLE';
    if (!hasEnded) throw error;
  }
}

/** Frees a deduplication id. Returns whether it was taken. */
export function freeDeduplicationId(scope: Scope, id: string, onlyOfJobId?: string): Promise<number> {
  return retryOnConflict(async () => {
    const holder = await findDeduplicated(scope, id);
    if (!holder || holder.jobId !== (onlyOfJobId ?? holder.jobId)) return 0;
    if (isThrottling(holder)) refuse('Ending a deduplication ttl early', 'use another deduplication id');
    await releaseKey(scope, holder);
    return 1;
  });
}

async function submitThrottled(
  scope: Scope,
  spec: HandlerJob,
  options: DeduplicationOptions,
  ttlMs: number,
): Promise<string> {
  const key = keyOf('throttle', options.id);
  const labels = { ...spec.labels, [TTL_LABEL]: String(ttlMs) };
  try {
    const { jobId } = await scope.client.submit(
      // A refused submission doesn't say which job has the idempotency key. The unique key serves to find it.
      { ...spec, labels, uniqueKey: key, onDuplicate: 'allow' },
      { idempotencyKey: `${scope.queue}:${key}`, idempotencyKeyLifetimeMs: ttlMs },
    );
    return jobId;
  } catch (error) {
    if (!(error instanceof SynodClientError && error.facts.reason === 'IDEMPOTENCY_KEY_REUSED')) throw error;
  }
  const holder = await newestWithKey(scope, key);
  if (holder && options.reschedule) await moveStart(scope, holder, spec);
  // If the first job has been removed, the answer is an id without a job, as it is on Redis.
  return holder?.jobId ?? randomUUID();
}

async function moveStart({ client }: Scope, job: Job, { runAtMs = 0 }: HandlerJob): Promise<void> {
  if (stateOf(job) !== 'delayed') return;
  await client
    .change(job.jobId, { delayMs: Math.max(0, runAtMs - Date.now()) })
    .catch(ignoring('failedPrecondition', 'notFound'));
}

/** Returns the job that has the id, and then the job that is kept to run after it. */
async function unfinishedHolders({ client, queue }: Scope, id: string): Promise<Job[]> {
  const states = ['waiting', 'ready', 'assigned', 'running'] as const;
  const jobs = await collect(client.list({ queue, uniqueKey: keyOf('dedup', id), states }));
  return jobs.filter(({ spec }) => spec.onDuplicate !== 'allow').reverse();
}

/** Whether the job was added with a deduplication `ttl` that has not passed. */
export function isThrottling({ spec, submittedAtMs }: Job): boolean {
  return submittedAtMs + Number(spec.labels?.[TTL_LABEL]) > Date.now();
}

export async function findDeduplicated(scope: Scope, id: string): Promise<Job | undefined> {
  const [holder] = await unfinishedHolders(scope, id);
  if (holder && !(await hasOutlivedTtl(scope, holder))) return holder;
  const throttled = await newestWithKey(scope, keyOf('throttle', id));
  return throttled && isThrottling(throttled) ? throttled : undefined;
}
