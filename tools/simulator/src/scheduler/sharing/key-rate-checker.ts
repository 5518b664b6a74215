import type { RateLimit } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { CountEvent, LearnedEntry } from '../workload.js';

/**
 * Checks the rate of each key of one queue, without a token bucket of its own. Between any two starts of a key, there
 * may be no more starts than the burst plus what the rate adds in that time.
 */
export class KeyRateChecker {
  private readonly starts = new Map<string, Pick<LearnedEntry, 'earliestMs' | 'reigns'>[]>();

  constructor(
    private readonly queue: string,
    private readonly rate: RateLimit,
    private readonly event: CountEvent,
  ) {}

  learn(entry: LearnedEntry): void {
    for (const event of entry.events) {
      if (event.type !== 'attemptAssigned') continue;
      const { queue, limitKey } = entry.specOf(event.jobId);
      if (queue === this.queue && limitKey !== undefined) this.started(limitKey, entry);
    }
  }

  started(key: string, { earliestMs, timeMs, reigns }: Pick<LearnedEntry, 'earliestMs' | 'timeMs' | 'reigns'>): void {
    const { burst, tokens, perMs } = this.rate;
    const starts = this.starts.get(key) ?? [];
    this.starts.set(key, starts);
    starts.push({ earliestMs, reigns });
    let isAtLimit = false;
    for (const [index, first] of starts.entries()) {
      const count = starts.length - index;
      const windowMs = timeMs - first.earliestMs;
      const allowed = burst + Math.floor((windowMs * tokens) / perMs);
      expectThat(count <= allowed, 'no key exceeds its rate', `${key}: ${count} starts in ${windowMs} ms`);
      if (count === allowed && first.reigns < reigns) isAtLimit = true;
    }
    this.event('ratedJobStarted');
    if (isAtLimit) this.event('keyRateReachedAcrossLeaders');
  }
}
