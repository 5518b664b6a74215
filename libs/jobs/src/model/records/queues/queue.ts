import type { JobState } from '../jobs/job.js';
import { placement } from '../workers/placement.js';
import { added, count, integer, only, orUndefined } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since } from '../../../record-declarations/since.js';

export const rateLimit = record({
  /** How many jobs may start in each period of `perMs` milliseconds. The range is 1 to 1,000,000. */
  tokens: count,
  /** The period of the rate limit: `tokens` jobs may start per this many milliseconds. The range is 1 to 86,400,000. */
  perMs: count,
  /** The most jobs that may start at once after an idle period (the token bucket's capacity). 1 to 1,000,000. */
  burst: count,
  /** If true, a period begins with its first start, and the bucket is filled at its end. `burst` then equals `tokens`. */
  fixedWindow: added(since(16, only(true)), 'fixedWindow'),
});
/**
 * A token bucket that allows `tokens` starts per `perMs`, and up to `burst` at once after an idle period. All values
 * are integers.
 */
export type RateLimit = ValueOf<typeof rateLimit>;

export const queueSettings = record({
  /** The most jobs of this queue that may be assigned to workers at once. 0 means no limit. */
  maxRunning: count,
  /** The most jobs of this queue with the same `limitKey` that may be assigned to workers at once. 0 means no limit. */
  maxRunningPerKey: count,
  rate: orUndefined(rateLimit),
  /**
   * How workers are chosen for jobs that don't specify a placement policy. A change also affects jobs that are already
   * in the queue. Undefined means the policy `leastLoaded`.
   */
  placement: orUndefined(placement),
  /**
   * How long a worker may miss heartbeats before its attempts of this queue's jobs count as lost. A job's own
   * `lostAfterMs` overrides this value. 0 means that the cluster's default applies.
   */
  lostAfterMs: count,
  /**
   * The queue's claim on shared workers, relative to other queues: 1 to 1,000, default 1. Weights decide the order only
   * once some queue has one.
   */
  weight: added(since(11, count), 'weight'),
  /** If true, the queue's limit keys take turns. */
  fair: added(since(11, only(true)), 'fair'),
  /** A rate limit that applies to each limit key separately. Jobs without a key are not limited. */
  ratePerKey: added(since(11, rateLimit), 'ratePerKey'),
  /** The number of unfinished jobs at which the queue refuses submissions. */
  maxUnfinished: added(since(11, count), 'maxUnfinished'),
  /** The highest priority with which the queue's jobs compete against other queues, and against other keys. */
  maxPriority: added(since(11, integer), 'maxPriority'),
  /** How long a job is kept after it has succeeded. See `retainedUntilMs`. */
  keepSucceededMs: added(since(13, count), 'keepSucceededMs'),
  /** How long a job is kept after it has failed, expired or been cancelled. */
  keepFailedMs: added(since(13, count), 'keepFailedMs'),
  /** How many finished jobs the queue keeps, of those that end while the limit is set. */
  keepSucceededJobs: added(since(16, count), 'keepSucceededJobs'),
  keepFailedJobs: added(since(16, count), 'keepFailedJobs'),
  /** The rate limit that applies while `rate` is unset. */
  defaultRate: added(since(16, rateLimit), 'defaultRate'),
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

/** Returns the rate limit that applies to the queue as a whole, if it has one. */
export function rateOf({ rate, defaultRate }: QueueSettings): RateLimit | undefined {
  return rate ?? defaultRate;
}

/** The pauses, revision and tokens of a queue or a named limit, as returned by queries. */
export interface SetupStatus {
  /** During a pause, no job is assigned. Running jobs continue. */
  readonly paused: boolean;
  readonly pauseReason: string;
  /** The end of the timed pause, during which no job is assigned either. It is independent of `paused`. */
  readonly pausedUntilMs?: number;
  /** Increases with each change to the settings. 0 for a queue without settings. */
  readonly revision: number;
  /** How many more jobs the rate limit allows to start right now. Undefined if there is no rate limit. */
  readonly tokens: number | undefined;
  /** The time at which the rate limit next allows a job to start. Set only while `tokens` is 0. */
  readonly nextTokenMs: number | undefined;
}

/** A queue as returned by queries. A queue exists while it has jobs or settings, or is in a named limit. */
export interface QueueRecord extends SetupStatus {
  readonly queue: string;
  readonly settings: QueueSettings;
  /** The names of the named limits that the queue is in, sorted. Absent if there are none. */
  readonly limits?: readonly string[];
  /** The first of those limits that has a manual or a timed pause. Absent if there is none. */
  readonly pausedByLimit?: string;
  /**
   * The queue's jobs, counted by job state. A running workflow or array is represented by its child jobs. Finished jobs
   * that have moved to the on-disk history are not counted.
   */
  readonly counts: Readonly<Record<JobState, number>>;
  /** The failed and expired jobs in `counts`, without those whose error was expected. */
  readonly deadLetters: number;
  /** The number of ready jobs whose `limitKey` has reached a limit or is paused. */
  readonly waitingForKey: number;
  /** The number of ready jobs that their `limitKey` would hold back if all others started. Includes `waitingForKey`. */
  readonly beyondKeyRoom: number;
  /** The number of ready jobs whose priority is not 0. Absent if there are none. */
  readonly readyWithPriority?: number;
  /** The number of those jobs for each priority. Absent if there are none, or too many priorities to show. */
  readonly readyByPriority?: Readonly<Record<string, number>>;
  /** When the present window of a rate with fixed windows ends. Absent if no window is open. */
  readonly windowEndMs?: number;
  /** The number of jobs that count against `maxUnfinished`. Present only if the queue has that setting. */
  readonly unfinished?: number;
  /** Present only while the queue applies new settings to a large backlog: the number of jobs that are left. */
  readonly jobsToReindex?: number;
}

/** The reason why no more jobs of a queue may be assigned now. */
export type QueueBlock =
  | 'queuePaused'
  | 'queueFull'
  | 'rateLimited'
  | 'queueReindexing'
  | 'limitPaused'
  | 'limitFull'
  | 'limitRateLimited';

/** Whether the queue is blocked by a pause, either its own or that of a named limit. */
export function isPauseBlock(block: QueueBlock | undefined): boolean {
  return block === 'queuePaused' || block === 'limitPaused';
}

/** Whether a queue, named limit or key has a manual or a timed pause. */
export function isPaused(
  record: { readonly paused: boolean; readonly pausedUntilMs?: number | undefined } | undefined,
): boolean {
  return record?.paused === true || record?.pausedUntilMs !== undefined;
}
