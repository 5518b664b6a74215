// A deduplication id that lasts as long as its job is a unique key. For one that lasts for a time, see `throttle.ts`.
import { randomUUID } from 'node:crypto';
import type { DeduplicationOptions } from 'bullmq';
import { isFinal, type HandlerJob, type Job } from '../../index.js';
import { hasCode, ignoring, refuse, retryOnConflict, warn } from '../errors.js';
import { collect } from '../lists.js';
import { keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import { JOBS_PER_REQUEST } from './bulk.js';
import type { Envelope } from './envelope.js';
import { findJob, readEnvelope, readId } from './find.js';
import { isPrefetched, stateOf } from './json.js';
import { answerOf, type Addition } from './submit.js';
import { findThrottling, isThrottling, readTtl, submitThrottled, ttlOf, type Ttl } from './throttle.js';

/** The longest lifetime of an idempotency key. */
export const MAX_TTL_MS = 7 * 86_400_000;

export function deduplicationOf(scope: Scope, job: Addition, options: DeduplicationOptions, delayMs = 0): Addition {
  const { id, ttl = 0, extend, replace, reschedule, keepLastIfActive } = options;
  const addition: Addition = { ...job, spec: { uniqueKey: keyOf('dedup', id), onDuplicate: 'drop', ...job.spec } };
  if (ttl > 0 && !replace && !keepLastIfActive) {
    if (extend) refuse('Deduplication with extend but without replace', 'add replace and a delay, or leave extend out');
    if (ttl > MAX_TTL_MS) refuse('A deduplication ttl above 7 days', 'use a shorter ttl, or a jobId');
    const throttled = (read: () => Promise<Holders>): Addition => ({
      ...addition,
      submit: () => throttle(scope, addition, options, read),
    });
    const ifNew = (queueMarkId: string) => throttled(() => Promise.resolve({ ttl: ttlOf(scope, id, queueMarkId) }));
    return { ...throttled(() => readHolders(scope, id)), deduplication: { id: String(id), ifNew } };
  }
  // The id of a job that can be replaced is free when that job ends, and the job can end as soon as its delay has.
  if (ttl > Math.max(0, delayMs) && !keepLastIfActive)
    refuse("Deduplication with replace and a ttl above the job's delay", 'make the ttl equal to the delay');
  const deduplication = { id: String(id), ifNew: () => addition };
  if (!replace && !reschedule && !keepLastIfActive)
    return { ...addition, deduplication, findOriginal: () => findThrottlingId(scope, id) };
  const turnKey = `deduplicate ${scope.queue} ${id}`;
  return { ...addition, deduplication, turnKey, submit: () => submitOrUpdate(scope, addition, options) };
}

async function findThrottlingId(scope: Scope, id: string): Promise<string | undefined> {
  const job = await findThrottling(scope, id);
  return job && readId(scope, job);
}

/**
 * Adds a job, or updates the job that has its deduplication id. If another process takes the id between the read and the
 * submission, the two calls overlap. That one then counts as the later call and this one is dropped, so nothing repeats.
 */
async function submitOrUpdate(scope: Scope, addition: Addition, options: DeduplicationOptions): Promise<string> {
  const { spec, jobId } = addition;
  const [[holder, kept], throttlingId] = await Promise.all([
    currentHolders(scope, options.id),
    findThrottlingId(scope, options.id),
  ]);
  if (!holder && throttlingId !== undefined) return throttlingId;
  if (!holder) return answerOf(scope, addition, await scope.client.submit(spec));
  if (jobId && spec.alias === holder.spec.alias) return jobId;

  const replaces = options.replace && stateOf(holder) === 'delayed';
  if (!replaces && !(options.keepLastIfActive && (await hasStarted(scope, holder)))) {
    const result = await scope.client.submit(spec);
    if (options.reschedule && result.jobId === holder.jobId) await moveStart(scope, holder, spec);
    return answerOf(scope, addition, result);
  }
  const result = await scope.client.submit({ ...spec, onDuplicate: 'replace' });
  const isIdTaken = result.duplicate && result.jobId !== holder.jobId && result.jobId !== kept?.jobId;
  if (jobId && isIdTaken) return jobId;
  if (!replaces) {
    if (spec.runAtMs !== undefined)
      warn(
        "On Synod, the delay of a job that keepLastIfActive keeps counts from its add, not from the active job's end.",
      );
    return readId(scope, holder);
  }
  // The cluster doesn't replace a job that waits for a retry, but queues the new job behind it.
  if (result.jobId !== holder.jobId)
    await scope.client.cancel(holder.jobId, { ifRevision: holder.revision }).catch(ignoring('aborted', 'notFound'));
  return jobId || result.jobId;
}

/** What may have a deduplication id: an unfinished job that was added without a `ttl`, or a running `ttl`. */
interface Holders {
  readonly unfinished?: Job | undefined;
  readonly ttl: Ttl;
}

async function readHolders(scope: Scope, id: string): Promise<Holders> {
  const [[unfinished], ttl] = await Promise.all([currentHolders(scope, id), readTtl(scope, id)]);
  return { unfinished, ttl };
}

/** Adds a job with a `ttl`. The reads come first, because a submission starts the `ttl` even if it adds no job. */
async function throttle(
  scope: Scope,
  addition: Addition,
  options: DeduplicationOptions,
  read: () => Promise<Holders>,
): Promise<string> {
  const { spec, jobId } = addition;
  const ttlMs = Math.ceil(options.ttl ?? 0);
  const [existing, { unfinished, ttl }] = await Promise.all([jobId ? findJob(scope, jobId) : undefined, read()]);
  if (jobId && existing) return jobId;
  const known = unfinished ?? ttl.holder;
  const result = known ? undefined : await submitThrottled(scope, addition, ttl, { id: options.id, ttlMs });
  if (result) return jobId || result.jobId;
  const holder = known ?? (await findThrottling(scope, options.id));
  if (holder && options.reschedule) await moveStart(scope, holder, spec);
  // If the first job has ended and was not kept, the answer is an id without a job, as it is on Redis.
  return holder ? readId(scope, holder) : randomUUID();
}

/** Like {@link unfinishedHolders}, but first frees an id whose `ttl` had passed at the time of the call. */
function currentHolders(scope: Scope, id: string): Promise<Job[]> {
  const calledAtMs = Date.now();
  return retryOnConflict(async () => {
    const holders = await unfinishedHolders(scope, id);
    if (!holders[0] || !(await hasOutlivedTtl(scope, holders[0], calledAtMs))) return holders;
    await releaseKey(scope, holders[0]);
    return holders.slice(1);
  });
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

/** Whether a job that can be replaced has had its id for its whole `ttl`. */
async function hasOutlivedTtl(scope: Scope, holder: Job, nowMs = Date.now()): Promise<boolean> {
  return ttlEndOf(holder, await readEnvelope(scope, holder)) <= nowMs;
}

/** Returns when a job that can be replaced loses its id, or `Infinity`. With `extend`, each replacement renews the `ttl`. */
export function ttlEndOf(holder: Job, { opts, timestamp = 0, fromRedis }: Envelope): number {
  const { ttl = 0, extend, keepLastIfActive } = opts.deduplication ?? {};
  if (!(ttl > 0) || keepLastIfActive) return Infinity;
  return fromRedis?.ttlEndMs ?? (extend ? timestamp : holder.submittedAtMs) + ttl;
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
    if (!holder || (onlyOfJobId !== undefined && onlyOfJobId !== (await readId(scope, holder)))) return 0;
    if (isThrottling(holder))
      refuse('Ending a deduplication ttl early', 'remove its job, or use another deduplication id');
    await releaseKey(scope, holder);
    return 1;
  });
}

/** Whether `keepLastIfActive` has kept a job to run after one of these jobs. */
export async function hasKeptJob({ client, queue }: Scope, jobs: readonly Job[]): Promise<boolean> {
  const mayHaveKeptJob = ({ state, attempts, spec: { onDuplicate } }: Job) =>
    !isFinal(state) && attempts.length > 0 && (onDuplicate === 'drop' || onDuplicate === 'replace');
  const keys = new Set(jobs.filter(mayHaveKeptJob).map(({ spec }) => spec.uniqueKey));
  const [uniqueKey] = keys;
  if (uniqueKey === undefined) return false;
  // One list of the waiting jobs serves any number of keys.
  const filter = keys.size === 1 ? { uniqueKey } : { pageSize: JOBS_PER_REQUEST };
  for await (const { spec, attempts } of client.list({ ...filter, queue, states: ['waiting'] })) {
    if (keys.has(spec.uniqueKey) && attempts.length === 0 && spec.onDuplicate === 'replace') return true;
  }
  return false;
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

export async function findDeduplicated(scope: Scope, id: string): Promise<Job | undefined> {
  const [holder] = await unfinishedHolders(scope, id);
  return holder && !(await hasOutlivedTtl(scope, holder)) ? holder : findThrottling(scope, id);
}
