import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';

export const WEIGHTS = { heavy: 3, light: 1 } as const;

const TOLERANCE = 0.05;
/** The starts that it takes to replace the jobs that `heavy` started while it was alone. They are not counted. */
const WARM_UP_STARTS = 60;
const MIN_STARTS = 1_000;

/**
 * Checks that the queues `heavy` and `light` hold slots in proportion to their weights while both have jobs. Their
 * starts are only reported: an attempt on a frozen worker counts towards its queue's share, but starts only once.
 */
export class WeightChecker {
  private readonly running = { heavy: 0, light: 0 };
  /** The sums of `running` over all log entries that started a job. */
  private readonly held = { heavy: 0, light: 0 };
  private isContested = false;
  private starts = -WARM_UP_STARTS;

  constructor(private readonly event: CountEvent) {}

  get hasEnoughStarts(): boolean {
    return this.starts >= MIN_STARTS;
  }

  learn({ events, specOf }: ObservedEntry): void {
    let hasStarted = false;
    for (const event of events) {
      if (!('jobId' in event)) continue;
      const { queue } = specOf(event.jobId);
      if (queue !== 'heavy' && queue !== 'light') continue;
      if (event.type === 'jobSubmitted' && queue === 'light') this.isContested = true;
      if (event.type === 'attemptFinished') this.running[queue] -= 1;
      if (event.type !== 'attemptAssigned') continue;
      this.running[queue] += 1;
      if (!this.isContested) continue;
      this.starts += 1;
      hasStarted = this.starts > 0;
      if (hasStarted) this.event(`${queue}QueueStarted`);
    }
    if (!hasStarted) return;
    this.held.heavy += this.running.heavy;
    this.held.light += this.running.light;
  }

  /** Stops counting, and compares the shares with the weights. */
  compare(): void {
    this.isContested = false;
    const ratio = this.held.heavy / this.held.light;
    const error = Math.abs(ratio / (WEIGHTS.heavy / WEIGHTS.light) - 1);
    expectThat(error <= TOLERANCE, 'queues share the workers by weight', `${ratio.toFixed(2)} to 1`);
    this.event('weightsCompared');
    this.event('heavyQueueHeldSlot', this.held.heavy);
    this.event('lightQueueHeldSlot', this.held.light);
  }
}
