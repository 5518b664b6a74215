// Translates a job on Redis into a submission.
import type { JobJson, JobSchedulerJobOptions } from 'bullmq';
import type { HandlerJob } from '../../index.js';
import { envelopeOf, type Envelope } from '../jobs/envelope.js';
import { setLimitKey } from '../jobs/limit-key.js';
import { lineOfRow } from '../jobs/log-lines.js';
import { singleSpecOf } from '../jobs/spec.js';
import { TTL_LABEL } from '../jobs/throttle.js';
import { handlerOf, keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import type { InboundJob } from './journal.js';
import type { RedisJob } from './read-from-redis.js';

/** The label with the token of the batch that has copied a job. */
export const BATCH_LABEL = 'bullmq.move';

/** Returns what the job belongs to, if that keeps it on Redis. BullMQ 5's repeatable jobs have the option `repeat`. */
export function ownerOf({ json, hasChildren }: RedisJob): 'flow' | 'scheduler' | undefined {
  if (hasChildren || json?.parentKey) return 'flow';
  return json?.repeatJobKey || (json?.opts as JobSchedulerJobOptions | undefined)?.repeat ? 'scheduler' : undefined;
}

/** Throws if the job can't be read, or if the application's key function fails for it. */
export function inboundJobOf(scope: Scope, queueName: string, job: RedisJob, token: string): InboundJob {
  const { id, fingerprint, json, dueMs, deduplicationTtlMs } = job;
  if (!json) throw new Error("BullMQ can't parse its options or its progress");
  if (job.hasKeptJob) throw new Error('keepLastIfActive has kept another job to add after it');
  const envelope = envelopeWithPast(scope, job, json);
  const { name, data, opts } = envelope;
  const deduplication = deduplicationTtlMs === undefined ? undefined : opts.deduplication;
  // The job's place in Redis counts, and not the options that it was added with.
  const { delay: _delay, lifo: _lifo, deduplication: _deduplication, ...otherOptions } = opts;
  const current = { ...otherOptions, jobId: id, priority: json.priority || 0, ...(deduplication && { deduplication }) };
  const plain = singleSpecOf(scope.queue, { name, data: null, opts: current });
  const keepsTtl = Number(deduplicationTtlMs) > 0 && !deduplication?.replace && !deduplication?.keepLastIfActive;
  const spec: HandlerJob = {
    ...plain,
    handler: { handler: handlerOf(scope.queue) },
    labels: { ...plain.labels, [BATCH_LABEL]: token, ...(keepsTtl && { [TTL_LABEL]: String(deduplicationTtlMs) }) },
    // The empty key keeps the job from getting the key of a block around the mover.
    limitKey: job.limitKey ?? '',
    ...(dueMs !== undefined && { runAtMs: dueMs }),
    ...(deduplication && {
      uniqueKey: keyOf(keepsTtl ? 'throttle' : 'dedup', deduplication.id),
      onDuplicate: keepsTtl ? 'allow' : 'drop',
    }),
  };
  const payload = JSON.stringify(envelope);
  return { id, fingerprint, keepsTtl, spec: setLimitKey(spec, scope.limitKey, { queueName, name, data }), payload };
}

function envelopeWithPast(scope: Scope, job: RedisJob, json: JobJson): Envelope {
  const { id, lastGeneratedId, logs, dueMs, deduplicationTtlMs = -1 } = job;
  const { attemptsMade, attemptsStarted, stalledCounter, progress, failedReason, deferredFailure, processedOn } = json;
  return {
    ...envelopeOf(scope, json),
    ...(dueMs !== undefined && { changedDelay: { delayMs: json.delay || 0, attempts: 0 } }),
    ...(logs && { lateRows: logs.map((row) => ({ attempt: 0, line: lineOfRow(row) })) }),
    fromRedis: {
      id,
      lastGeneratedId,
      attemptsMade,
      attemptsStarted,
      stalledCounter,
      progress,
      stacktrace: JSON.parse(json.stacktrace || '[]') as string[],
      failedReason,
      deferredFailure,
      processedOn,
      ttlEndMs: deduplicationTtlMs > 0 ? Date.now() + deduplicationTtlMs : undefined,
    },
  };
}
