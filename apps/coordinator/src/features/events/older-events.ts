import { EvictionMarks, FairPool } from '@synod/base';
import { compareEventPositions } from '@synod/contracts';
import type { EventPosition } from '@synod/contracts';
import { estimateBytes } from '@synod/jobs';
import { endOf, queueAt } from './event-block.js';
import type { EventBlock, PlacedEvent } from './event-block.js';

/** One queue's events of one log entry. */
interface Batch {
  readonly queue: string;
  readonly slot: number;
  readonly timeMs: number;
  readonly events: EventBlock['events'];
  /** The index of each event among all events of its entry. */
  readonly indexes: readonly number[];
  readonly bytes: number;
}

/** The memory that a batch takes besides its events. */
const BATCH_BYTES = 500;
/** How many queues are remembered to have lost events. */
const MAX_MARKED_QUEUES = 20_000;

/**
 * Keeps events by queue after they have left the latest events, for readers that want only certain queues. When it is
 * full, the largest queue loses its oldest events.
 *
 * That rule can't govern the latest events too. Quiet queues would keep their events for ever, and leave a busy queue
 * less and less room, until a reader of all events could no longer keep up with it.
 */
export class OlderEvents {
  private readonly batches = new FairPool<Batch>({
    userOf: ({ queue }) => queue,
    orderOf: ({ slot }) => slot,
    sizeOf: ({ bytes }) => bytes + BATCH_BYTES,
  });
  private readonly evicted = new EvictionMarks(MAX_MARKED_QUEUES);

  /** `start` is the position after which this object gets every event. */
  constructor(
    private readonly maxBytes: number,
    private readonly start: EventPosition,
  ) {}

  /** Takes over the events of a block that belong to a queue. Blocks must come in order. */
  add(block: EventBlock): void {
    const { slot, timeMs } = block;
    for (const [queue, indexes] of indexesByQueue(block)) {
      const isWhole = indexes.length === block.events.length;
      const events = isWhole ? block.events : indexes.map((index) => block.events[index]);
      this.batches.add({ queue, slot, timeMs, events, indexes, bytes: isWhole ? block.bytes : estimateBytes(events) });
    }
    for (;;) {
      const batch = this.batches.nextToEvict({ maxSize: this.maxBytes });
      if (batch === undefined) return;
      this.batches.remove(batch);
      this.evicted.note(batch.queue, batch.slot);
    }
  }

  /** Returns the lists that hold the events now. */
  lists(): EventBlock['events'][] {
    return [...this.batches.users()].flatMap((queue) =>
      Array.from(this.batches.itemsOf(queue), ({ events }) => events),
    );
  }

  /** Returns the position after which no event of these queues is missing. */
  completeAfter(queues: readonly string[]): EventPosition {
    const slot = Math.max(...queues.map((queue) => this.evicted.through(queue)));
    return slot === -Infinity ? this.start : endOf(slot);
  }

  /** Returns up to `limit` events of these queues that follow the position `after`, in order. */
  read(after: EventPosition, limit: number, queues: readonly string[]): PlacedEvent[] {
    return [...new Set(queues)]
      .flatMap((queue) => this.readQueue(after, limit, queue))
      .sort((left, right) => compareEventPositions(left.position, right.position))
      .slice(0, limit);
  }

  private readQueue(after: EventPosition, limit: number, queue: string): PlacedEvent[] {
    const found: PlacedEvent[] = [];
    for (const { slot, timeMs, events, indexes } of this.batches.itemsOf(queue)) {
      if (slot < after.slot) continue;
      for (const [at, index] of indexes.entries()) {
        const event = events[at];
        if (event === undefined || (slot === after.slot && index <= after.index)) continue;
        found.push({ position: { slot, index }, timeMs, event, queue });
        if (found.length === limit) return found;
      }
    }
    return found;
  }
}

function indexesByQueue(block: EventBlock): Map<string, number[]> {
  const byQueue = new Map<string, number[]>();
  for (let index = 0; index < block.events.length; index += 1) {
    const queue = queueAt(block, index);
    if (queue === undefined) continue;
    const indexes = byQueue.get(queue);
    if (indexes === undefined) byQueue.set(queue, [index]);
    else indexes.push(index);
  }
  return byQueue;
}
