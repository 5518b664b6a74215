import type { Clock, Timers } from '@synod/base';
import { jobLinesFromWire, jobLogsFromWire } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { withChildName } from '@synod/wire';
import type { WireGetJobLinesRequest, WireGetJobLogsRequest } from '@synod/wire';
import { findJobFor } from '../../api/access/caller.js';
import { jsonFromWire, wireFromJson } from '../../api/http/message-json.js';
import { invalid } from '../../api/http/problems.js';
import type { Route, RouteAnswer, RouteInput } from '../../api/http/route.js';
import { LAST_EVENT_ID, SSE_SCHEMA, SSE_TYPE, sseText } from '../../api/http/sse.js';
import type { SseEvent } from '../../api/http/sse.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { RouteTools } from '../../api/rpc.js';
import type { ReadChildren } from '../workflows/index.js';
import { checkAttempt } from './check-attempt.js';
import { childLinesAsText } from './children/child-lines.js';
import { ChildLogs } from './children/child-logs.js';
import { linesAsText } from './job-lines.js';
import type { JobLogs } from './job-logs.js';
import { LogFollower, cursorFromId, cursorToId } from './log-follower.js';
import type { LogCursor, LogStreamName, ChunkWithCursor } from './log-follower.js';
import { logHasGap, logJoinsAttempts } from './recorded-output.js';

