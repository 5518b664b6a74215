import { setImmediate as nextTurn, setTimeout } from 'node:timers/promises';
import { compareEventPositions, cursorToWire, eventToWire } from '@synod/contracts';
import type { EventPosition, WatchEventsQuery } from '@synod/contracts';
import type { JobEvent } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import type { WireEventInput, WireWatchEventsResponseInput } from '@synod/wire';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { PlacedEvent } from './event-block.js';
import type { EventLog } from './event-log.js';
import { lastOfEach, wantedEvents } from './wanted-events.js';
import type { KnownPlaces } from './wanted-events.js';

/**
 * The event type that tells a client that some changes were left out of a response. It is sent only to clients that ask
 * for periodic summaries instead of every event.
 */
export const CHANGES_OMITTED = 'changesOmitted';
const MAX_MERGED_EVENTS = 50;

/** The most events in one response. */
const MAX_EVENTS_PER_RESPONSE = 500;
/** A response ends once its published values take this many bytes. By default, gRPC clients refuse more than 4 MiB. */
const PUBLISHED_BYTES_PER_RESPONSE = 2 ** 20;

/**
 * After skipping this many consecutive events that don't match its filter, a watch yields to the event loop. It also
 * sends an empty response, so that the client's cursor moves past the skipped events.
 */
const MAX_UNWANTED_EVENTS = 5_000;
/** The most WatchEvents streams that this coordinator serves at once. */
const MAX_WATCHES = 2_000;
const RETRY_AFTER_MS = 1_000;

/** Implements WatchEvents: reads the event log, filters it, and waits for new events. */
export class EventWatch {
  private watches = 0;
  private readonly places: KnownPlaces = new Map();

  constructor(
    private readonly log: EventLog,
    private readonly findJob: FindJob,
    /** Picks the events that are about to be removed from the log. */
    private readonly isDeleted: (event: JobEvent) => boolean = () => false,
  ) {}

  /** The number of open WatchEvents streams. */
  get count(): number {
    return this.watches;
  }

  /**
   * Yields the events that match `query` until `signal` aborts. Throws `cursorOutdated` if the reader falls behind the
   * retained events. `visibleQueues` are the only queues whose events the caller passes on, if it is restricted.
   */
  async *watch(
    query: WatchEventsQuery,
    signal: AbortSignal,
    visibleQueues: readonly string[] = [],
  ): AsyncGenerator<WireWatchEventsResponseInput> {
    if (this.watches >= MAX_WATCHES) {
      throw apiError('TOO_MANY_WATCHES', 'this coordinator has too many event watches; try again later', {
        retryAfterMs: RETRY_AFTER_MS,
      });
    }
    this.watches += 1;
    try {
      const position = query.after ?? this.log.now();
      const queues = query.queue === undefined ? visibleQueues : [query.queue];
      // Read one event only to validate the starting position: `read` throws if the events after it are no longer kept.
      // Then send an empty response, whose cursor tells the client where the watch starts.
      this.log.read(position, 1, queues);
      yield { events: [], cursor: cursorToWire(position) };
      yield* query.everyMs === undefined
        ? this.follow(position, query, queues, signal)
        : this.merge(position, query, signal);
    } finally {
      this.watches -= 1;
    }
  }

  private async *follow(
    position: EventPosition,
    query: WatchEventsQuery,
    queues: readonly string[],
    signal: AbortSignal,
  ): AsyncGenerator<WireWatchEventsResponseInput> {
    let unwanted = 0;
    while (!signal.aborted) {
      const read = firstThatFit(this.log.read(position, MAX_EVENTS_PER_RESPONSE, queues));
      const last = read.at(-1);
      if (last === undefined) {
        await this.appended(signal);
        continue;
      }
      position = last.position;
      const events = toWire(await this.wanted(read, query));
      unwanted = events.length > 0 ? 0 : unwanted + read.length;
      if (events.length > 0) yield { events, cursor: cursorToWire(position) };
      else if (unwanted >= MAX_UNWANTED_EVENTS) {
        unwanted = 0;
        await nextTurn();
        yield { events: [], cursor: cursorToWire(position) };
      }
    }
  }

  /**
   * Yields a summary of recent events at regular intervals, instead of every event. A summary has only the latest event
   * of each job, worker, queue and schedule. Only a limited number of the newest events is examined, so the cost
   * doesn't grow with the cluster's activity.
   */
  private async *merge(
    position: EventPosition,
    query: WatchEventsQuery,
    signal: AbortSignal,
  ): AsyncGenerator<WireWatchEventsResponseInput> {
    while (!signal.aborted) {
      if (compareEventPositions(position, this.log.now()) >= 0) await this.appended(signal);
      const { events: read, isAll } = this.log.newest(position, MAX_EVENTS_PER_RESPONSE);
      position = this.log.now();
      const cursor = cursorToWire(position);
      const changes = lastOfEach(await this.wanted(read, query));
      const events = toWire(changes.slice(0, MAX_MERGED_EVENTS).reverse());
      if (!isAll || changes.length > MAX_MERGED_EVENTS)
        events.push({ type: CHANGES_OMITTED, cursor, timeMs: read[0]?.timeMs });
      if (events.length > 0) yield { events, cursor };
      await setTimeout(query.everyMs, undefined, { signal }).catch(() => undefined);
    }
  }

  private wanted(read: readonly PlacedEvent[], query: WatchEventsQuery): Promise<readonly PlacedEvent[]> {
    const kept = read.filter(({ event }) => !this.isDeleted(event));
    return wantedEvents(kept, query, this.findJob, this.places);
  }

  private appended(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        stop();
        signal.removeEventListener('abort', done);
        resolve();
      };
      const stop = this.log.onAppend(done);
      signal.addEventListener('abort', done, { once: true });
      if (signal.aborted) done();
    });
  }
}

function firstThatFit(events: readonly PlacedEvent[]): readonly PlacedEvent[] {
  let bytes = 0;
  for (const [index, { event }] of events.entries()) {
    if (event.type === 'jobPublished') bytes += Buffer.byteLength(event.value ?? '');
    if (bytes >= PUBLISHED_BYTES_PER_RESPONSE) return events.slice(0, index + 1);
  }
  return events;
}

function toWire(events: readonly PlacedEvent[]): WireEventInput[] {
  return events
    .map(({ event, position, timeMs }) => eventToWire(event, { cursor: cursorToWire(position), timeMs }))
    .filter((event) => event !== undefined);
}
