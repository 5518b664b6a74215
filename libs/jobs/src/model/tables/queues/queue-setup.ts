import { NO_QUEUE_SETTINGS, queueSettings, rateOf } from '../../records/queues/queue.js';
import type { QueueSettings, RateLimit, SetupStatus } from '../../records/queues/queue.js';
import { added, count, flag, text, texts } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { Row } from '../../rows/rows.js';
import type { RowKind } from '../../rows/rows.js';
import type { Timed } from '../../../collections/timer-index.js';
import { OrderedSequence } from '../../../collections/ordered-sequence.js';
import { NO_KEY_SETTINGS } from './key-setup.js';
import type { KeySettings, KeySetup } from './key-setup.js';
import { fullAtMs, fullBucket, nextTokenMs, rebased, refilled, tokensOf } from './token-bucket.js';
import type { BucketLevel } from './token-bucket.js';

const timedPause = record({ untilMs: count, reason: text });
/** A pause that ends by itself. It is independent of the manual pause, and doesn't change the queue's revision. */
export type TimedPause = ValueOf<typeof timedPause>;

const queueRow = record({
  queue: text,
  paused: flag,
  pauseReason: text,
  revision: count,
  settings: queueSettings,
  bucket: record({ units: count, atMs: count }),
  timedPause: added(timedPause, 'timedPause'),
  members: added(texts, 'members'),
});
/** The stored form of a queue or named limit. The number of running jobs is computed from the jobs themselves. */
export type QueueRow = ValueOf<typeof queueRow>;

const EMPTY: BucketLevel = Object.freeze({ units: 0, atMs: 0 });

/**
 * A queue's settings, whether it is paused, and the state of the token bucket that enforces its rate limit. A named limit
 * is stored in the same way, as if it were one large queue.
 */
export class QueueSetup extends Row implements Timed {
  paused = false;
  pauseReason = '';
  timedPause: TimedPause | undefined = undefined;
  revision = 0;
  /** How full the token bucket of the queue's rate limit is. Unused if the queue has no rate limit. */
  bucket = EMPTY;
  dueMs = 0;
  timerPlace = -1;

  settings: QueueSettings = NO_QUEUE_SETTINGS;
  /** The limit keys that have settings of their own. They are stored as separate rows, and don't change `revision`. */
  readonly keys = new OrderedSequence<KeySetup, Pick<KeySetup, 'key'>>((left, right) => left.key < right.key);

  /** The queues of a named limit. Undefined for a queue. */
  members: readonly string[] | undefined = undefined;

  /** `queue` is the setup's id, which the rows of its keys refer to. For a queue, the id is its name. */
  constructor(readonly queue: string) {
    super();
  }

  get timerKind(): 'queue' {
    return 'queue';
  }

  get rate(): RateLimit | undefined {
    return rateOf(this.settings);
  }

  /** Whether it has a manual or a timed pause. */
  get isPaused(): boolean {
    return this.paused || this.timedPause !== undefined;
  }

  /** Whether single keys can have limits and pauses. In a queue, `maxRunningPerKey` bounds the work of a pause. */
  get allowsKeySettings(): boolean {
    return this.members !== undefined || this.settings.maxRunningPerKey > 0;
  }

  settingsOfKey(key: string): KeySettings {
    return (this.keys.size === 0 ? undefined : this.keys.at({ key })?.settings) ?? NO_KEY_SETTINGS;
  }

  /** Returns the most jobs with this key that may run at once, or Infinity. */
  maxRunningOfKey(key: string): number {
    return this.settingsOfKey(key).limits.maxRunning ?? (this.settings.maxRunningPerKey || Infinity);
  }

  rateOfKey(key: string): RateLimit | undefined {
    return this.settingsOfKey(key).limits.rate ?? this.settings.ratePerKey;
  }

  firesBefore(other: QueueSetup): boolean {
    return this.queue < other.queue;
  }

  /**
   * Replaces the queue's settings. A rate limit is enforced with a token bucket. A newly added rate limit starts with a
   * full bucket. A changed rate limit keeps the bucket's tokens, rounded down to a whole number.
   */
  set(settings: QueueSettings, timeMs: number): void {
    const before = this.rate;
    const after = rateOf(settings);
    if (after === undefined) this.bucket = EMPTY;
    else if (before === undefined) this.bucket = fullBucket(after, timeMs);
    else this.bucket = rebased(before, after, refilled(before, this.bucket, timeMs));
    this.settings = settings;
  }

  /**
   * Returns how many jobs the queue's rate limit allows to start at `timeMs`: the whole tokens in its bucket. Undefined
   * if the queue has no rate limit.
   */
  tokensAt(timeMs: number): number | undefined {
    const { rate } = this;
    return rate === undefined ? undefined : tokensOf(rate, refilled(rate, this.bucket, timeMs));
  }

  /**
   * Updates the token bucket of the queue's rate limit. Adds the tokens that have accrued until `timeMs`, then removes
   * `taken` tokens.
   */
  settle(timeMs: number, taken: number): void {
    const { rate } = this;
    if (rate === undefined) return;
    const { units, atMs } = refilled(rate, this.bucket, timeMs);
    this.bucket = { units: units - taken * rate.perMs, atMs };
  }

  /**
   * The time at which the queue's rate limit lets the next job start. Undefined if a job may start now, or if the queue
   * has no rate limit.
   */
  get nextTokenMs(): number | undefined {
    const { rate } = this;
    return rate === undefined ? undefined : nextTokenMs(rate, this.bucket);
  }

  /** Returns when the fixed window that is open at `timeMs` ends, if there is one. */
  windowEndMs(timeMs: number): number | undefined {
    const { rate } = this;
    const endMs = rate?.fixedWindow ? fullAtMs(rate, this.bucket) : 0;
    return endMs > timeMs ? endMs : undefined;
  }

  /** When the queue's timer is due. A token is of no use before the end of a timed pause. */
  get nextDueMs(): number | undefined {
    return this.timedPause?.untilMs ?? this.nextTokenMs;
  }

  /** Returns the fields that the records of queues and of named limits have in common. */
  status(timeMs: number): SetupStatus {
    const { paused, timedPause, revision } = this;
    const tokens = this.tokensAt(timeMs);
    return {
      paused,
      pauseReason: (paused ? this.pauseReason : timedPause?.reason) ?? '',
      ...(timedPause && { pausedUntilMs: timedPause.untilMs }),
      revision,
      tokens,
      nextTokenMs: tokens === 0 ? this.nextTokenMs : undefined,
    };
  }

  toRow(): QueueRow {
    const { queue, paused, pauseReason, revision, settings, bucket, timedPause, members } = this;
    return {
      queue,
      paused,
      pauseReason,
      revision,
      settings,
      bucket,
      ...(timedPause && { timedPause }),
      ...(members && { members }),
    };
  }

  /** Rebuilds a queue's settings from their stored checkpoint row, as produced by `toRow`. */
  static of({ queue, ...row }: QueueRow): QueueSetup {
    return Object.assign(new QueueSetup(queue), row);
  }
}

export const QUEUE_ROWS: RowKind<QueueSetup, QueueRow> = {
  letter: 'q',
  shape: queueRow,
  valueOf: (setup) => setup.toRow(),
  rowsPerPage: 16,
};
