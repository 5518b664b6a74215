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
