import type { Timers } from '@synod/base';
import { EVENT_TYPES, watchEventsFromWire } from '@synod/contracts';
import type { WireWatchEventsRequest, WireWatchEventsResponseInput } from '@synod/wire';
import { queuesOf } from '../../api/access/caller.js';
import { jsonFromWire, wireFromJson } from '../../api/http/message-json.js';
import { duration, withTimes } from '../../api/http/query-time.js';
import type { Route, RouteAnswer, RouteInput } from '../../api/http/route.js';
import { LAST_EVENT_ID, SSE_SCHEMA, SSE_TYPE, sseText } from '../../api/http/sse.js';
import type { SseEvent } from '../../api/http/sse.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { RouteTools } from '../../api/rpc.js';
import { withJobs } from './event-jobs.js';
import type { EventWatch } from './event-watch.js';
import { visibleEvents } from './visible-events.js';

export interface EventsRouteModules extends Pick<RpcContext, 'view' | 'reads' | 'findJob'> {
  readonly eventWatch: EventWatch;
  readonly timers: Timers;
}

/** Serves WatchEvents over HTTP as server-sent events. */
export function eventsRoute(modules: EventsRouteModules, { schemas, problem }: RouteTools): Route {
  const parameter = (name: string) => ({ schema: schemas.property('WatchEventsRequest', name) });
  schemas.inResponse('Event');
  const route: Route = {
    method: 'GET',
    path: '/v1/events',
    operationId: 'watchEvents',
    tag: 'events',
    summary: 'Stream changes to jobs and workers as they happen',
    description:
      'Server-sent events: `event` is the type, `data` an Event as JSON, `id` a cursor that every coordinator understands. Without Last-Event-ID ' +
      'or a cursor the stream starts at the current position. A cursor that is too old is answered with status 410.',
    query: {
      cursor: parameter('cursor'),
      jobIds: parameter('jobIds'),
      queue: parameter('queue'),
      schedule: parameter('schedule'),
      parent: parameter('parent'),
      withJobs: parameter('withJobs'),
      types: { schema: { ...parameter('types').schema, items: { type: 'string', enum: EVENT_TYPES } } },
    },
    headers: { 'Last-Event-ID': LAST_EVENT_ID },
    responses: {
      200: { description: 'A stream that continues until it is closed.', content: { [SSE_TYPE]: SSE_SCHEMA } },
    },
    problems: [410, 429],
    handle: (input) => watchEvents(modules, input, problem),
  };
  const every = duration(
    'Merges changes over this interval, such as 500ms. Only the last event of each job, worker, queue and schedule is sent, at most 50 per interval. A `changesOmitted` event marks that there may be more.',
  );
  return withTimes(route, { every });
}

async function watchEvents(
  modules: EventsRouteModules,
  input: RouteInput,
  problem: RouteTools['problem'],
): Promise<RouteAnswer> {
  const { query, headers, call } = input;
  const { signal } = call;
  // Prefer Last-Event-ID: when a browser reconnects, that header is newer than the cursor in the URL.
  const cursor = headers['Last-Event-ID'] ?? query['cursor'] ?? '';
  const request = wireFromJson('WatchEventsRequest', { ...query, cursor }) as unknown as WireWatchEventsRequest;
  const watch = watchEventsFromWire(request);
  // A watch without a cursor starts at this coordinator's latest event. It must not deliver events from writes that
  // were acknowledged before the request. So first let this coordinator catch up with the leader.
  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  const visible = visibleEvents(
    modules.eventWatch.watch(watch, signal, queuesOf(call)),
    call,
    modules.findJob,
    watch.queue,
  );
  const responses = request.withJobs ? withJobs(modules, visible, call) : visible;
  // Read the first response before sending headers, so that an outdated cursor results in an HTTP error status.
  const first = await responses.next();
  // Release the watch even if the response is never sent, because the number of watches is limited.
  call.onEnd(() => void responses.return(undefined));
  const events = eventsOf(first.done === true ? [] : [first.value], responses);
  return { status: 200, chunks: sseText(events, { timers: modules.timers, problem, signal }), contentType: SSE_TYPE };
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
