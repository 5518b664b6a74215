import { watchEventsFromWire } from '@synod/contracts';
import { serverStream, writeWithBackpressure } from '@synod/rpc';
import { queuesOf } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { withJobs } from './event-jobs.js';
import { eventsRoute } from './events-route.js';
import type { EventsRouteModules } from './events-route.js';
import { visibleEvents } from './visible-events.js';

export function eventRpcs(modules: EventsRouteModules) {
  return defineRpcs({
    watchEvents: {
      permission: READ,
      http: (tools) => eventsRoute(modules, tools),
      handler: serverStream(async (request, stream, call) => {
        const query = watchEventsFromWire(request);
        // Wait until this coordinator has applied every write that was acknowledged before the request. A watch without
        // a cursor starts from "now", and must not receive the events of those earlier writes.
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        const visible = visibleEvents(
          modules.eventWatch.watch(query, call.signal, queuesOf(call)),
          call,
          modules.findJob,
          query.queue,
        );
        const responses = request.withJobs ? withJobs(modules, visible, call) : visible;
        for await (const response of responses) {
          await writeWithBackpressure(stream, response);
        }
      }),
    },
  });
}
