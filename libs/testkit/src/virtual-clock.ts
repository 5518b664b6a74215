import { assert, Heap } from '@synod/base';
import type { CancelTimer, Clock, Timers } from '@synod/base';

interface Event {
  readonly atMs: number;
  /**
   * A sequence number that breaks ties. Events that are due at the same time run in the order in which they were
   * scheduled, which keeps runs deterministic.
   */
  readonly order: number;
  callback: (() => void) | undefined;
}

/** How a node's clocks deviate from the true time. */
export interface ClockSkew {
  /** How many seconds pass on this clock in one true second. 1 means no drift. */
  readonly rate: number;
  readonly wallOffsetMs: number;
}

/**
 * A `Clock` and `Timers` implementation whose time moves only when the caller advances it. It keeps a queue of events
 * sorted by time.
 */
export class VirtualClock implements Clock, Timers {
  private readonly events = new Heap<Event>(isBefore);
  private now = 0;
  private scheduled = 0;

  /** @param epochMs The wall-clock time at virtual time 0. */
  constructor(private readonly epochMs = 1_800_000_000_000) {}

  get nowMs(): number {
    return this.now;
  }

  /** The number of queued events, including cancelled ones. */
  get pendingEvents(): number {
    return this.events.size;
  }

  monotonicMs(): number {
    return this.now;
  }

  wallMs(): number {
    return this.epochMs + this.now;
  }

  after(delayMs: number, callback: () => void): CancelTimer {
    return this.at(this.now + Math.max(0, delayMs), callback);
  }

  every(intervalMs: number, callback: () => void): CancelTimer {
    assert(intervalMs > 0, 'timer interval is positive');
    let cancel: CancelTimer = () => undefined;
    const arm = (): void => {
      cancel = this.after(intervalMs, () => {
        arm();
        callback();
      });
    };
    arm();
    return () => cancel();
  }

  /** Runs the next event; false when there is none. */
  step(): boolean {
    for (;;) {
      const event = this.events.pop();
      if (event === undefined) return false;
      if (event.callback === undefined) continue;
      this.now = event.atMs;
      const { callback } = event;
      event.callback = undefined;
      callback();
      return true;
    }
  }

  /** Advances time by `durationMs`, and runs all events that are due in that period. */
  advance(durationMs: number): void {
    const endMs = this.now + durationMs;
    while (this.isEventDueBy(endMs)) this.step();
    this.now = endMs;
  }

  /** Runs events until the condition holds. Returns false if it doesn't hold within `limitMs`. */
  advanceUntil(condition: () => boolean, limitMs: number): boolean {
    const endMs = this.now + limitMs;
    while (!condition()) {
      if (!this.isEventDueBy(endMs)) {
        this.now = endMs;
        return condition();
      }
      this.step();
    }
    return true;
  }

  private isEventDueBy(endMs: number): boolean {
    // A cancelled event must not count: `step` would skip it, and run a later event too early.
    while (this.events.first !== undefined && this.events.first.callback === undefined) this.events.pop();
    return this.events.first !== undefined && this.events.first.atMs <= endMs;
  }

  private at(atMs: number, callback: () => void): CancelTimer {
    this.scheduled += 1;
    const event: Event = { atMs, order: this.scheduled, callback };
    this.events.push(event);
    return () => {
      event.callback = undefined;
    };
  }
}

function isBefore(left: Event, right: Event): boolean {
  return left.atMs < right.atMs || (left.atMs === right.atMs && left.order < right.order);
}

/** A node's clocks. The monotonic clock drifts from the true time, and the wall clock has an adjustable offset. */
export class NodeClock implements Clock {
  /**
   * How far this node's wall clock is ahead of the simulation's true time; negative if it is behind. It may be changed
   * at any moment.
   */
  wallOffsetMs: number;

  constructor(
    private readonly clock: VirtualClock,
    private readonly skew: ClockSkew,
  ) {
    this.wallOffsetMs = skew.wallOffsetMs;
  }

  monotonicMs(): number {
    return this.clock.monotonicMs() * this.skew.rate;
  }

  wallMs(): number {
    return Math.round(this.clock.wallMs() + this.wallOffsetMs);
  }
}
