import { assert } from '@synod/base';
import type { TimerIndex } from '../../../collections/timer-index.js';
import type { QueueSettings } from '../../records/queues/queue.js';
import type { RowTable } from '../../rows/rows.js';
import { KeyRates } from './key-rates.js';
import type { KeyBucket } from './key-rates.js';
import type { Limiter } from './limiter.js';
import { QueueSetup } from './queue-setup.js';
import type { QueueRow, TimedPause } from './queue-setup.js';
import { fullBucket } from './token-bucket.js';

/** Changes the settings, pauses and token buckets of queues and named limits, and keeps their rows and timers in step. */
export class SetupTable {
  constructor(
    private readonly rows: RowTable<QueueSetup>,
    private readonly bucketRows: RowTable<KeyBucket>,
    private readonly timers: TimerIndex,
    private readonly revisionAfter: (revision: number) => number,
  ) {}

  create(setupId: string): QueueSetup {
    const setup = new QueueSetup(setupId);
    this.rows.add(setup);
    return setup;
  }

  restore(row: QueueRow): QueueSetup {
    const setup = QueueSetup.of(row);
    this.timers.set(setup, setup.nextDueMs);
    return setup;
  }

  remove(setup: QueueSetup): void {
    this.timers.set(setup, undefined);
    this.rows.remove(setup);
  }

  createKeyRates(setup: QueueSetup): KeyRates {
    return new KeyRates(setup, this.bucketRows, this.timers);
  }

  set(setup: QueueSetup, settings: QueueSettings, timeMs: number): void {
    setup.set(settings, timeMs);
    setup.revision = this.revisionAfter(setup.revision);
    this.changed(setup);
  }

  pause(setup: QueueSetup, paused: boolean, reason: string): void {
    setup.paused = paused;
    setup.pauseReason = paused ? reason : '';
    setup.revision = this.revisionAfter(setup.revision);
    this.changed(setup);
  }

  /** Sets or ends a timed pause. */
  setTimedPause(setup: QueueSetup, timedPause: TimedPause | undefined, timeMs: number): void {
    setup.timedPause = timedPause;
    this.refill(setup, timeMs);
  }

  /** Takes a token for a job's start from the limiter's rate, and one from the rate of the job's key. */
  charge({ setup, rates }: Limiter, limitKey: string | undefined, timeMs: number): void {
    if (limitKey !== undefined) rates?.take(limitKey, timeMs);
    if (setup?.rate === undefined) return;
    setup.settle(timeMs, 1);
    assert(setup.bucket.units >= 0, 'J11 a rate is never exceeded', () => setup.queue);
    this.changed(setup);
  }

  /** Adds the tokens that have accrued until `timeMs`. It is called when the next token is due. */
  refill(setup: QueueSetup, timeMs: number): void {
    setup.settle(timeMs, 0);
    this.changed(setup);
  }

  /** Fills the token bucket if it was last used after `timeMs`. */
  restartRate(setup: QueueSetup, timeMs: number): void {
    const { rate } = setup;
    if (rate === undefined || setup.bucket.atMs <= timeMs) return;
    setup.bucket = fullBucket(rate, timeMs);
    this.changed(setup);
  }

  private changed(setup: QueueSetup): void {
    this.timers.set(setup, setup.nextDueMs);
    this.rows.change(setup);
  }
}
