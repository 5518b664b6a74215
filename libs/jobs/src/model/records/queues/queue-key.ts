import { count, optional } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { rateLimit } from './queue.js';

/** The share of the cluster's keys with settings that one queue or named limit may have. Changing it needs a new level. */
export const KEY_SETTINGS_SHARE_OF_QUEUE = 0.8;

export const keyLimits = record({
  /** Replaces the queue's `maxRunningPerKey`. 1 to 10,000. */
  maxRunning: optional(count),
  /** Replaces the queue's `ratePerKey`. */
  rate: optional(rateLimit),
});
/** The limits of one limit key. Where a limit is unset, the queue's limit for each key applies. */
export type KeyLimits = ValueOf<typeof keyLimits>;

/** The reason why no more jobs with a limit key may be assigned now. */
export type KeyBlock = 'keyPaused' | 'keyFull' | 'keyRateLimited';

/** A limit key of a queue or named limit, as returned by queries. A key without jobs or settings has a record too. */
export interface QueueKeyRecord {
  readonly limitKey: string;
  readonly limits: KeyLimits;
  /** Increases with each change to `limits`. 0 if the key has no limits of its own. */
  readonly revision: number;
  /** Whether the key is paused until somebody resumes it. */
  readonly paused: boolean;
  readonly pauseReason: string;
  /** The end of the key's timed pause, which is independent of `paused`. */
  readonly pausedUntilMs: number | undefined;
  /** The number of the key's jobs that have an active attempt. */
  readonly running: number;
  readonly block: KeyBlock | undefined;
  /** When the key gets its next token. Set only while its rate allows no start. */
  readonly nextTokenMs: number | undefined;
}
