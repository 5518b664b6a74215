import type { Timers } from '@synod/base';
import { EVENT_TYPES, jobLinesFromWire, jobLogsFromWire, watchEventsFromWire } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import type {
  WireGetJobLinesRequest,
  WireGetJobLogsRequest,
  WireWatchEventsRequest,
  WireWatchEventsResponseInput,
} from '@synod/wire';
import { findJobFor } from '../../api/access/caller.js';
import { visibleEvents } from '../events/visible-events.js';
import type { EventWatch } from '../events/event-watch.js';
import type { ReadGate } from '../../kernel/leadership/read-gate.js';
import { wantedLines } from './job-lines.js';
import type { JobLogs } from './job-logs.js';
import { logHasGap } from './recorded-output.js';
import { checkAttempt } from './check-attempt.js';
import { patienceMs } from '../../api/rpc-context.js';
import { LogFollower, placeFromId, placeToId } from './log-follower.js';
import type { LogPlace, LogStreamName, PlacedChunk } from './log-follower.js';
import { jsonFromWire, wireFromJson } from '../../api/http/message-json.js';
import type { MessageSchemas } from '../../api/http/message-schemas.js';
import { invalid } from '../../api/http/problems.js';
import { duration, withTimes } from '../../api/http/query-time.js';
import type { Parameter, Route, RouteAnswer, RouteInput } from '../../api/http/route.js';
import { SSE_TYPE, sseText } from '../../api/http/sse.js';
import type { SseEvent } from '../../api/http/sse.js';

export interface StreamModules {
  readonly eventWatch: EventWatch;
  readonly jobLogs: JobLogs;
  readonly reads: Pick<ReadGate, 'pass'>;
  readonly findJob: (jobId: string) => Promise<JobRecord | undefined>;
  readonly timers: Timers;
  /** What a reader is told when its stream fails in the middle. */
  readonly problem: (error: unknown) => unknown;
}

const BY_LINES = ['tail', 'limit', 'search'];
const SSE_SCHEMA = { type: 'string' };
const LAST_EVENT_ID: Parameter = {
  schema: { type: 'string', maxLength: 200 },
  description: 'The id of the last event that was received: goes on behind it. Browsers send it by themselves.',
};

export function streamRoutes(modules: StreamModules, schemas: MessageSchemas): Route[] {
  const every = duration(
    'Merges changes, such as 500ms: the last event of each job, worker, queue and schedule in that time, and `changesOmitted` beyond 50.',
  );
  return [withTimes(eventsRoute(modules, schemas), { every }), logsRoute(modules, schemas)];
}

function eventsRoute(modules: StreamModules, schemas: MessageSchemas): Route {
  const parameter = (name: string) => ({ schema: schemas.property('WatchEventsRequest', name) });
  schemas.inResponse('Event');
  return {
    method: 'GET',
    path: '/v1/events',
    operationId: 'watchEvents',
    tag: 'events',
    summary: 'Changes of jobs and workers as they happen',
    description:
      'Server-sent events: `event` is the type, `data` an Event as JSON, `id` a cursor that every coordinator understands. Without Last-Event-ID ' +
      'or a cursor the stream begins now. A cursor that is too old is answered with status 410.',
    query: {
      cursor: parameter('cursor'),
      jobIds: parameter('jobIds'),
      queue: parameter('queue'),
      schedule: parameter('schedule'),
      parent: parameter('parent'),
      types: { schema: { ...parameter('types').schema, items: { type: 'string', enum: EVENT_TYPES } } },
    },
    headers: { 'Last-Event-ID': LAST_EVENT_ID },
    responses: {
      200: { description: 'A stream that goes on until it is closed.', content: { [SSE_TYPE]: SSE_SCHEMA } },
    },
    problems: [410, 429],
    handle: (input) => watchEvents(modules, input),
  };
}

async function watchEvents(modules: StreamModules, input: RouteInput): Promise<RouteAnswer> {
  const { query, headers, call } = input;
  const { signal } = call;
  // What a browser remembers is newer than what its page was made with.
  const cursor = headers['Last-Event-ID'] ?? query['cursor'] ?? '';
  const request = wireFromJson('WatchEventsRequest', { ...query, cursor }) as unknown as WireWatchEventsRequest;
  const watch = watchEventsFromWire(request);
  // A watch from now must stand behind everything that was acknowledged before it was asked for.
  await modules.reads.pass(patienceMs(call.remainingMs));
  const responses = visibleEvents(modules.eventWatch.watch(watch, signal), call, modules.findJob);
  // A cursor that is too old is told with a status.
  const first = await responses.next();
  // Its place among the watches is free again even if the answer is never sent.
  call.onEnd(() => void responses.return(undefined));
  const events = eventsOf(first.done === true ? [] : [first.value], responses);
  return { status: 200, chunks: sseText(events, { ...modules, signal }), contentType: SSE_TYPE };
}

async function* eventsOf(
  first: readonly WireWatchEventsResponseInput[],
  rest: AsyncGenerator<WireWatchEventsResponseInput>,
): AsyncGenerator<SseEvent> {
  try {
    for (const response of first) yield* oneByOne(response);
    for await (const response of rest) yield* oneByOne(response);
  } finally {
    await rest.return(undefined);
  }
}

function* oneByOne({ events = [], cursor = '' }: WireWatchEventsResponseInput): Generator<SseEvent> {
  for (const event of events) {
    const json = jsonFromWire('Event', event);
    yield { id: String(json['cursor']), event: String(json['type']), data: json };
  }
  if (events.length === 0) yield { id: cursor };
}

