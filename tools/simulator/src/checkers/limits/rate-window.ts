import type { RateLimit } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';

interface Start {
  readonly number: number;
  readonly timeMs: number;
  readonly reigns: number;
}

/**
 * Checks one rate without a token bucket of its own. Between any two starts, there may be no more starts than the burst
 * plus what the rate adds in that time.
 */
export class RateWindow {
  /** The starts since which the rate has not yet given back all that was taken. No other start can bound a later one. */
  private starts: Start[] = [];

  constructor(
    private readonly rate: RateLimit,
    private readonly count: CountEvent,
  ) {}

  started(name: string, timeMs: number, reigns: number): void {
    const { burst, tokens, perMs } = asBucket(this.rate);
    const number = (this.starts.at(-1)?.number ?? 0) + 1;
    const addedSince = (first: Start) => Math.floor(((timeMs - first.timeMs) * tokens) / perMs);
    this.starts = this.starts.filter((first) => addedSince(first) <= number - first.number);
    this.starts.push({ number, timeMs, reigns });
    for (const first of this.starts) {
      const taken = number - first.number + 1;
      const allowed = burst + addedSince(first);
      expectThat(taken <= allowed, 'no rate is exceeded', () => `${name}: ${taken} in ${timeMs - first.timeMs} ms`);
      if (taken === burst) this.count('burstWasUsed');
      if (taken === allowed && first.reigns < reigns) this.count('rateReachedAcrossLeaders');
    }
  }
}

/** A fixed window may use all of its tokens at its end, and the next window all of its own at its start. */
function asBucket(rate: RateLimit): RateLimit {
  return rate.fixedWindow ? { tokens: rate.burst, perMs: rate.perMs, burst: 2 * rate.burst } : rate;
}
