import type { Timers } from '@synod/base';
import { jobLinesFromWire, jobLogsFromWire } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { WireGetJobLinesRequest, WireGetJobLogsRequest } from '@synod/wire';
import { findJobFor } from '../../api/access/caller.js';
import { jsonFromWire, wireFromJson } from '../../api/http/message-json.js';
import { invalid } from '../../api/http/problems.js';
import type { Route, RouteAnswer, RouteInput } from '../../api/http/route.js';
import { LAST_EVENT_ID, SSE_SCHEMA, SSE_TYPE, sseText } from '../../api/http/sse.js';
import type { SseEvent } from '../../api/http/sse.js';
import { patienceMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { RouteTools } from '../../api/rpc.js';
import { checkAttempt } from './check-attempt.js';
import { wantedLines } from './job-lines.js';
import type { JobLogs } from './job-logs.js';
import { LogFollower, placeFromId, placeToId } from './log-follower.js';
import type { LogPlace, LogStreamName, PlacedChunk } from './log-follower.js';
import { logHasGap } from './recorded-output.js';

export interface LogsRouteModules extends Pick<RpcContext, 'reads' | 'findJob'> {
  readonly jobLogs: JobLogs;
  readonly timers: Timers;
}

const BY_LINES = ['tail', 'limit', 'search'];

/** GetJobLogs as plain bytes or as server-sent events. */
export function logsRoute(modules: LogsRouteModules, { schemas, problem }: RouteTools): Route {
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
    handle: (input) =>
      BY_LINES.some((name) => name in input.query) ? readLines(modules, input) : readLogs(modules, input, problem),
  };
}

async function readLogs(
  modules: LogsRouteModules,
  input: RouteInput,
  problem: RouteTools['problem'],
): Promise<RouteAnswer> {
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
    return {
      status: 200,
      chunks: sseText(outputEvents(chunks), { timers: modules.timers, problem, signal }),
      contentType: SSE_TYPE,
    };
  }
  return {
    status: 200,
    chunks: await begun(bytesOf(chunks, asked), asked.follow),
    contentType: 'text/plain; charset=utf-8',
  };
}

async function readLines(modules: LogsRouteModules, { path, query, call }: RouteInput): Promise<RouteAnswer> {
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
