// Translates a job in Synod into what BullMQ keeps on Redis.
import type * as Bullmq from 'bullmq';
import type { Job } from '../../index.js';
import { ttlEndOf } from '../jobs/deduplication.js';
import type { Envelope } from '../jobs/envelope.js';
import { readEnvelope } from '../jobs/find.js';
import { jobJson } from '../jobs/json.js';
import { readRows } from '../jobs/log-lines.js';
import { throttleEndOf } from '../jobs/throttle.js';
import { foreignJobError } from '../redis/separation.js';
import type { OutboundCopy } from './journal.js';
import type { QueueMove } from './queue-move.js';

/** BullMQ's counter can't reach a longer number, which Lua would write with an exponent. */
const GENERATED_ID = /^[1-9]\d{0,12}$/;

/** The request of the script that adds a job. Large numbers are text, which Lua doesn't round. */
export interface OutboundJob {
  readonly id: string;
  readonly original: OutboundCopy['original'];
  /** The names and values of the job's hash on Redis, alternating as `HSET` takes them. */
  readonly fields: readonly string[];
  readonly logs: readonly string[];
  readonly priority: number;
  readonly dueMs: string | undefined;
  readonly limitKey: string | undefined;
  /** The deduplication id that the job still blocks. The block lasts for `ttlMs`, or else until the job ends. */
  readonly deduplicationId: string | undefined;
  readonly ttlMs: string | undefined;
  /** The value that Redis's id counter must have at least, so that it never hands out the id of a moved job. */
  readonly lastGeneratedId: number;
}

/** Throws if the job can't be read, or doesn't belong into this Redis. */
export async function outboundJobOf({ scope, redis, settings }: QueueMove, job: Job): Promise<OutboundJob> {
  const envelope = await readEnvelope(scope, job);
  const foreignError = foreignJobError(scope, envelope);
  if (foreignError) throw foreignError;
  const { opts, lateRows = [], fromRedis } = envelope;
  const json = jobJson(job, envelope);
  const { id, priority = 0 } = json;
  if (Object.hasOwn(redis.queue.keys, id)) throw new Error('BullMQ uses that id for a key of its own on Redis');
  const ttlMs = deduplicationEndOf(job, envelope) - Date.now();
  const isDelayed = job.state === 'waiting' && job.waitsUntilMs !== undefined;
  return {
    id,
    original: { jobId: job.jobId, revision: job.revision },
    fields: fieldsOf(settings.redis.library, json),
    logs: await readRows(scope.client, job, lateRows, opts.keepLogs),
    priority,
    dueMs: isDelayed ? String(job.waitsUntilMs) : undefined,
    limitKey: job.spec.limitKey || undefined,
    deduplicationId: ttlMs > 0 ? opts.deduplication?.id : undefined,
    ttlMs: Number.isFinite(ttlMs) ? String(Math.ceil(ttlMs)) : undefined,
    lastGeneratedId: Math.max(fromRedis?.lastGeneratedId ?? 0, GENERATED_ID.test(id) ? Number(id) : 0),
  };
}

/** Returns until when the job holds its deduplication id, which is `Infinity` without a `ttl`, and 0 if it holds none. */
function deduplicationEndOf(job: Job, envelope: Envelope): number {
  const { onDuplicate } = job.spec;
  return onDuplicate === 'drop' || onDuplicate === 'replace' ? ttlEndOf(job, envelope) : throttleEndOf(job);
}

function fieldsOf(library: typeof Bullmq, json: Bullmq.JobJson): string[] {
  const fields = {
    name: json.name,
    data: json.data,
    opts: JSON.stringify(shortened(library, json.opts)),
    timestamp: json.timestamp,
    delay: json.delay,
    priority: json.priority,
    progress: JSON.stringify(json.progress),
    atm: json.attemptsMade,
    ats: json.attemptsStarted,
    stc: json.stalledCounter,
    processedOn: json.processedOn,
    failedReason: json.failedReason || undefined,
    defa: json.deferredFailure,
    stacktrace: json.stacktrace,
    deid: json.opts.deduplication?.id,
  };
  return Object.entries(fields).flatMap(([field, value]) => (value === undefined ? [] : [field, String(value)]));
}

/** Gives the options the short names under which BullMQ stores them. */
function shortened({ optsEncodeMap }: typeof Bullmq, { telemetry, ...opts }: Bullmq.JobsOptions): object {
  const shortNames: Record<string, string> = optsEncodeMap;
  const entries = Object.entries(opts).map(([name, value]) => [shortNames[name] ?? name, value] as const);
  return { ...Object.fromEntries(entries), tm: telemetry?.metadata, omc: telemetry?.omitContext };
}
