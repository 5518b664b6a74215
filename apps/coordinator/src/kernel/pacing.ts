import type { Clock, Timers } from '@synod/base';
import type { CommandEnvelope } from '@synod/jobs';

/** Of one piece of long work. */
export interface Pacer {
  /** To be awaited between two slices. */
  rest(): Promise<void>;
}

/** A slice counts as this long at most: a longer one was mostly waiting, for the network or a processor. */
const MAX_SLICE_MS = 15;
/** After this time without a command of anybody else, long work is in nobody's way. */
const QUIET_AFTER_MS = 1_000;

/**
 * Has long work give way while others use the cluster. Only letting them have their turn between its slices is not enough: an answer takes a
 * dozen turns of event loops, and each of them would have a slice in it.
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

  /** For work that begins now, and may take this share of the time while others are there. */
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
