import { compareEventPositions, cursorToWire, RequestRefusedError } from '@synod/contracts';
import type { EventPosition } from '@synod/contracts';
import type { AppliedEntry, JobEvent } from '@synod/jobs';
import { blockOf, endOf, placedEvent, removeEvents } from './event-block.js';
import type { EventBlock, PlacedEvent } from './event-block.js';
import { OlderEvents } from './older-events.js';
import type { TimeSlices } from '../../kernel/time-slices.js';

/** The most events kept in memory. Each takes about 300 bytes, because the output of attempts is stripped. */
export const DEFAULT_MAX_EVENTS = 200_000;
/** The estimated size of all kept events. It matters when many attempts end with long messages. */
const MAX_BYTES = 64 * 2 ** 20;
/** The estimated size of the older events that are kept by queue. It shrinks with the number of latest events. */
const MAX_OLDER_BYTES = 16 * 2 ** 20;

/**
 * Keeps this replica's most recent events in memory, grouped by the log entry that produced them. Each reader keeps its
 * own position and pulls events at its own pace, so nothing is buffered for a slow reader. If a reader's next event has
 * already been dropped, it gets the error `cursorOutdated`. A reader of certain queues can also read {@link OlderEvents}, so
 * it keeps its place however busy the other queues are.
 */
export class EventLog {
  private blocks: EventBlock[] = [];
  /** The index of the oldest element of `blocks` whose events are still kept. Earlier elements are removed later. */
  private head = 0;
  private kept = 0;
  private bytes = 0;
  private lastSlot = 0;
  /** The position of the most recently dropped event. */
  private dropped: EventPosition = { slot: 0, index: 0 };
  private older: OlderEvents;
  private readonly readers = new Set<() => void>();

  constructor(private readonly maxEvents = DEFAULT_MAX_EVENTS) {
    this.older = this.noOlderEvents();
  }

  /** The number of latest events in memory. */
  get size(): number {
    return this.kept;
  }

  /** The number of readers that are waiting for new events. */
  get readerCount(): number {
    return this.readers.size;
  }

  /** Stores the events that a log entry produced. Call it for every applied entry, in order. */
  append(applied: AppliedEntry): void {
    this.lastSlot = applied.slot;
    const block = blockOf(applied);
    if (block === undefined) return;
    this.blocks.push(block);
    this.kept += block.events.length;
    this.bytes += block.bytes;
    while ((this.kept > this.maxEvents || this.bytes > MAX_BYTES) && this.head < this.blocks.length - 1)
      this.dropOldest();
    if (this.readers.size > 0) for (const wake of [...this.readers]) wake();
  }

  /**
   * Drops all events. Call it when the state was replaced by a snapshot or checkpoint taken at log position `slot`.
   * This replica never saw some of the events up to `slot`, so readers at earlier positions get `cursorOutdated`.
   */
  skipTo(slot: number): void {
    this.blocks = [];
    this.head = 0;
    this.kept = 0;
    this.bytes = 0;
    this.lastSlot = slot;
    this.dropped = endOf(slot);
    this.older = this.noOlderEvents();
    for (const wake of [...this.readers]) wake();
  }

  /** Removes events. Readers skip them, and the other events keep their positions. */
  async remove(isUnwanted: (event: JobEvent) => boolean, timeSlices: Pick<TimeSlices, 'run'>): Promise<void> {
    for (const { events } of [...this.blocks]) await timeSlices.run(() => removeEvents(events, isUnwanted));
    // The older events go last, because some of the latest may have joined them meanwhile.
    for (const events of this.older.lists()) await timeSlices.run(() => removeEvents(events, isUnwanted));
  }

  /** Returns the current end of the event log. Reading from this position gives only future events. */
  now(): EventPosition {
    return endOf(this.lastSlot);
  }

