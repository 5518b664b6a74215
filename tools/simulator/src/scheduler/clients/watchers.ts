import { compareEventPositions, cursorFromWire, cursorToWire, eventToWire } from '@synod/contracts';
import type { EventPosition } from '@synod/contracts';
import type { AppliedEntry } from '@synod/jobs';
import { toRpcError } from '@synod/rpc';
import { Violation } from '../../common/violation.js';
import { serverStreamCall } from '../cluster/calls.js';
import type { Caller } from '../cluster/calls.js';
import { METHODS } from '../cluster/methods.js';

/** An event that every watcher must receive. */
interface Expected {
  readonly position: EventPosition;
  readonly cursor: string;
  readonly type: string;
  readonly jobId: string | undefined;
}

export interface WatcherModules {
  readonly caller: Caller;
  readonly coordinators: readonly string[];
  readonly isDeleted: (jobId: string) => boolean;
  readonly wait: (delayMs: number) => Promise<void>;
  readonly go: (work: Promise<void>) => void;
  readonly event: (name: string) => void;
}

const WATCHERS = 2;
const AGAIN_MS = 100;

/**
 * Simulated clients that watch all job events from the start. When a client's stream breaks, it resumes from its last
 * position on another coordinator. Each client checks against the log that it receives every event once and in order.
 * If the coordinator has already discarded the next events, the client skips to the oldest event that is left.
 */
export class Watchers {
  private readonly expected: Expected[] = [];
  private readonly watchers: Watcher[];
  private started = false;

  constructor(private readonly modules: WatcherModules) {
    this.watchers = Array.from({ length: WATCHERS }, (_, at) => new Watcher(modules, this.expected, at));
  }

  /**
   * Adds a log entry's events to the list of events that every watching client must receive. Called once for each
   * entry, when the first replica applies it.
   */
  learn({ slot, timeMs, events }: AppliedEntry): void {
    for (const [index, event] of events.entries()) {
      const position = { slot, index };
      const cursor = cursorToWire(position);
      if (eventToWire(event, { cursor, timeMs }) === undefined) continue;
      this.expected.push({ position, cursor, type: event.type, jobId: 'jobId' in event ? event.jobId : undefined });
    }
  }

  start(): void {
    if (this.started) return;
    this.started = true;
    for (const watcher of this.watchers) this.modules.go(watcher.follow());
  }

  /** Whether every watcher has received all events so far. */
  get caughtUp(): boolean {
    return this.watchers.every((watcher) => watcher.isCaughtUp);
  }

  describe(): string {
    return this.watchers.map(({ next }) => `a watcher saw ${next} of ${this.expected.length} events`).join(', ');
  }
}

class Watcher {
  /** The index in `expected` of the event that this watcher must receive next. */
  next = 0;
  private cursor = cursorToWire({ slot: 0, index: 0 });

  constructor(
    private readonly modules: WatcherModules,
    private readonly expected: readonly Expected[],
    private readonly number: number,
  ) {}

  get isCaughtUp(): boolean {
    let next = this.next;
    while (this.mayBeRemoved(this.expected[next])) next += 1;
    return next === this.expected.length;
  }

  async follow(): Promise<void> {
    const { coordinators, wait, event } = this.modules;
    for (let tries = this.number; ; tries += 1) {
      try {
        await this.watch(coordinators[tries % coordinators.length] ?? '');
      } catch (error) {
        if (error instanceof Violation) throw error;
        const { reason, metadata } = toRpcError(error).facts;
        if (reason === 'CURSOR_OUTDATED') this.skipTo(metadata['oldestCursor'] ?? '');
        else if (this.next > 0) event('watcherWentOnElsewhere');
      }
      await wait(AGAIN_MS);
    }
  }

  private async watch(to: string): Promise<void> {
    const { caller } = this.modules;
    const request = { cursor: this.cursor };
    for await (const response of serverStreamCall(caller, to, 'watchEvents', METHODS.watchEvents, request)) {
      for (const { cursor } of response.events) this.see(cursor);
      this.cursor = response.cursor;
    }
  }

  private see(cursor: string): void {
    while (this.expected[this.next]?.cursor !== cursor && this.mayBeRemoved(this.expected[this.next])) this.next += 1;
    const due = this.expected[this.next];
    if (due?.cursor !== cursor) {
      const { slot, index } = cursorFromWire(cursor);
      const instead = due === undefined ? 'nothing' : `${due.type} of ${due.position.slot}/${due.position.index}`;
      throw new Violation('a watcher sees every event once, in order', `${slot}/${index} in place of ${instead}`);
    }
    this.next += 1;
  }

  /** When a job is deleted, the coordinators keep only its `jobFinished` event. */
  private mayBeRemoved(event: Expected | undefined): boolean {
    return event?.jobId !== undefined && event.type !== 'jobFinished' && this.modules.isDeleted(event.jobId);
  }

  /**
   * Moves this watcher forward to `oldestCursor`, the oldest event that the coordinator still has. That event must come
   * after the watcher's current position.
   */
  private skipTo(oldestCursor: string): void {
    const oldest = cursorFromWire(oldestCursor);
    if (compareEventPositions(oldest, cursorFromWire(this.cursor)) <= 0) {
      throw new Violation('a cursor that is kept is not refused', `${oldest.slot}/${oldest.index}`);
    }
    this.cursor = oldestCursor;
    const from = this.next;
    while (this.isBehind(oldest)) this.next += 1;
    if (this.next > from) this.modules.event('watcherWasOutdated');
  }

  private isBehind(oldest: EventPosition): boolean {
    const due = this.expected[this.next];
    return due !== undefined && compareEventPositions(due.position, oldest) <= 0;
  }
}
