import { isPaused, MAX_REFILLING_KEYS } from '@synod/jobs';
import type { JobRecord, JobsView, QueueKeyRecord, RateLimit, SetupStatus } from '@synod/jobs';
import type { ExplainingView } from './awaited-run-reason.js';
import { limitersOf, roomOfLimiter } from './limiters.js';
import type { Limiter } from './limiters.js';
import { mayNameJobsOf } from './named-jobs.js';
import type { PendingReason } from './pending-reason.js';

/**
 * The highest concurrency limit that a queue can have. Advice for a blocked job must not suggest a higher limit,
 * because the cluster would reject it.
 */
const MAX_RUNNING = 1_000_000;
const MAX_RUNNING_PER_KEY = 10_000;
const MAX_BURST = 1_000_000;
const MAX_HOLDERS = 3;

const CODES = {
  queue: { paused: 'queuePaused', full: 'queueFull', rateLimited: 'rateLimited' },
  limit: { paused: 'limitPaused', full: 'limitFull', rateLimited: 'limitRateLimited' },
} as const;

/** Lists a few of the running jobs that use up a limiter's places, or only those with the job's key. */
type Holders = (limiter: Limiter, limitKey?: string) => string;

/** Reports which limits of its queue and named limits block the job: concurrency and rate, per key and overall. */
export function limitReasons(view: ExplainingView, { spec: { queue, limitKey } }: JobRecord): PendingReason[] {
  const holders: Holders = (limiter, ofKey) => holdersText(view, queue, limiter, ofKey);
  return limitersOf(view, queue, limitKey).flatMap((limiter) => [
    ...keyFull(limiter, holders),
    ...keyRateLimited(limiter),
    ...full(limiter, holders),
    ...rateLimited(limiter),
    ...tooManyRates(view, limiter),
  ]);
}

/** Reports the pauses of the job's queue, of its named limits, and of its key in any of those. */
export function pauseReasons(view: JobsView, { spec: { queue, limitKey } }: JobRecord): PendingReason[] {
  return limitersOf(view, queue, limitKey).flatMap((limiter) => {
    const { kind, name, status, key } = limiter;
    const resume = `synod ${kind} resume ${name}`;
    const ofLimiter = pauseReason(CODES[kind].paused, `${kind} ${name} is paused`, status, resume);
    if (key === undefined) return ofLimiter;
    const message = `the limit key ${key.limitKey} is paused${inLimit(limiter)}`;
    return [...ofLimiter, ...pauseReason('keyPaused', message, key, `${resume} ${keyFlag(key)}`)];
  });
}

function pauseReason(
  code: PendingReason['code'],
  fact: string,
  { paused, pauseReason, pausedUntilMs }: SetupStatus | QueueKeyRecord,
  resume: string,
): PendingReason[] {
  if (!paused && pausedUntilMs === undefined) return [];
  const message = pauseReason === '' ? fact : `${fact}: ${pauseReason}`;
  if (paused) return [{ code, message, remedy: resume, untilMs: undefined }];
  return [{ code, message, remedy: `wait, or end the pause now: ${resume}`, untilMs: pausedUntilMs }];
}

export function reindexReasons(view: JobsView, { spec: { queue } }: JobRecord): PendingReason[] {
  const jobsLeft = view.queue(queue)?.jobsToReindex;
  if (jobsLeft === undefined) return [];
  const message = `queue ${queue} is applying new settings to its jobs, with ${jobsLeft} to go`;
  return [{ code: 'queueReindexing', message, remedy: 'wait: the queue continues by itself', untilMs: undefined }];
}

function full(limiter: Limiter, holders: Holders): PendingReason[] {
  const { kind, name, settings, running } = limiter;
  if (settings.maxRunning === 0 || running < settings.maxRunning) return [];
  const message = `${kind} ${name} runs ${settings.maxRunning} at a time, and ${running} run${holders(limiter)}`;
  const remedy = waitOr(running < MAX_RUNNING ? `synod ${kind} set ${name} --max-running ${running + 1}` : undefined);
  return [{ code: CODES[kind].full, message, remedy, untilMs: undefined }];
}

function rateLimited({ kind, name, settings: { rate }, status }: Limiter): PendingReason[] {
  if (status.tokens !== 0 || rate === undefined) return [];
  const message = `${kind} ${name} starts ${rate.tokens} jobs in ${rate.perMs} ms, and has used them`;
  const remedy = waitOrRaiseBurst(`synod ${kind} set ${name} --rate`, rate);
  return [{ code: CODES[kind].rateLimited, message, remedy, untilMs: status.nextTokenMs }];
}

