import type { EventPosition } from '@synod/contracts';
import { estimateBytes } from '@synod/jobs';
import type { AppliedEntry, JobEvent } from '@synod/jobs';

/** An event and its position in the sequence of all events. The position is the same on every replica. */
export interface PlacedEvent {
  readonly position: EventPosition;
  readonly timeMs: number;
  readonly event: JobEvent;
  /** The queue that the event is about, or that its job was in at that moment. */
  readonly queue: string | undefined;
}

/** The events of one log entry. */
export interface EventBlock {
  readonly slot: number;
  readonly timeMs: number;
  /** A removed event leaves undefined behind, so that the others keep their positions. */
  readonly events: (JobEvent | undefined)[];
  /** The queue of each event's job, at the event's index. */
  readonly jobQueues: readonly (string | undefined)[];
  readonly bytes: number;
}

/** Returns the events of a log entry in the form in which they are kept, or undefined if there are none. */
export function blockOf(applied: AppliedEntry): EventBlock | undefined {
  const events: JobEvent[] = [];
  const jobQueues: (string | undefined)[] = [];
  applied.events.forEach((event, index) => {
    // Leave out the `attemptAssigned` events of tasks in very large job arrays, which have `part.quiet` set. There are
    // so many of these events that they would push all other events out of memory.
    if (event.type === 'attemptAssigned' && event.part?.quiet) return;
    events.push(withoutOutput(event));
    jobQueues.push(applied.eventQueues?.[index]);
  });
  if (events.length === 0) return undefined;
  // An array that has grown by `push` has spare room, which a copy doesn't have.
  const { slot, timeMs } = applied;
  return { slot, timeMs, events: events.slice(), jobQueues: jobQueues.slice(), bytes: estimateBytes(events) };
}

/** Returns undefined if the event was removed. */
export function placedEvent(block: EventBlock, index: number): PlacedEvent | undefined {
  const { slot, timeMs, events } = block;
  const event = events[index];
  return event && { position: { slot, index }, timeMs, event, queue: queueAt(block, index) };
}

export function removeEvents(events: EventBlock['events'], isUnwanted: (event: JobEvent) => boolean): void {
  events.forEach((event, index) => {
    if (event !== undefined && isUnwanted(event)) events[index] = undefined;
  });
}

/** Returns the queue that an event belongs to. Events about workers and schedules have none. */
export function queueAt({ events, jobQueues }: EventBlock, index: number): string | undefined {
  const event = events[index];
  return event !== undefined && 'queue' in event ? event.queue : jobQueues[index];
}

const END_OF_ENTRY = 999_999_999;

/** Returns a position after every event of the entry in `slot`. */
export function endOf(slot: number): EventPosition {
  return { slot, index: END_OF_ENTRY };
}

/**
 * Removes an attempt's result and output from the event, because they can take 100 KiB of memory. Clients that need
 * them can fetch the job.
 */
function withoutOutput(event: JobEvent): JobEvent {
  if (event.type !== 'attemptFinished') return event;
  const { result, outputs, progressValue, stdoutTail, stderrTail } = event.end;
  if (result === '' && (outputs ?? progressValue) === undefined && stdoutTail === '' && stderrTail === '') return event;
  const { outputs: _outputs, progressValue: _value, ...end } = event.end;
  return { ...event, end: { ...end, result: '', stdoutTail: '', stderrTail: '' } };
}
