import type { WireAttemptRef, WireStoppedHandlerInput } from '@synod/wire';
import { STOPPED_HANDLERS_MAX } from '@synod/wire/limits';

/**
 * What the standby thread knows about the handlers that have to stop. It outlasts sessions and blocks, because a handler
 * may block again before the main thread has listed it (ADR 0097).
 */
export class HandlerStops {
  /** When the thread first received each cancellation, by fencing token. */
  private readonly cancellations = new Map<string, number>();
  /** The attempts whose handlers the thread lists, by fencing token. */
  private readonly listed = new Map<string, WireAttemptRef>();

  /** Returns Infinity if the attempt was not cancelled. */
  cancelledAtMs({ fencingToken }: WireAttemptRef): number {
    return this.cancellations.get(fencingToken) ?? Infinity;
  }

  cancel(ref: WireAttemptRef, nowMs: number): void {
    this.cancellations.set(ref.fencingToken, Math.min(this.cancelledAtMs(ref), nowMs));
  }

  list(ref: WireAttemptRef): void {
    this.listed.set(ref.fencingToken, ref);
  }

  /** Forgets the handlers that have returned. `running` has the fencing tokens of the others as its keys. */
  keepOnly(running: ReadonlyMap<string, unknown>): void {
    for (const known of [this.cancellations, this.listed]) {
      for (const token of known.keys()) if (!running.has(token)) known.delete(token);
    }
  }

  /** Returns the list for a Hello: the main thread's handlers, and then as many of this thread's as fit. */
  after(ofMainThread: readonly WireStoppedHandlerInput[]): WireStoppedHandlerInput[] {
    const own = [...this.listed.values()].filter((ref) => !hasHandler(ofMainThread, ref));
    return [...ofMainThread, ...own].slice(0, STOPPED_HANDLERS_MAX);
  }
}

export function hasHandler(handlers: readonly WireStoppedHandlerInput[], { jobId, attempt }: WireAttemptRef): boolean {
  return handlers.some((handler) => handler.jobId === jobId && handler.attempt === attempt);
}
