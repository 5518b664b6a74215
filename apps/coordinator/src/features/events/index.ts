import type { JobEvent } from '@synod/jobs';
import { addGauge } from '../../kernel/kernel-metrics.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Feature } from '../feature.js';
import { DEFAULT_MAX_EVENTS, EventLog } from './event-log.js';
import { eventRpcs } from './event-rpcs.js';
import { EventWatch } from './event-watch.js';

export type { EventLog } from './event-log.js';

export interface EventsOptions {
  readonly findJob: FindJob;
  /** How many events are kept in memory. Tests lower it. */
  readonly keptEvents?: number;
}

/** A coordinator keeps at most one event for this many bytes of its heap, so that events take a few percent of it. */
const HEAP_BYTES_PER_EVENT = 8 * 1024;

/** Keeps the latest events in memory and streams them to watchers. */
export function eventsFeature(kernel: Kernel, { findJob, keptEvents }: EventsOptions) {
  const { memoryBytes, heapLimitBytes } = kernel.memory;
  const fittingEvents = Math.floor(Math.min(heapLimitBytes, memoryBytes / 2) / HEAP_BYTES_PER_EVENT);
  const log = new EventLog(keptEvents ?? Math.min(DEFAULT_MAX_EVENTS, fittingEvents));
  // The event that a deleted job has finished stays, because a caller that waits for it would otherwise never wake up.
  const isDeleted = (event: JobEvent) =>
    'jobId' in event && event.type !== 'jobFinished' && kernel.deletions.covers(event);
  const eventWatch = new EventWatch(log, findJob, isDeleted);
  kernel.deletions.onPurge(() => log.remove(isDeleted, kernel.history.timeSlices));
  kernel.onApplied((applied) => log.append(applied));
  kernel.onReplaced((slot) => log.skipTo(slot));
  return {
    rpcs: eventRpcs({ eventWatch, findJob, view: kernel.view, reads: kernel.reads, timers: kernel.timers }),
    exports: { log },
    metrics: (registry) =>
      addGauge(registry, 'synod_event_watches', 'Open event watches on this coordinator', () => eventWatch.count),
  } satisfies Feature;
}