/** A limiter that has room by its settings, and still starts nothing, has run out of token buckets for its keys. */
function tooManyRates(view: JobsView, limiter: Limiter): PendingReason[] {
  const { kind, name, status } = limiter;
  const isBlocked = kind === 'queue' ? view.queueBlock(name) === 'rateLimited' : view.limits.room(name) === 0;
  if (!isBlocked || isPaused(status) || roomOfLimiter(limiter) === 0) return [];
  const message = `${kind} ${name} tracks the rates of ${MAX_REFILLING_KEYS} keys, which is its limit`;
  const remedy = 'wait until a key has all its tokens again, or give --rate-per-key a shorter period';
  return [{ code: 'keyRateLimited', message, remedy, untilMs: undefined }];
}

function keyFull(limiter: Limiter, holders: Holders): PendingReason[] {
  const { kind, name, settings, key } = limiter;
  const maxRunning = key?.limits.maxRunning ?? settings.maxRunningPerKey;
  if (key === undefined || maxRunning === 0 || key.running < maxRunning) return [];
  const { limitKey, running } = key;
  // Any key of a named limit can get its own limit, which frees no job of another key.
  const isOfKey = kind === 'limit' || key.limits.maxRunning !== undefined;
  const flags = isOfKey ? `${keyFlag(key)} --max-running` : '--max-running-per-key';
  const fact = `jobs with the limit key ${limitKey} run ${maxRunning} at a time${inLimit(limiter)}`;
  return [
    {
      code: 'keyFull',
      message: `${fact}, and ${running} run${holders(limiter, limitKey)}`,
      remedy: waitOr(running < MAX_RUNNING_PER_KEY ? `synod ${kind} set ${name} ${flags} ${running + 1}` : undefined),
      untilMs: undefined,
    },
  ];
}

function keyRateLimited(limiter: Limiter): PendingReason[] {
  const { kind, name, settings, key } = limiter;
  const rate = key?.limits.rate ?? settings.ratePerKey;
  if (key?.nextTokenMs === undefined || rate === undefined) return [];
  const flags = kind === 'limit' || key.limits.rate ? `${keyFlag(key)} --rate` : '--rate-per-key';
  const fact = `the limit key ${key.limitKey} starts ${rate.tokens} jobs in ${rate.perMs} ms${inLimit(limiter)}`;
  const remedy = waitOrRaiseBurst(`synod ${kind} set ${name} ${flags}`, rate);
  return [{ code: 'keyRateLimited', message: `${fact}, and has used them`, remedy, untilMs: key.nextTokenMs }];
}

/** Continues a statement about a key with the named limit that it comes from. */
function inLimit({ kind, name }: Limiter): string {
  return kind === 'limit' ? ` in limit ${name}` : '';
}

/** Names a key in a command. Anybody who submits a job chooses its key, so the key is quoted for the shell if needed. */
function keyFlag({ limitKey }: QueueKeyRecord): string {
  const isPlain = /^\w[\w.:@/-]*$/.test(limitKey);
  return isPlain ? `--key ${limitKey}` : `--key='${limitKey.replaceAll("'", `'\\''`)}'`;
}

function waitOrRaiseBurst(command: string, { tokens, perMs, burst, fixedWindow }: RateLimit): string {
  if (burst >= MAX_BURST || fixedWindow) return 'wait';
  return `wait, or let more start at once: ${command} ${tokens}/${perMs}ms/${burst + 1}`;
}

function waitOr(raise: string | undefined): string {
  const wait = 'wait for one of them to end, or cancel one';
  return raise === undefined ? wait : `${wait}, or raise the limit: ${raise}`;
}

/** Names the holders in the explained job's queue, and those in other queues that the caller may read. */
function holdersText(view: ExplainingView, ownQueue: string, { settings }: Limiter, limitKey?: string): string {
  const queues = settings.queues.filter((queue) => mayNameJobsOf(view, ownQueue, queue));
  const found: string[] = [];
  for (const { workerId, activeAttempts } of view.workers()) {
    if (activeAttempts === 0) continue;
    for (const { jobId, spec } of view.activeAttempts(workerId)) {
      if (!queues.includes(spec.queue) || (limitKey !== undefined && spec.limitKey !== limitKey)) continue;
      found.push(spec.queue === ownQueue ? jobId : `${jobId} in ${spec.queue}`);
      if (found.length === MAX_HOLDERS) return ` (${found.join(', ')}, …)`;
    }
  }
  return found.length === 0 ? '' : ` (${found.join(', ')})`;
}