export interface LogsRouteModules extends Pick<RpcContext, 'reads' | 'findJob'> {
  readonly jobLogs: JobLogs;
  readonly readChildren: ReadChildren;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** A chunk of output, and the id of the server-sent event that carries it. */
interface OutputEvent extends Omit<ChunkWithCursor, 'cursor'> {
  readonly id: string;
}

const LINE_PARAMETERS = ['tail', 'limit', 'search'];

/** The HTTP route for GetJobLogs, which responds with plain bytes or server-sent events. */
export function logsRoute(modules: LogsRouteModules, { schemas, problem }: RouteTools): Route {
  const parameter = (name: string) => ({ schema: schemas.property('GetJobLogsRequest', name) });
  schemas.inResponse('GetJobLogsResponse');
  return {
    method: 'GET',
    path: '/v1/jobs/{jobId}/logs',
    operationId: 'getJobLogs',
    tag: 'jobs',
    summary: 'Get the output of a job',
    description:
      "Returns plain bytes. That fails if a command's stdout has a gap, or if follow meets a further attempt after it, unless lossless is false. " +
      'With Accept: text/event-stream, returns `output` events whose data is a GetJobLogsResponse in JSON, and a final event ' +
      '`end`. The id of an event is the position after it, as attempt-stdout-stderr. Send it as Last-Event-ID to resume on any coordinator without gaps or duplicates. ' +
      'A workflow or an array returns the output of its child jobs. In plain bytes, each line then begins with the name of its child, and the id of an event is its cursor.',
    pathParameters: { jobId: { schema: { type: 'string' } } },
    query: {
      attempt: parameter('attempt'),
      follow: parameter('follow'),
      lossless: parameter('lossless'),
      stream: {
        schema: { type: 'string', enum: ['stdout', 'stderr'] },
        description: 'Return only this stream. Default: both.',
      },
      stdoutPosition: parameter('stdoutPosition'),
      stderrPosition: parameter('stderrPosition'),
      cursor: parameter('cursor'),
      ...Object.fromEntries(
        LINE_PARAMETERS.map((name) => [name, { schema: schemas.property('GetJobLinesRequest', name) }]),
      ),
    },
    headers: { 'Last-Event-ID': LAST_EVENT_ID },
    responses: {
      200: { description: 'The output.', content: { 'text/plain': { type: 'string' }, [SSE_TYPE]: SSE_SCHEMA } },
    },
    problems: [404, 409, 429],
    handle: (input) =>
      LINE_PARAMETERS.some((name) => name in input.query)
        ? readLines(modules, input)
        : readLogs(modules, input, problem),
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
  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  // Check that the job and attempt exist before streaming starts, while an error can still be sent as an HTTP status.
  const job = await checkAttempt({ findJob: findJobFor(call, modules.findJob) }, asked);
  const chunks = filterStream(
    job.parts === undefined ? ownOutput(modules, asked, input) : childOutput(modules, job, asked, input),
    stream as LogStreamName | undefined,
  );
  if (accept.includes(SSE_TYPE)) {
    return {
      status: 200,
      chunks: sseText(outputEvents(chunks), { timers: modules.timers, problem, signal }),
      contentType: SSE_TYPE,
    };
  }
  const lossless = 'lossless' in query ? asked.lossless : undefined;
  return {
    status: 200,
    chunks: await awaitFirstChunk(bytesOf(modules, job, chunks, { ...asked, lossless }), asked.follow),
    contentType: 'text/plain; charset=utf-8',
  };
}

function ownOutput(modules: LogsRouteModules, asked: JobLogsQuery, input: RouteInput): AsyncIterable<OutputEvent> {
  const from = cursorOf(input) ?? {
    attempt: asked.attempt ?? 0,
    stdout: asked.stdoutPosition,
    stderr: asked.stderrPosition,
  };
  const { signal } = input.call;
  const follower = new LogFollower(asked.jobId, from, asked, modules);
  return (async function* () {
    for await (const { cursor, ...item } of asked.follow ? follower.follow(signal) : follower.readNow(signal))
      yield { ...item, id: cursorToId(cursor) };
  })();
}

function childOutput(
  modules: LogsRouteModules,
  parent: JobRecord,
  asked: JobLogsQuery,
  { headers, call }: RouteInput,
): AsyncIterable<OutputEvent> {
  const cursor = headers['Last-Event-ID'] || (asked.cursor ?? '');
  const logs = new ChildLogs(parent, { ...asked, cursor }, modules);
  return (async function* () {
    for await (const item of logs.read(call.signal)) yield { ...item, id: item.chunk.cursor };
  })();
}

async function readLines(modules: LogsRouteModules, { path, query, call }: RouteInput): Promise<RouteAnswer> {
  const { follow, lossless: _, ...fields } = query;
  if (follow === true)
    throw invalid([
      {
        field: 'follow',
        description: 'cannot be combined with tail, limit or search: follow from the positions that /lines returns',
      },
    ]);
  const request = wireFromJson('GetJobLinesRequest', { ...fields, ...path }) as unknown as WireGetJobLinesRequest;
  const asked = { ...jobLinesFromWire(request), follow: false };
  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  const job = await checkAttempt({ findJob: findJobFor(call, modules.findJob) }, asked);
  const count = 'tail' in query || 'limit' in query ? request.tail + request.limit : Infinity;
  const lines =
    job.parts === undefined
      ? linesAsText(modules.jobLogs, job, { ...asked, count }, call.signal)
      : childLinesAsText(modules, job, { ...asked, count }, call.signal);
  return { status: 200, chunks: await awaitFirstChunk(lines, false), contentType: 'text/plain; charset=utf-8' };
}

function cursorOf({ headers }: RouteInput): LogCursor | undefined {
  const id = headers['Last-Event-ID'];
  if (id === undefined || id === '') return undefined;
  const cursor = cursorFromId(id);
  if (cursor === undefined)
    throw invalid([{ field: 'Last-Event-ID', description: 'is not an event id of this stream' }]);
  return cursor;
}

async function* filterStream(
  chunks: AsyncIterable<OutputEvent>,
  stream: LogStreamName | undefined,
): AsyncGenerator<OutputEvent> {
  for await (const item of chunks) if (stream === undefined || item.stream === stream) yield item;
}

async function* outputEvents(chunks: AsyncIterable<OutputEvent>): AsyncGenerator<SseEvent> {
  let last: string | undefined;
  for await (const { chunk, id } of chunks) {
    last = id;
    yield { id, event: 'output', data: jsonFromWire('GetJobLogsResponse', chunk) };
  }
  yield { ...(last === undefined ? {} : { id: last }), event: 'end', data: {} };
}

/**
 * Yields a job's output as plain bytes, which have no way to mark a gap or a further attempt. So this throws instead,
 * which aborts a response that has begun. By default that holds only for the stdout of a command, because other output
 * is a log. `lossless` is the request's parameter, which says otherwise if it is given.
 */
async function* bytesOf(
  { findJob }: LogsRouteModules,
  job: JobRecord,
  chunks: AsyncIterable<OutputEvent>,
  { jobId, follow, attempt, lossless }: Omit<JobLogsQuery, 'lossless'> & { readonly lossless: boolean | undefined },
): AsyncGenerator<Uint8Array> {
  const hasData = lossless !== false && job.spec.task.kind === 'exec' && job.parts === undefined;
  let hasBegun = false;
  let hasGap = false;
  let firstAttempt: number | undefined;
  for await (const { chunk, stream } of chunks) {
    const isData = hasData && stream === 'stdout';
    if (isData) firstAttempt ??= chunk.attempt;
    if (chunk.truncated && (isData || lossless)) hasGap = true;
    // Before the first byte, the error can still be sent with its advice.
    if (hasGap && !hasBegun && !follow) break;
    hasBegun = true;
    yield chunk.part === undefined ? chunk.data : withChildName(chunk.part, chunk.data);
  }
  if (hasGap) throw logHasGap(jobId);
  if (firstAttempt === undefined || !follow || attempt !== undefined) return;
  // The last attempt may have printed nothing, so only the job's record shows it.
  const lastAttempt = (await findJob(jobId))?.attempts.at(-1)?.attempt ?? firstAttempt;
  if (lastAttempt > firstAttempt) throw logJoinsAttempts(jobId);
}

/**
 * Waits for the first chunk, so that an early failure can still be sent as an HTTP status. With `follow` it doesn't
 * wait, because the job may print nothing for a long time.
 */
async function awaitFirstChunk(bytes: AsyncGenerator<Uint8Array>, follow: boolean): Promise<AsyncIterable<Uint8Array>> {
  if (follow) return bytes;
  const first = await bytes.next();
  return (async function* () {
    if (first.done !== true) yield first.value;
    yield* bytes;
  })();
}
