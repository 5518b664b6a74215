import type { Clock, Timers } from '@synod/base';
import type { CommandEnvelope } from '@synod/jobs';

/** Paces one long computation that is split into short steps. */
export interface Pacer {
  /** Await this between two steps. */
  rest(): Promise<void>;
}

/**
 * The pause after a step is proportional to the step's duration, which is capped at this value. A step that took longer
 * was mostly waiting for the network or the CPU.
 */
const MAX_SLICE_MS = 15;
/** After this long without other clients' commands, long computations run at full speed. */
const QUIET_AFTER_MS = 1_000;

/**
 * Slows long computations down while other clients use the cluster. Just yielding to the event loop between steps is
 * not enough: answering a request takes a dozen turns of the loop, and each turn would also run a step.
 */
export class Pacing {
  private othersSeenMs = -Infinity;

  constructor(private readonly time: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Timers }) {}

  /** Called with the commands of every applied entry. */
  applied(envelopes: readonly Pick<CommandEnvelope, 'body'>[]): void {
    const isOfOthers = envelopes.some(
      ({ body }) => body.type !== 'stageJobs' && body.type !== 'advanceTime' && !('staged' in body),
    );
    if (isOfOthers) this.othersSeenMs = this.time.clock.monotonicMs();
  }

  /**
   * Creates a pacer for a computation that starts now. `share` is the fraction of time it may use while others are
   * active.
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
