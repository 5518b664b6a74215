// The types of the entry point `bullmq` that its folder needs too. The package declares such types in its main entry point.

/** What the function `limitKey` sees of a job. */
export interface LimitKeyJob {
  /** The queue's name in BullMQ, without its prefix. */
  readonly queueName: string;
  readonly name: string;
  /** The job's data as its processor will get it, after a round trip through JSON. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- BullMQ's own jobs have this type by default.
  readonly data: any;
}

/**
 * Returns a job's limit key. A number becomes text, and `''` means no key. With `undefined` or `null`, the job gets the
 * key of `withLimitKey` or inherits one, as it would without the function.
 */
export type LimitKeyFunction = (job: LimitKeyJob) => string | number | bigint | null | undefined;

/** Why `moveJobs` has left a job or a job scheduler at the source. */
export type StayReason =
  | 'flow'
  | 'scheduler'
  | 'paused'
  | 'idTaken'
  | 'deduplicationIdTaken'
  | 'refused'
  | 'addedMeanwhile';

/** A job, or a job scheduler, that `moveJobs` has left at the source. */
export interface StayedJob {
  readonly id: string;
  readonly reason: StayReason;
  /** With the reason `refused`, the message of the error. */
  readonly detail?: string;
}

/** What `moveJobs` has done with one queue, or would do in a dry run. */
export interface MovedQueue {
  /** The queue's name in BullMQ. */
  readonly queue: string;
  /** The queue's name in Synod, which has the application's prefix. */
  readonly synodQueue: string;
  /** How many jobs this call has moved. */
  readonly moved: number;
  readonly stayed: readonly StayedJob[];
  /** True if paused jobs have moved, so that the queue is paused at the destination. */
  readonly pausedAtDestination: boolean;
}

/** How far `moveJobs` has got with a queue. */
export interface MoveProgress {
  readonly queue: string;
  readonly moved: number;
  readonly stayed: number;
  /** How many jobs were waiting when the queue's move began. */
  readonly total: number;
}
