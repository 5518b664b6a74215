import type { WorkerEntry } from './worker-entry.js';

/** A Celery worker has a label with this prefix for each queue that it consumes. */
const QUEUE_LABEL_PREFIX = 'celery.queue/';

/** Returns the handlers that the online Celery workers run. */
export function findCeleryHandlers(workers: Iterable<WorkerEntry>): ReadonlySet<string> {
  const handlers = new Set<string>();
  for (const { state, description } of workers) {
    const isCelery = Object.keys(description.labels).some((label) => label.startsWith(QUEUE_LABEL_PREFIX));
    if (state !== 'online' || !isCelery) continue;
    for (const handler of description.handlers) handlers.add(handler);
  }
  return handlers;
}
