// Translates Synod's record of a job into BullMQ's.
import type { JobJson, JobProgress, JobState } from 'bullmq';
import type { Job } from '../../index.js';
import { countersOf, wasStarted } from './counters.js';
import { textOf, type Envelope } from './envelope.js';
import { warnOfDroppedStacks } from './failures.js';
import { requestedDelayMs } from './log-lines.js';
import { negated } from './spec.js';

export function idOf({ opts, fromRedis }: Envelope, jobId: string): string {
  return fromRedis?.id ?? (opts.jobId || jobId);
}

/** Whether the job is shown as waiting although a worker holds it. That worker may have started it a moment ago. */
export function isPrefetched({ state, attempts }: Job): boolean {
  return state === 'ready' && attempts.at(-1)?.state === 'assigned';
}

export function stateOf(job: Job | undefined): JobState | 'unknown' {
  switch (job?.state) {
    case 'waiting':
      return job.parent && !job.waitReason ? 'waiting-children' : 'delayed';
    case 'ready':
      return job.spec.priority ? 'prioritized' : 'waiting';
    case 'assigned':
    case 'running':
      return 'active';
    case 'succeeded':
      return 'completed';
    case 'failed':
      return 'failed';
    default:
      return 'unknown';
  }
}

/** Describes a job without its attempts. `nominalMs` is the time for which a scheduler has added the job. */
export function newJobJson(envelope: Envelope, jobId: string, priority?: number, nominalMs?: number): JobJson {
  const { name, data, opts, timestamp, repeatJobKey, fromRedis } = envelope;
  const json: JobJson = {
    id: idOf(envelope, jobId),
    name,
    data: JSON.stringify(data),
    opts: nominalMs === undefined ? opts : { prevMillis: nominalMs, ...opts },
    timestamp: timestamp ?? nominalMs ?? 0,
    delay: 0,
    priority: negated(priority),
    progress: fromRedis?.progress ?? 0,
    attemptsMade: fromRedis?.attemptsMade ?? 0,
    attemptsStarted: fromRedis?.attemptsStarted ?? 0,
    stalledCounter: fromRedis?.stalledCounter ?? 0,
    failedReason: fromRedis?.failedReason ?? '',
    returnvalue: 'null',
  };
  if (fromRedis) json.stacktrace = JSON.stringify(fromRedis.stacktrace);
  if (fromRedis?.deferredFailure) json.deferredFailure = fromRedis.deferredFailure;
  if (repeatJobKey) json.repeatJobKey = repeatJobKey;
  if (opts.parent) {
    json.parentKey = `${opts.parent.queue}:${opts.parent.id}`;
    json.parent = {
      id: opts.parent.id,
      queueKey: opts.parent.queue,
      ...(opts.failParentOnFailure && { fpof: true }),
      ...(opts.continueParentOnFailure && { cpof: true }),
      ...(opts.ignoreDependencyOnFailure && { idof: true }),
      ...(opts.removeDependencyOnFailure && { rdof: true }),
    };
  }
  return json;
}

export function jobJson(record: Job, envelope: Envelope): JobJson {
  const job = isPrefetched(record) ? { ...record, attempts: record.attempts.slice(0, -1) } : record;
  const { attempts, retriedAtMs = 0 } = job;
  const sinceRetry = attempts.filter(({ assignedAtMs }) => assignedAtMs >= retriedAtMs);
  const last = sinceRetry.findLast(wasStarted);
  const progress = attempts.findLast(({ progressValue }) => progressValue !== undefined)?.progressValue;
  const failure = job.state === 'failed' ? attempts.at(-1) : sinceRetry.findLast(({ state }) => state === 'failed');
  const counters = countersOf(job, envelope);
  warnOfDroppedStacks(job, counters.attemptsMade - (job.state === 'succeeded' ? 1 : 0), envelope.opts.stackTraceLimit);
  const json = newJobJson(envelope, job.jobId, job.spec.priority, job.nominalMs);
  const beforeMove = job.retriedAtMs === undefined ? envelope.fromRedis : undefined;
  if (json.deferredFailure && (!beforeMove || job.finishedAtMs !== undefined)) delete json.deferredFailure;
  return Object.assign(json, {
    delay: delayOf(job, envelope),
    progress: progress === undefined ? json.progress : (JSON.parse(progress) as JobProgress),
    ...counters,
    processedOn: last?.startedAtMs ?? last?.assignedAtMs ?? beforeMove?.processedOn,
    processedBy: last && workerNameOf(last.workerId),
    finishedOn: job.finishedAtMs,
    failedReason: failure?.message ?? beforeMove?.failedReason ?? '',
    stacktrace: JSON.stringify(stacksOf(job, envelope)),
    returnvalue: (job.state === 'succeeded' && textOf(attempts.at(-1)?.result)) || 'null',
  });
}

/** A worker's id ends with its BullMQ name, if it has one, so that the name stays known after the worker has gone. */
export const WORKER_NAME_SEPARATOR = '.w.';

function workerNameOf(workerId: string): string | undefined {
  const start = workerId.indexOf(WORKER_NAME_SEPARATOR);
  return start < 0 ? undefined : workerId.slice(start + WORKER_NAME_SEPARATOR.length);
}

/** Returns the delay that was last asked for. The cluster records only when a wait ends. */
function delayOf({ state, attempts, waitsUntilMs, parent }: Job, { opts, timestamp, changedDelay }: Envelope): number {
  if (state !== 'waiting') return 0;
  const last = attempts.at(-1);
  if (changedDelay?.attempts === (last?.attempt ?? 0)) return changedDelay.delayMs;
  if (last) return requestedDelayMs(last) ?? 0;
  return waitsUntilMs && timestamp && !parent ? waitsUntilMs - timestamp : (opts.delay ?? 0);
}

function stacksOf({ attempts }: Job, { opts: { stackTraceLimit = Infinity }, fromRedis }: Envelope): string[] {
  const stacks = attempts.map(({ stderrTail }) => textOf(stderrTail).trimEnd()).filter((stack) => stack !== '');
  return stackTraceLimit === 0 ? [] : [...(fromRedis?.stacktrace ?? []), ...stacks].slice(-stackTraceLimit);
}