  /**
   * Returns up to `limit` events that follow the position `after`. A reader that wants only certain queues names them
   * in `queues`. The events of other queues may then be left out.
   *
   * Throws `cursorOutdated` if some of those events were already dropped. Also throws that error if `after` lies beyond
   * the newest position. Such a position comes from a different cluster, and a client that waited for it would silently
   * miss events.
   */
  read(after: EventPosition, limit: number, queues: readonly string[] = []): readonly PlacedEvent[] {
    const oldest = this.oldestPosition(queues);
    if (compareEventPositions(after, oldest) < 0 || compareEventPositions(after, this.now()) > 0) {
      throw new RequestRefusedError({ code: 'cursorOutdated', oldestCursor: cursorToWire(oldest) });
    }
    const found = compareEventPositions(after, this.dropped) < 0 ? this.older.read(after, limit, queues) : [];
    for (let index = this.firstBlockFrom(after.slot); index < this.blocks.length && found.length < limit; index++) {
      const block = this.blocks[index];
      if (block !== undefined) collect(block, after, limit, found);
    }
    return found;
  }

  /**
   * Returns the newest `limit` events that follow the position `after`, newest first. `isAll` is false if some were
   * left out.
   */
  newest(after: EventPosition, limit: number): { readonly events: readonly PlacedEvent[]; readonly isAll: boolean } {
    const events: PlacedEvent[] = [];
    for (let at = this.blocks.length - 1; at >= this.head; at -= 1) {
      const block = this.blocks[at] as EventBlock;
      for (let index = block.events.length - 1; index >= 0; index -= 1) {
        const placed = placedEvent(block, index);
        if (placed === undefined) continue;
        if (compareEventPositions(placed.position, after) <= 0) return { events, isAll: true };
        if (events.length === limit) return { events, isAll: false };
        events.push(placed);
      }
    }
    return { events, isAll: compareEventPositions(after, this.dropped) >= 0 };
  }

  /** Yields the latest events by log entry, newest entry first. Don't wait between two of them. */
  *newestBlocks(): Generator<EventBlock> {
    for (let at = this.blocks.length - 1; at >= this.head; at -= 1) yield this.blocks[at] as EventBlock;
  }

  /** Calls `wake` after events are appended, and after `skipTo`. Returns a function that unsubscribes. */
  onAppend(wake: () => void): () => void {
    this.readers.add(wake);
    return () => this.readers.delete(wake);
  }

  /** Returns the earliest position from which a reader of these queues, or of all events, misses nothing. */
  private oldestPosition(queues: readonly string[]): EventPosition {
    if (queues.length === 0) return this.dropped;
    const ofQueues = this.older.completeAfter(queues);
    return compareEventPositions(ofQueues, this.dropped) < 0 ? ofQueues : this.dropped;
  }

  private noOlderEvents(): OlderEvents {
    return new OlderEvents((MAX_OLDER_BYTES * this.maxEvents) / DEFAULT_MAX_EVENTS, this.dropped);
  }

  private dropOldest(): void {
    const oldest = this.blocks[this.head];
    if (oldest === undefined) return;
    this.kept -= oldest.events.length;
    this.bytes -= oldest.bytes;
    this.dropped = { slot: oldest.slot, index: oldest.events.length - 1 };
    this.older.add(oldest);
    this.blocks[this.head] = EMPTY;
    this.head += 1;
    if (this.head > 4_096 && this.head * 2 > this.blocks.length) {
      this.blocks = this.blocks.slice(this.head);
      this.head = 0;
    }
  }

  private firstBlockFrom(slot: number): number {
    let low = this.head;
    let high = this.blocks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.blocks[middle]?.slot ?? 0) < slot) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/**
 * An empty placeholder for the elements of `EventLog.blocks` whose events were dropped. Dropped elements are removed
 * from that array only occasionally. Replacing them with this placeholder frees their events' memory sooner.
 */
const EMPTY: EventBlock = { slot: 0, timeMs: 0, events: [], jobQueues: [], bytes: 0 };

function collect(block: EventBlock, after: EventPosition, limit: number, into: PlacedEvent[]): void {
  const first = block.slot === after.slot ? after.index + 1 : 0;
  for (let index = first; index < block.events.length && into.length < limit; index++) {
    const placed = placedEvent(block, index);
    if (placed !== undefined) into.push(placed);
  }
}
