import type { HandlerJob } from '../../types.js';

/** What the function of a step receives. */
export interface StepContext {
  /**
   * Identifies this step of this job, and stays the same if the step runs again. Pass it as the idempotency key to the
   * systems that the step calls.
   */
  readonly key: string;
  /** The attempt's signal. */
  readonly signal: AbortSignal;
}

export interface SignalWaitOptions {
  /** How long to wait, at most 366 days. By default, there is no limit. */
  readonly timeoutMs?: number | undefined;
  /** The question to show to the person who gives the signal. At most 1,000 characters. */
  readonly prompt?: string | undefined;
}

type NotInJson = symbol | ((...parameters: never[]) => unknown);

/** The type of a value after it was written as JSON and read again. For example, a `Date` becomes a string. */
export type AsJson<Value> = unknown extends Value
  ? Value
  : Value extends string | number | boolean | null | undefined | void
    ? Value
    : Value extends { toJSON(): infer Json }
      ? AsJson<Json>
      : Value extends bigint | NotInJson
        ? never
        : Value extends ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | RegExp
          ? Record<string, never>
          : Value extends readonly unknown[]
            ? { [Index in keyof Value]: ItemAsJson<Value[Index]> }
            : { [Key in keyof Value as KeyInJson<Key, Value[Key]>]: AsJson<Value[Key]> };

type ItemAsJson<Item> = unknown extends Item ? Item : Item extends undefined | void | NotInJson ? null : AsJson<Item>;

type KeyInJson<Key, Field> = Key extends symbol
  ? never
  : unknown extends Field
    ? Key
    : [Field] extends [NotInJson]
      ? never
      : Key;

/** The results of a list of jobs, in the same order. */
export type CallResults<Jobs extends readonly HandlerJob[]> = {
  -readonly [Index in keyof Jobs]: Jobs[Index] extends HandlerJob<infer Result> ? Result : never;
};

/**
 * The methods of a context that record their outcomes in the job's journal. Each attempt runs the handler from its
 * start, and gets the recorded outcomes instead of doing the same again. A name may be used only once in a job.
 *
 * While the job waits, or after the attempt was told to stop, the promises of these methods never settle. So the
 * handler's `catch` and `finally` blocks don't run. The same holds for a misuse, which fails the job with a
 * {@link DurableStepError}.
 *
 * Workers always set these methods. They are optional in {@link HandlerContext} only so that a test can build a context
 * without them. A function that needs them takes `HandlerContext & DurableMethods`.
 */
export interface DurableMethods {
  /**
   * Runs `run` unless the journal has its outcome. Resolves when the cluster has stored the result, with the value that
   * the stored JSON holds. A step that is interrupted runs again, with the same `key`.
   *
   * If `run` throws and the handler goes on to another step or wait, later attempts get an equal error: it passes the
   * same `instanceof` tests, and has the same small JSON fields. Reading another of its fields fails the job.
   */
  readonly step: <Result>(name: string, run: (step: StepContext) => Result) => Promise<AsJson<Awaited<Result>>>;
  /** Suspends the job for `durationMs`, at most 366 days. A suspended job holds no worker. */
  readonly sleep: (name: string, durationMs: number) => Promise<void>;
  /**
   * Suspends the job until it gets the signal `JOB_ID.NAME`, and resolves with the signal's data. The type `Data` is
   * not checked at run time. Rejects with {@link SignalRejected} or {@link SignalTimedOut}.
   */
  readonly waitForSignal: <Data = unknown>(name: string, options?: SignalWaitOptions) => Promise<Data>;
  /**
   * Creates a child job exactly once, suspends this job until the child has finished, and resolves with its result.
   * Rejects with {@link CallFailed}.
   */
  readonly call: <Result>(name: string, job: HandlerJob<Result>) => Promise<Result>;
  /** Like `call`, for jobs that run in parallel. It waits until all have finished, even if some fail. */
  readonly callAll: <const Jobs extends readonly HandlerJob[]>(name: string, jobs: Jobs) => Promise<CallResults<Jobs>>;
}
