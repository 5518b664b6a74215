import { createHash } from 'node:crypto';
import { childName } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';

// Converts a finished job to trace spans in OTLP's JSON format.

/** W3C Trace Context: version, trace id, parent id and flags. Ids aren't all zeros, and later versions may add fields. */
const TRACEPARENT = /^(?!ff)[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(?:$|-)/;
const KINDS = { internal: 1, consumer: 5 };
const STATUS_ERROR = 2;

type FindRecord = (jobId: JobId) => JobRecord | undefined;

/**
 * Returns a span for the job, from its submission or last manual retry to its end, and a child span for each attempt.
 * A step or array task joins the trace of its parent, which `findJob` looks up. Returns no spans if the submitter's
 * trace isn't sampled.
 */
export function spansOf(job: JobRecord, findJob: FindRecord): readonly object[] {
  const { jobId, spec, state, firing, submittedAtMs, retriedAtMs: fromMs = submittedAtMs, finishedAtMs = fromMs } = job;
  const { traceId, traceState, spanId, parentSpanId, isSampled } = contextOf(job, findJob);
  if (!isSampled) return [];
  const attempts = job.attempts.filter(({ assignedAtMs }) => assignedAtMs >= fromMs);
  return [
    {
      traceId,
      traceState,
      spanId,
      parentSpanId,
      name: nameOf(job),
      kind: KINDS.consumer,
      ...timesAndStatus(fromMs, finishedAtMs, state),
      attributes: attributes({
        'synod.job.id': jobId,
        'synod.job.state': state,
        'synod.queue': spec.queue,
        'synod.schedule': firing?.scheduleId,
        'synod.job.parent': job.part?.parent,
        'synod.job.part': job.part && childName(job.part),
      }),
    },
    ...attempts.map(({ attempt, workerId, assignedAtMs, startedAtMs = assignedAtMs, end, ...record }) => ({
      traceId,
      traceState,
      spanId: idOf(`${jobId} attempt ${attempt}`, 16),
      parentSpanId: spanId,
      name: 'attempt',
      kind: KINDS.internal,
      ...timesAndStatus(startedAtMs, record.finishedAtMs ?? finishedAtMs, record.state),
      attributes: attributes({
        'synod.attempt': attempt,
        'synod.worker': workerId,
        'process.exit.code': end?.exitCode,
      }),
    })),
  ];
}

interface SpanContext {
  readonly traceId: string;
  readonly traceState: string | undefined;
  readonly spanId: string;
  readonly parentSpanId: string | undefined;
  readonly isSampled: boolean;
}

function contextOf(job: JobRecord, findJob: FindRecord): SpanContext {
  const { jobId, spec, part, submittedAtMs, retriedAtMs: fromMs = submittedAtMs } = job;
  const spanId = idOf(`${jobId} from ${fromMs}`, 16);
  const { traceparent, tracestate } = spec.labels;
  const parent = part && findJob(part.parent);
  // A step with a `traceparent` of its own belongs to that trace instead.
  if (parent !== undefined && parent.spec.labels['traceparent'] === traceparent) {
    const around = contextOf(parent, findJob);
    return { ...around, spanId, parentSpanId: around.spanId };
  }
  const [, traceId = idOf(jobId, 32), parentSpanId, flags = '01'] = TRACEPARENT.exec(traceparent ?? '') ?? [];
  const traceState = parentSpanId === undefined ? undefined : tracestate;
  return { traceId, traceState, spanId, parentSpanId, isSampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

function nameOf({ part, firing, spec }: JobRecord): string {
  if (part === undefined) return `job ${firing?.scheduleId ?? spec.queue}`;
  return part.step === undefined ? 'array task' : `step ${part.step}`;
}

export function attributes(values: Readonly<Record<string, string | number | undefined>>): readonly object[] {
  return Object.entries(values)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => ({
      key,
      value: typeof value === 'number' ? { intValue: String(value) } : { stringValue: value },
    }));
}

function timesAndStatus(fromMs: number, toMs: number, state: string): object {
  const isError = !['succeeded', 'cancelled', 'snoozed'].includes(state);
  const status = isError ? { code: STATUS_ERROR, message: state } : {};
  return { startTimeUnixNano: `${fromMs}000000`, endTimeUnixNano: `${Math.max(fromMs, toMs)}000000`, status };
}

/** Derives a trace or span id from a text, so that every coordinator computes the same id. */
function idOf(text: string, digits: number): string {
  return createHash('sha256').update(text).digest('hex').slice(0, digits);
}
