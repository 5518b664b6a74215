import { compareEventPositions, cursorToWire, RequestRefusedError } from '@synod/contracts';
import type { EventPosition } from '@synod/contracts';
import { estimateBytes } from '@synod/jobs';
import type { AppliedEntry, JobEvent } from '@synod/jobs';

/** An event and its position in the sequence of all events. The position is the same on every replica. */
export interface PlacedEvent {
  readonly position: EventPosition;
  readonly timeMs: number;
  readonly event: JobEvent;
}

interface Block {
  readonly slot: number;
  readonly timeMs: number;
  readonly events: readonly JobEvent[];
  readonly bytes: number;
}

/** The most events kept in memory. Each takes about 300 bytes, because the output of attempts is stripped. */
export const DEFAULT_MAX_EVENTS = 200_000;
/** The estimated size of all kept events. It matters when many attempts end with long messages. */
const MAX_BYTES = 64 * 2 ** 20;

/**
 * Keeps this replica's most recent events in memory, grouped by the log entry that produced them. Each reader keeps its
 * own position and pulls events at its own pace, so nothing is buffered for a slow reader. If a reader's next event has
 * already been dropped, it gets the error `cursorOutdated`.
 */
export class EventLog {
  private blocks: Block[] = [];
  /** The index of the oldest element of `blocks` whose events are still kept. Earlier elements are removed later. */
  private head = 0;
  private kept = 0;
  private bytes = 0;
  private lastSlot = 0;
  /** The position of the most recently dropped event. */
  private dropped: EventPosition = { slot: 0, index: 0 };
  private readonly readers = new Set<() => void>();

  constructor(private readonly maxEvents = DEFAULT_MAX_EVENTS) {}

  /** The number of events in memory. */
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
    // Leave out the `attemptAssigned` events of tasks in very large job arrays, which have `part.quiet` set. There are
    // so many of these events that they would push all other events out of memory.
    const events = applied.events.filter((event) => event.type !== 'attemptAssigned' || !event.part?.quiet);
    if (events.length === 0) return;
    const stripped = events.map(withoutOutput);
    const bytes = estimateBytes(stripped);
    this.blocks.push({ slot: applied.slot, timeMs: applied.timeMs, events: stripped, bytes });
    this.kept += events.length;
    this.bytes += bytes;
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
    for (const wake of [...this.readers]) wake();
  }

  /** Returns the current end of the event log. Reading from this position gives only future events. */
  now(): EventPosition {
    return endOf(this.lastSlot);
  }

  /**
   * Returns up to `limit` events that follow the position `after`.
   *
   * Throws `cursorOutdated` if some of those events were already dropped. Also throws that error if `after` lies beyond
   * the newest position. Such a position comes from a different cluster, and a client that waited for it would silently
   * miss events.
   */
  read(after: EventPosition, limit: number): readonly PlacedEvent[] {
    if (compareEventPositions(after, this.dropped) < 0 || compareEventPositions(after, this.now()) > 0) {
      const oldestCursor = cursorToWire(this.dropped);
      throw new RequestRefusedError({ code: 'cursorOutdated', oldestCursor });
    }
    const found: PlacedEvent[] = [];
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
      const { slot, timeMs, events: blockEvents } = this.blocks[at] as Block;
      for (let index = blockEvents.length - 1; index >= 0; index -= 1) {
        const position = { slot, index };
        if (compareEventPositions(position, after) <= 0) return { events, isAll: true };
        if (events.length === limit) return { events, isAll: false };
        events.push({ position, timeMs, event: blockEvents[index] as JobEvent });
      }
    }
    return { events, isAll: compareEventPositions(after, this.dropped) >= 0 };
  }

  /** Calls `wake` after events are appended, and after `skipTo`. Returns a function that unsubscribes. */
  onAppend(wake: () => void): () => void {
    this.readers.add(wake);
    return () => this.readers.delete(wake);
  }

  private dropOldest(): void {
    const oldest = this.blocks[this.head];
    if (oldest === undefined) return;
    this.kept -= oldest.events.length;
    this.bytes -= oldest.bytes;
    this.dropped = { slot: oldest.slot, index: oldest.events.length - 1 };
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
const EMPTY: Block = { slot: 0, timeMs: 0, events: [], bytes: 0 };

/**
 * Removes an attempt's result and output from the event, because they can take 100 KiB of memory. Clients that need
 * them can fetch the job.
 */
function withoutOutput(event: JobEvent): JobEvent {
  if (event.type !== 'attemptFinished') return event;
  const { end } = event;
  if (end.result === '' && end.stdoutTail === '' && end.stderrTail === '') return event;
  return { ...event, end: { ...end, result: '', stdoutTail: '', stderrTail: '' } };
}

/** Returns a position after every event of the entry in `slot`. */
function endOf(slot: number): EventPosition {
  return { slot, index: END_OF_ENTRY };
}

const END_OF_ENTRY = 999_999_999;

function collect(block: Block, after: EventPosition, limit: number, into: PlacedEvent[]): void {
  const first = block.slot === after.slot ? after.index + 1 : 0;
  for (let index = first; index < block.events.length && into.length < limit; index++) {
    const event = block.events[index];
    if (event !== undefined) into.push({ position: { slot: block.slot, index }, timeMs: block.timeMs, event });
  }
}
