import { setImmediate as nextTurn } from 'node:timers/promises';
import { jobLinesFromWire, jobLogsFromWire } from '@synod/contracts';
import {
  apiError,
  clientStream,
  invalidArgument,
  messagesOf,
  serverStream,
  unary,
  writeWithBackpressure,
} from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireGetJobLogsResponse, WirePushLogsRequest } from '@synod/wire';
import { findJobFor } from '../../api/access/caller.js';
import { READ, RELAYED, RUN_ATTEMPT } from '../../api/access/permissions.js';
import { isRelayed } from '../../api/relayed.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { RpcHandlers } from '../../api/rpc.js';
import { checkAttempt } from './check-attempt.js';
import { readChildLines } from './children/child-lines.js';
import { ChildLogs } from './children/child-logs.js';
import { readJobLines } from './job-lines.js';
import type { LogTails } from './log-tails.js';
import { logsRoute } from './logs-route.js';
import type { LogsRouteModules } from './logs-route.js';

export interface LogRpcModules extends LogsRouteModules {
  readonly tails: LogTails;
}

export function logRpcs(modules: LogRpcModules) {
  return defineRpcs({
    getJobLines: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs/{jobId}/lines',
        tag: 'jobs',
        summary: 'Get a range of output lines and the size of the output',
        inPath: ['jobId'],
        inQuery: ['attempt', 'stream', 'stdoutPosition', 'stderrPosition', 'limit', 'tail', 'search', 'cursor'],
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const query = jobLinesFromWire(request);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        const job = await checkAttempt({ findJob: findJobFor(call, modules.findJob) }, { ...query, follow: false });
        if (job.parts !== undefined) return readChildLines(modules, job, query, call.signal);
        return readJobLines(modules.jobLogs, job, query, call.signal);
      }),
    },

    getJobLogs: {
      permission: { ...READ, ...RELAYED },
      http: (tools) => logsRoute(modules, tools),
      handler: serverStream(async (request, stream, call) => {
        const query = jobLogsFromWire(request);
        const relayed = isRelayed(call);
        if (!relayed) {
          await modules.reads.pass(leaderWaitMs(call.remainingMs));
          const job = await checkAttempt({ findJob: findJobFor(call, modules.findJob) }, query);
          // A client that doesn't ask for children would mistake their positions for those of one stream.
          if (job.parts !== undefined && request.children) {
            for await (const { chunk } of new ChildLogs(job, query, modules).read(call.signal))
              await writeWithBackpressure(stream, chunk);
            return;
          }
        }
        for await (const chunk of modules.jobLogs.read({ ...query, relayed }, call.signal))
          await writeWithBackpressure(stream, chunk);
      }),
    },

    pushLogs: {
      permission: RUN_ATTEMPT,
      handler: pushLogsHandler(modules.tails),
    },
  });
}

function pushLogsHandler(tails: LogTails): RpcHandlers['pushLogs'] {
  return clientStream(async (stream, call) => {
    const messages = messagesOf(stream);
    const first = await messages.next();
    if (first.done === true || first.value.tailId === '') {
      throw invalidArgument([{ field: 'tail_id', description: 'the first message names the tail that was asked for' }]);
    }
    const { tailId } = first.value;
    const complete = await new Promise<boolean>((release) => {
      call.signal.addEventListener('abort', () => {
        release(false);
      });
      if (!tails.attach(tailId, { chunks: chunksOf(first.value, messages, call), release })) release(false);
    });
    if (!complete) throw apiError('TAIL_UNKNOWN', 'nobody reads this log any more');
    return {};
  });
}

/**
 * Yields the chunks that a worker pushes. Throws if the worker disconnects, so that a cut-off log doesn't look
 * complete.
 */
async function* chunksOf(
  first: WirePushLogsRequest,
  rest: AsyncIterable<WirePushLogsRequest>,
  call: CallContext,
): AsyncGenerator<WireGetJobLogsResponse> {
  if (first.chunk !== null) yield first.chunk;
  let hasEndMark = false;
  for await (const { chunk } of rest) {
    hasEndMark = chunk === null;
    if (chunk !== null) yield chunk;
  }
  // grpc-js first reports a broken stream as ended normally, and flags it as cancelled a moment later.
  // The flag of a stream that the worker has cancelled may come later still, which is why workers mark the end.
  await nextTurn();
  const isCutOff = call.cancelled || (first.marksEnd && !hasEndMark);
  if (isCutOff) throw apiError('WORKER_GONE', 'the worker left in the middle of its log; try again');
}
