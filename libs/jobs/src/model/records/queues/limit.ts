import { count, optional, texts } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { rateLimit } from './queue.js';
import type { SetupStatus } from './queue.js';

// Changing any of these figures needs a new feature level.

export const MAX_NAMED_LIMITS = 1_000;
/** Each start and each end of a job visits all queues of its limits, so both numbers are small. */
export const MAX_LIMITS_PER_QUEUE = 4;
export const MAX_QUEUES_PER_LIMIT = 32;

export const limitSettings = record({
  /** Sorted, without duplicates. */
  queues: texts,
  /** The most jobs of these queues that may be assigned to workers at once. 0 means no limit. */
  maxRunning: count,
  /** The same for the jobs that have the same `limitKey`. */
  maxRunningPerKey: count,
  rate: optional(rateLimit),
  /** A rate limit that applies to each limit key separately. Jobs without a key are not limited. */
  ratePerKey: optional(rateLimit),
});
/** The queues of a named limit, and what their jobs may do together. */
export type LimitSettings = ValueOf<typeof limitSettings>;

/** A named limit as returned by queries. */
export interface LimitRecord extends SetupStatus {
  readonly name: string;
  readonly settings: LimitSettings;
  /** The number of jobs with an active attempt, in all of its queues. */
  readonly running: number;
  /** The number of keys that have limits of their own or are paused. */
  readonly configuredKeys: number;
}
