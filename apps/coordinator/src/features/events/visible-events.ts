import type { CallContext } from '@synod/rpc';
import type { WireWatchEventsResponseInput } from '@synod/wire';
import { maySee, maySeeSpec, queuesOf } from '../../api/access/caller.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { CHANGES_OMITTED } from './event-watch.js';

/**
 * Filters events for a caller that is restricted to certain queues: it sees only the events of jobs in those queues.
 * If it watches one of them, it also sees that queue's own changes.
 */
export async function* visibleEvents(
  responses: AsyncIterable<WireWatchEventsResponseInput>,
  call: CallContext,
  findJob: FindJob,
  watchedQueue: string | undefined,
): AsyncGenerator<WireWatchEventsResponseInput> {
  const visibleTypes = new Set<string | undefined>([CHANGES_OMITTED]);
  if (watchedQueue !== undefined && maySee(call, watchedQueue)) visibleTypes.add('queueChanged');
  for await (const response of responses) {
    if (queuesOf(call).length === 0) {
      yield response;
      continue;
    }
    const { events = [] } = response;
    const visible = new Set<string | undefined>();
    for (const jobId of new Set(events.map((event) => event.jobId))) {
      const job = jobId ? await findJob(jobId) : undefined;
      if (job !== undefined && maySeeSpec(call, job.spec)) visible.add(jobId);
    }
    yield { ...response, events: events.filter(({ jobId, type }) => visible.has(jobId) || visibleTypes.has(type)) };
  }
}
