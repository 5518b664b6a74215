import type { JobState } from '../jobs/job.js';
import { placement } from '../placement/placement.js';
import { count, orUndefined } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

const rateLimit = record({
  /** The number of starts allowed per `perMs`. 1 to 1,000,000. */
  tokens: count,
  /** The length of the period. 1 to 86,400,000. */
  perMs: count,
  /** The most jobs that may start at once after an idle period (the token bucket's capacity). 1 to 1,000,000. */
  burst: count,
});
/**
 * A token bucket that allows `tokens` starts per `perMs`, and up to `burst` at once after an idle period. All values
 * are integers.
 */
export type RateLimit = ValueOf<typeof rateLimit>;

export const queueSettings = record({
  /** The most attempts that may be active at once. 0 means no limit. */
  maxRunning: count,
  /** The most attempts with the same `limitKey` that may be active at once. 0 means no limit. */
  maxRunningPerKey: count,
  rate: orUndefined(rateLimit),
  /** The placement for jobs that specify none, including jobs already in the queue. Undefined means `leastLoaded`. */
  placement: orUndefined(placement),
  /**
   * How long a worker may miss heartbeats before its attempt counts as lost, for jobs that don't set their own value. 0
   * means the cluster's default.
   */
  lostAfterMs: count,
});
/** A queue's limits, and the default values for its jobs. */
export type QueueSettings = ValueOf<typeof queueSettings>;

export const NO_QUEUE_SETTINGS: QueueSettings = Object.freeze({
  maxRunning: 0,
  maxRunningPerKey: 0,
  rate: undefined,
  placement: undefined,
  lostAfterMs: 0,
});

/** A queue as returned by queries. A queue exists while it has jobs or settings. */
export interface QueueRecord {
  readonly queue: string;
  readonly settings: QueueSettings;
  /** While a queue is paused, none of its jobs is assigned. Running jobs continue. */
  readonly paused: boolean;
  readonly pauseReason: string;
  /** Increases with each change to the settings. 0 if the queue has no settings. */
  readonly revision: number;
  /** The queue's jobs, counted by job state. Finished jobs that have moved to the on-disk history are not counted. */
  readonly counts: Readonly<Record<JobState, number>>;
  /** The number of ready jobs that must wait because `maxRunningPerKey` is reached for their `limitKey`. */
  readonly waitingForKey: number;
  /** How many starts the rate limit allows at the state machine's current time. Undefined without a rate limit. */
  readonly tokens: number | undefined;
  /** When the rate limit next allows a job to start. Set only while `tokens` is 0. */
  readonly nextTokenMs: number | undefined;
}

/** The reason why no more jobs of a queue may be assigned now. */
export type QueueBlock = 'queuePaused' | 'queueFull' | 'rateLimited';
