import type { Clock, Timers } from '@synod/base';
import type { CommandEnvelope } from '@synod/jobs';

/**
 * Inserts pauses between the short steps of one long computation, so that the computation doesn't delay client
 * requests.
 */
export interface Pacer {
  /** Await this between two steps of the computation. It pauses to let other work run. */
  rest(): Promise<void>;
}

/**
 * After each step, a long computation pauses in proportion to the step's duration. For that calculation, the duration
 * is capped at this value. A longer step was mostly waiting rather than computing, and needs no longer pause.
 */
const MAX_SLICE_MS = 15;
/**
 * Long computations pause between their steps to leave time for client requests. After this long without a client's
 * command, the cluster counts as idle and the pauses stop.
 */
const QUIET_AFTER_MS = 1_000;

/**
 * Makes long computations pause between their steps while other clients use the cluster. Merely yielding to the event
 * loop would not be enough. A client's request needs about a dozen event loop turns, so it would be delayed by a dozen
 * steps of the computation.
 */
export class Pacing {
  private othersSeenMs = -Infinity;

  constructor(private readonly time: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Timers }) {}

  /**
   * Call this for every applied log entry. It notes when a client was last active. Commands that only advance the time
   * or belong to a large submission don't count as activity.
   */
  applied(envelopes: readonly Pick<CommandEnvelope, 'body'>[]): void {
    const isOfOthers = envelopes.some(
      ({ body }) => body.type !== 'stageJobs' && body.type !== 'advanceTime' && !('staged' in body),
    );
    if (isOfOthers) this.othersSeenMs = this.time.clock.monotonicMs();
  }

  /**
   * Creates a pacer for a long computation that starts now. `share` returns the fraction of time that the computation
   * may run while other clients are using the cluster. It pauses for the rest of the time.
   */
  begin(share: () => number = () => 1 / 3): Pacer {
    const { clock, timers } = this.time;
    let workingSinceMs = clock.monotonicMs();
    return {
      rest: async () => {
        const nowMs = clock.monotonicMs();
        const restMs = (1 / share() - 1) * Math.min(MAX_SLICE_MS, nowMs - workingSinceMs);
        await new Promise<void>((resolve) => {
          if (nowMs - this.othersSeenMs >= QUIET_AFTER_MS) setImmediate(resolve);
          else timers.after(Math.max(1, Math.round(restMs)), resolve);
        });
        workingSinceMs = clock.monotonicMs();
      },
    };
  }
}
