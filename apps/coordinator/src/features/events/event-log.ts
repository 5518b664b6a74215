import { compareEventPositions, cursorToWire, RequestRefusedError } from '@synod/contracts';
import type { EventPosition } from '@synod/contracts';
import type { AppliedEntry, JobEvent } from '@synod/jobs';

/** An event and its position in the log. The position is the same on every replica. */
export interface PlacedEvent {
  readonly position: EventPosition;
  readonly timeMs: number;
  readonly event: JobEvent;
}

interface Block {
  readonly slot: number;
  readonly timeMs: number;
  readonly events: readonly JobEvent[];
}

/** The most events kept in memory. Each takes about 300 bytes, because the output of attempts is stripped. */
const DEFAULT_MAX_EVENTS = 200_000;

/**
 * Keeps this replica's most recent events in memory, grouped by the log entry that produced them. Each reader keeps its
 * own position and pulls events at its own pace, so nothing is buffered for a slow reader. If a reader's next event has
 * already been dropped, it gets the error `cursorOutdated`.
 */
export class EventLog {
  private blocks: Block[] = [];
  /**
   * The index of the first element of `blocks` that is still in use. Earlier elements are dropped and await removal.
   */
  private head = 0;
  private kept = 0;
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

  /** Call with every applied entry, in order. */
  append(applied: AppliedEntry): void {
    this.lastSlot = applied.slot;
    // Leave out the assignment events of very large job arrays, whose tasks are marked `quiet`. There are so many of
    // these events that they would push all others out of memory.
    const events = applied.events.filter((event) => event.type !== 'attemptAssigned' || !event.part?.quiet);
    if (events.length === 0) return;
    this.blocks.push({ slot: applied.slot, timeMs: applied.timeMs, events: events.map(withoutOutput) });
    this.kept += events.length;
    while (this.kept > this.maxEvents && this.head < this.blocks.length - 1) this.dropOldest();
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
    this.lastSlot = slot;
    this.dropped = endOf(slot);
    for (const wake of [...this.readers]) wake();
  }

  /** Returns the position after all events so far. */
  now(): EventPosition {
    return endOf(this.lastSlot);
  }

  /**
   * Returns up to `limit` events that follow the position `after`. Throws `cursorOutdated` if some events after that
   * position were already dropped. Also throws it if the position lies in the future. Such a position comes from a
   * different cluster, and a reader that waited for it would miss all events until then.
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
 * An empty placeholder that overwrites a dropped element of `EventLog.blocks`. The array is shortened only
 * occasionally, and overwriting lets the dropped events be garbage-collected before then.
 */
const EMPTY: Block = { slot: 0, timeMs: 0, events: [] };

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
