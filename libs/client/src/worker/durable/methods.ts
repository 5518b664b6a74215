import type { AsJson } from '../../values/as-json.js';
import type { RetryPolicy } from '../../generated/api-types.js';
import type { HandlerJob } from '../../types.js';

/** What the function of a step receives. */
export interface StepContext {
  /**
   * Identifies this step of this job, and stays the same if the step runs again. Pass it as the idempotency key to the
   * systems that the step calls.
   */
  readonly key: string;
  /** Aborts with the attempt's signal, and when the step's `timeoutMs` has passed. */
  readonly signal: AbortSignal;
}

/** With either option, a step throws {@link StepFailed} after its last try. */
export interface DurableStepOptions {
  /** How the step is tried again, with the defaults of a job's retry policy. Without it, the step has one try. */
  readonly retry?: Omit<RetryPolicy, 'notRetriedExitCodes'> | undefined;
  /** How long one try may take. Then the step's signal aborts, and the try fails as soon as the function has ended. */
  readonly timeoutMs?: number | undefined;
}

/** A message that `client.send` has sent to a job. */
export interface Message<Data = unknown> {
  readonly topic: string;
  readonly data: Data;
}

export interface ReceiveOptions {
  /** The topics to receive, at most 16. Messages with other topics stay in the mailbox. Defaults to all topics. */
  readonly topics?: readonly string[] | undefined;
  /** The most messages to take, up to 1,000. The job waits only for the first. Defaults to 1. */
  readonly max?: number | undefined;
  /** How long to wait, at most 366 days. With 0, the job doesn't wait. By default, there is no limit. */
  readonly timeoutMs?: number | undefined;
}

export interface SignalWaitOptions {
  /** How long to wait, at most 366 days. By default, there is no limit. */
  readonly timeoutMs?: number | undefined;
  /** The question to show to the person who gives the signal. At most 1,000 characters. */
  readonly prompt?: string | undefined;
}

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
 * {@link DurableStepError}. Only a job with `cleanUpTimeoutMs` gets an exception, {@link JobCancelled}.
 *
 * Workers always set these methods. They are optional in {@link HandlerContext} only so that a test can build a context
 * without them. A function that needs them takes `HandlerContext & DurableMethods`.
 */
export interface DurableMethods {
  /**
   * Runs `run` unless the journal has its outcome. Resolves when the cluster has stored the result, with the value that
   * the stored JSON holds. A step that is interrupted runs again, with the same `key`.
   *
   * With `options`, the step is tried by its own policy, and rejects with {@link StepFailed} after its last try.
   *
   * Without them, it rejects with what `run` throws. If the handler goes on, later attempts get an equal error: it passes the
   * same `instanceof` tests, and has the same small JSON fields. Reading another of its fields fails the job.
   */
  readonly step: <Result>(
    name: string,
    run: (step: StepContext) => Result,
    options?: DurableStepOptions,
  ) => Promise<AsJson<Awaited<Result>>>;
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

/**
 * The durable methods for jobs that handle messages or run in rounds. The rules of {@link DurableMethods} apply. They
 * have their own type, so that a test's stand-in for `DurableMethods` need not have them.
 */
export interface LoopMethods<Payload = unknown> {
  /**
   * Takes the oldest messages from the job's mailbox, and suspends the job while there are none. Resolves with an empty
   * list at the timeout. The type `Received` is not checked at run time.
   */
  readonly receive: <Received extends Message = Message>(name: string, options?: ReceiveOptions) => Promise<Received[]>;
  /**
   * Leaves the handler, and runs the job again with an empty journal and new keys for its steps. The job keeps its id,
   * its unique key and its unread messages. Without `payload`, it also keeps its payload. The promise never settles.
   */
  restart(this: void, payload?: Payload): Promise<never>;
}

/**
 * The methods that keep a value in the job's journal without an entry: the handler's state, and the version of its code.
 * They have their own type, so that a test's stand-in for {@link DurableMethods} need not have them.
 */
export interface StateMethods {
  /**
   * Replaces the value that clients read as the job's `published`: any JSON value of at most 16 KiB. The value is stored
   * with the next step, wait or end, or else after a short delay, so readers may miss one that is soon replaced. A replay
   * never brings an earlier value back. Any handler may call this, also inside a step.
   * @throws SynodClientError `invalidArgument` if the value is too large, or JSON can't hold it
   */
  readonly publish: (value: unknown) => void;
  /**
   * Tells whether this job takes the new path after a change of the handler. Resolves with false if the job may already
   * have run steps or waits beyond this place. The first answer for each name is stored, and never changes. Call this
   * outside parallel branches. It never rejects with {@link JobCancelled}.
   */
  readonly patched: (name: string) => Promise<boolean>;
}