function logsRoute(modules: StreamModules, schemas: MessageSchemas): Route {
  const parameter = (name: string) => ({ schema: schemas.property('GetJobLogsRequest', name) });
  schemas.inResponse('GetJobLogsResponse');
  return {
    method: 'GET',
    path: '/v1/jobs/{jobId}/logs',
    operationId: 'getJobLogs',
    tag: 'jobs',
    summary: 'Output of a job',
    description:
      'As plain bytes; or, with Accept: text/event-stream, as server-sent events `output` whose data is a GetJobLogsResponse in JSON, with a last event ' +
      '`end`. Their id is the place behind them, attempt-stdout-stderr: with it as Last-Event-ID any coordinator goes on there, without a gap or a repetition.',
    pathParameters: { jobId: { schema: { type: 'string' } } },
    query: {
      attempt: parameter('attempt'),
      follow: parameter('follow'),
      lossless: parameter('lossless'),
      stream: {
        schema: { type: 'string', enum: ['stdout', 'stderr'] },
        description: 'Only this one; both when it is left out.',
      },
      stdoutPosition: parameter('stdoutPosition'),
      stderrPosition: parameter('stderrPosition'),
      ...Object.fromEntries(BY_LINES.map((name) => [name, { schema: schemas.property('GetJobLinesRequest', name) }])),
    },
    headers: { 'Last-Event-ID': LAST_EVENT_ID },
    responses: {
      200: { description: 'The output.', content: { 'text/plain': { type: 'string' }, [SSE_TYPE]: SSE_SCHEMA } },
    },
    problems: [404, 429],
    handle: (input) => (BY_LINES.some((name) => name in input.query) ? readLines : readLogs)(modules, input),
  };
}

async function readLogs(modules: StreamModules, input: RouteInput): Promise<RouteAnswer> {
  const { path, query, call, accept } = input;
  const { signal } = call;
  const { stream, ...fields } = query;
  const request = wireFromJson('GetJobLogsRequest', { ...fields, ...path }) as unknown as WireGetJobLogsRequest;
  const asked = jobLogsFromWire(request);
  const from = placeOf(input) ?? {
    attempt: asked.attempt ?? 0,
    stdout: asked.stdoutPosition,
    stderr: asked.stderrPosition,
  };
  await modules.reads.pass(patienceMs(call.remainingMs));
  // Told with a status, before the stream begins.
  await checkAttempt({ findJob: findJobFor(call, modules.findJob) }, asked);
  const follower = new LogFollower(asked.jobId, from, asked, modules);
  const chunks = wanted(
    asked.follow ? follower.follow(signal) : follower.readNow(signal),
    stream as LogStreamName | undefined,
  );
  if (accept.includes(SSE_TYPE)) {
    return { status: 200, chunks: sseText(outputEvents(chunks), { ...modules, signal }), contentType: SSE_TYPE };
  }
  return {
    status: 200,
    chunks: await begun(bytesOf(chunks, asked), asked.follow),
    contentType: 'text/plain; charset=utf-8',
  };
}

async function readLines(modules: StreamModules, { path, query, call }: RouteInput): Promise<RouteAnswer> {
  const { follow, lossless: _, ...fields } = query;
  if (follow === true)
    throw invalid([
      { field: 'follow', description: 'goes without tail, limit and search: follow from the places that /lines gives' },
    ]);
  const request = wireFromJson('GetJobLinesRequest', { ...fields, ...path }) as unknown as WireGetJobLinesRequest;
  const asked = { ...jobLinesFromWire(request), follow: false };
  await modules.reads.pass(patienceMs(call.remainingMs));
  const job = await checkAttempt({ findJob: findJobFor(call, modules.findJob) }, asked);
  const count = 'tail' in query || 'limit' in query ? request.tail + request.limit : Infinity;
  const lines = wantedLines(modules.jobLogs, job, { ...asked, count }, call.signal);
  return { status: 200, chunks: await begun(lines, false), contentType: 'text/plain; charset=utf-8' };
}

function placeOf({ headers }: RouteInput): LogPlace | undefined {
  const id = headers['Last-Event-ID'];
  if (id === undefined || id === '') return undefined;
  const place = placeFromId(id);
  if (place === undefined)
    throw invalid([{ field: 'Last-Event-ID', description: 'is no id of an event of this stream' }]);
  return place;
}

async function* wanted(
  chunks: AsyncIterable<PlacedChunk>,
  stream: LogStreamName | undefined,
): AsyncGenerator<PlacedChunk> {
  for await (const placed of chunks) if (stream === undefined || placed.stream === stream) yield placed;
}

async function* outputEvents(chunks: AsyncIterable<PlacedChunk>): AsyncGenerator<SseEvent> {
  let place: LogPlace | undefined;
  for await (const { chunk, behind } of chunks) {
    place = behind;
    yield { id: placeToId(behind), event: 'output', data: jsonFromWire('GetJobLogsResponse', chunk) };
  }
  yield { ...(place === undefined ? {} : { id: placeToId(place) }), event: 'end', data: {} };
}

/** Plain bytes can't mark a gap: for a reader who wants all of them, the answer then breaks off at its end. */
async function* bytesOf(
  chunks: AsyncIterable<PlacedChunk>,
  { jobId, lossless }: JobLogsQuery,
): AsyncGenerator<Uint8Array> {
  let hasGap = false;
  for await (const { chunk } of chunks) {
    hasGap ||= chunk.truncated === true;
    yield chunk.data;
  }
  if (hasGap && lossless) throw logHasGap(jobId);
}

/** What fails before its first byte is told with a status; not so what waits for it. */
async function begun(bytes: AsyncGenerator<Uint8Array>, follow: boolean): Promise<AsyncIterable<Uint8Array>> {
  if (follow) return bytes;
  const first = await bytes.next();
  return (async function* () {
    if (first.done !== true) yield first.value;
    yield* bytes;
  })();
}
