import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '@synod/base';
import type { WorkerSession } from '@synod/rpc';
import type { WireStoppedHandler } from '@synod/wire';
import type { StartQueue } from './start-queue.js';
import type { StoppedHandlers } from './stopped-handlers.js';

export interface AvailabilityModules {
  readonly clock: Clock;
  readonly queue: Pick<StartQueue, 'hasBacklog' | 'usableCapacity' | 'usualCapacity'>;
  readonly stoppedHandlers: Pick<StoppedHandlers, 'current'>;
  readonly session: Pick<WorkerSession, 'isOpen' | 'renew' | 'reportUnhealthy' | 'resize'>;
}

/** How long the worker stays closed after it has given an attempt back, so that another worker gets the job. */
const HANDOVER_MS = 500;
/**
 * How long after a block the worker repeats whether it takes jobs. A request to get none that was sent during the block
 * may be committed late, but a coordinator gives up on such a request after 5 s.
 */
const REPEAT_AFTER_MS = 10_000;

/**
 * Tells the cluster how many jobs the worker can take. A worker that can take none is draining for that time, and the
 * attempts that it then reports as lost don't count against their jobs.
 */
export class Availability {
  private advertisedCapacity = 0;
  private advertisedHandlers: WireStoppedHandler[] = [];
  private reportedReason: string | undefined;
  /** Why the worker takes no jobs after a block of its event loop. Undefined if no block has had that effect. */
  private blockedReason: string | undefined;
  private repeatAtMs = Infinity;
  /** The fencing tokens of the attempts that were given back, and whose reports are not yet acknowledged. */
  private readonly givenBack = new Set<string>();
  private closedUntilMs = -Infinity;

  constructor(private readonly modules: AvailabilityModules) {}

  /** Returns the capacity for a Hello or Resize message, and remembers it. */
  advertiseCapacity(): number {
    this.advertisedCapacity = this.capacity;
    return this.advertisedCapacity;
  }

  /** Returns the stopped handlers for a Hello message, and remembers them. */
  advertiseStoppedHandlers(): WireStoppedHandler[] {
    this.advertisedHandlers = this.modules.stoppedHandlers.current();
    return this.advertisedHandlers;
  }

  /** Keeps the worker closed after a block of its event loop, until the attempts that were held up have started. */
  blocked(reason: string): void {
    this.blockedReason = reason;
    this.repeatAtMs = this.modules.clock.monotonicMs() + REPEAT_AFTER_MS;
    this.update();
  }

  /** Call this before reporting a lost attempt that must not count towards its job's `maxLostAttempts`. */
  givingBack(fencingToken: string): void {
    this.givenBack.add(fencingToken);
    this.update();
  }

  /** Call this when the cluster has acknowledged an attempt's final report. */
  acknowledged(fencingToken: string): void {
    if (this.givenBack.delete(fencingToken)) this.closedUntilMs = this.modules.clock.monotonicMs() + HANDOVER_MS;
  }

  /** Sends what has changed. It reaches the cluster ahead of all reports that are not yet sent. */
  update(): void {
    const { clock, queue, session } = this.modules;
    const nowMs = clock.monotonicMs();
    if (session.isOpen && !queue.hasBacklog && this.reportedReason === this.blockedReason)
      this.blockedReason = undefined;
    const reason = this.reasonAt(nowMs);
    const mustRepeat = nowMs >= this.repeatAtMs;
    if (mustRepeat) this.repeatAtMs = Infinity;
    if (reason !== this.reportedReason || mustRepeat) session.reportUnhealthy(reason);
    this.reportedReason = reason;
    if (!session.isOpen) return;
    if (!isDeepStrictEqual(this.modules.stoppedHandlers.current(), this.advertisedHandlers)) session.renew();
    else if (this.capacity !== this.advertisedCapacity) session.resize(this.advertiseCapacity());
  }

  /** The capacity to advertise. The protocol needs at least 1, so a worker without a usable slot drains instead. */
  private get capacity(): number {
    return Math.max(1, this.modules.queue.usableCapacity);
  }

  /** Returns why the worker takes no jobs, or undefined if it takes them. */
  private reasonAt(nowMs: number): string | undefined {
    if (this.blockedReason !== undefined) return this.blockedReason;
    if (this.modules.queue.usualCapacity === 0) return 'its capacity is set to 0';
    if (this.modules.queue.usableCapacity <= 0) return 'handlers that ignore their signals occupy all of its slots';
    if (this.givenBack.size > 0 || nowMs < this.closedUntilMs) return 'it is handing jobs over to other workers';
    return undefined;
  }
}
