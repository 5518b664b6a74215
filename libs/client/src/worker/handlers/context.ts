import type { WebhookDelivery } from '../../schedules/schedule-types.js';
import type { JobSpec } from '../../types.js';
import type { DurableMethods, LoopMethods, StateMethods } from '../durable/methods.js';
import type { RaceMethods } from '../durable/race-methods.js';

/** Runs one attempt of a job. Throwing fails the attempt. A handler must stop when `context.signal` aborts. */
export type Handler = (context: HandlerContext) => HandlerResult;

/** A handler's return value, or a promise of it. Bytes and strings are stored unchanged, and other values as JSON. */
export type HandlerResult = unknown;

/** A handler, with the name by which jobs refer to it. */
export interface NamedHandler {
  readonly name: string;
  readonly run: Handler;
}

/**
 * The argument that a handler receives for each attempt. To call `retry` or `willRetry`, declare the parameter as
 * `HandlerContext & RetryMethods`, or leave its type to be inferred. The same goes for {@link DurableMethods} and
 * {@link TryCounts}.
 */
export interface HandlerContext
  extends
    Partial<RetryMethods>,
    Partial<DurableMethods>,
    Partial<LoopMethods>,
    Partial<RaceMethods>,
    Partial<StateMethods> {
  readonly jobId: string;
  /** The attempt's number, starting at 1. Lost and snoozed attempts count too, so it is not the number of tries. */
  readonly attempt: number;
  /**
   * How many earlier attempts have failed or timed out. A manual retry resets it, and so does a new durable step or
   * wait.
   */
  readonly failures?: number | undefined;
  /** Whether a failure of this attempt fails the job, which has no retry left. */
  readonly isLastTry?: boolean | undefined;
  /**
   * A 64-bit number in decimal that increases with each assignment. Pass it to the systems that the handler writes to,
   * so that they can reject writes from older attempts.
   */
  readonly fencingToken: string;
  readonly payload: Uint8Array;
  readonly spec: JobSpec;
  /**
   * If the job is a workflow step: the results of the earlier successful steps, by step name. JSON results are parsed,
   * and other results stay strings. Parsing rounds numbers of more than 15 digits; `resultTexts` has all digits.
   * Reading a result in which a secret was masked throws an error with the reason `RESULT_MASKED`.
   */
  readonly results: Readonly<Record<string, unknown>>;
  /** The same results as `results`, unparsed: exactly the text that each earlier step produced. */
  readonly resultTexts: Readonly<Record<string, string>>;
  /** This task's zero-based index, if the job is one task of an array job, a `forEach` step or a broadcast. */
  readonly arrayIndex: number | undefined;
  readonly arraySize: number | undefined;
  /**
   * The list item to process, if the job is one task of a workflow's `forEach` step. A string item is passed unchanged.
   * Any other item is encoded as JSON.
   */
  readonly item: string | undefined;
  /**
   * The job's parameters by name, in their declared types: a boolean is a boolean, an integer or a number is a number,
   * and a date is a string. A number that JavaScript would round stays a string, so no digit is lost.
   */
  readonly params: Readonly<Record<string, string | number | boolean>>;
  /** The same parameters as `params`, each exactly the text that was given. */
  readonly paramTexts: Readonly<Record<string, string>>;
  /** The day that a scheduled job runs for, such as `2026-12-20`. Undefined for other jobs. */
  readonly date: string | undefined;
  /** The schedule that the run belongs to. Undefined for other jobs. */
  readonly scheduleId?: string | undefined;
  /** The scheduled time that the run is for, in Unix milliseconds. Set together with `scheduleId`. */
  readonly nominalMs?: number | undefined;
  /** The request that started the run, if it came through the schedule's webhook. */
  readonly webhook: WebhookDelivery | undefined;
  /** The zero-based indexes of the worker's GPUs that are reserved for this attempt. */
  readonly gpus: readonly number[];
  /**
   * Aborts when the handler should stop: the job was cancelled, timed out or may be running elsewhere, or the worker is
   * stopping. After a cancellation, a handler that returns normally still counts as successful. In the other cases its
   * result is ignored. The signal also aborts when the handler has thrown, so that work which it left running stops.
   * Its `reason` is an {@link AbortReason}.
   */
  readonly signal: AbortSignal;
  /**
   * Appends a line to the attempt's log, which `synod job logs` and `client.logs` show. The worker keeps the last 256
   * KiB while the attempt runs and for a while afterwards. The job's record keeps the last 4 KiB. The line also goes to
   * the worker's own output: see the worker's option `log`.
   */
  readonly log: (text: string) => void;
  /**
   * Reports the attempt's progress, from 0 to 1. It writes a log line, which `client.progress` reads. `value` is any JSON
   * value of at most 4 KiB, and the finished attempt keeps the last one in `progressValue`. A larger value is an error.
   */
  readonly progress: (fraction: number, text?: string, value?: unknown) => void;
  /**
   * Ends the attempt, and runs the job again after `delayMs` (at most 366 days) without using up a try. It throws
   * {@link Snoozed} to leave the handler. The job snoozes even if the handler catches that error. A job in the mode
   * `atMostOnce` fails instead.
   */
  readonly snooze: (delayMs: number) => never;
}

/** The `reason` of an attempt's or a step's aborted signal. */
export interface AbortReason extends Error {
  /**
   * - `cancelled`: the job was cancelled.
   * - `timedOut`: the attempt or the step has run out of time.
   * - `stopped`: the worker is shutting down, or is being drained.
   * - `leaseLapsed`: no coordinator responds, so the job may run elsewhere.
   * - `outdated`: the cluster has given up on this attempt.
   * - `ended`: the handler has thrown, snoozed, restarted or begun a durable wait, or its work has crashed.
   */
  readonly code: 'cancelled' | 'timedOut' | 'stopped' | 'leaseLapsed' | 'outdated' | 'ended';
}

/** The fields of {@link HandlerContext} that count tries. Workers always set them. */
export interface TryCounts {
  readonly failures: number;
  readonly isLastTry: boolean;
}

/**
 * The methods of a context that concern retries. Workers always set them. They are optional in {@link HandlerContext}
 * only so that a test can build a context without them. A function that needs them takes `HandlerContext & RetryMethods`.
 */
export interface RetryMethods {
  /**
   * Fails the attempt with `error`, and runs the job again after `delayMs`, or else after the retry policy's wait. This
   * uses up a try, and a job without a policy has four. It throws {@link Retry} to leave the handler, and the job is
   * retried even if the handler catches that. If the job can't be retried, it throws `error`, or {@link RetryRefused}.
   * Inside a step with the option `retry`, all of this applies to the step and its tries instead.
   */
  readonly retry: (delayMs?: number, error?: unknown) => never;
  /** Whether the job runs again if the handler throws `error`. Middleware can use it to report only final failures. */
  readonly willRetry: (error: unknown) => boolean;
}

/** The fields that are costly to create, and that most handlers never read. */
const LAZY_FIELDS = ['signal', 'spec', 'results'] as const;
/** The fields that change when a new durable step or wait resets the job's failures. */
const TRY_FIELDS = ['failures', 'isLastTry'] as const;
/** The key of a function that returns a context's source. A hidden property would take much longer to create. */
const SOURCE = Symbol('source');

type Context<Payload> = Omit<HandlerContext, 'payload'> &
  TryCounts &
  RetryMethods &
  DurableMethods &
  LoopMethods &
  RaceMethods &
  StateMethods & { readonly payload: Payload };

/** All contexts share these getters, which keeps creating a context cheap. */
const LAZY_PROPERTIES = LAZY_FIELDS.map(propertyFromSource);
const TRY_PROPERTIES = TRY_FIELDS.map(propertyFromSource);

function propertyFromSource(name: keyof HandlerContext) {
  const descriptor = {
    enumerable: true,
    configurable: true,
    get(this: { readonly [SOURCE]: () => HandlerContext }) {
      return this[SOURCE]()[name];
    },
  };
  return { name, descriptor };
}

/**
 * Creates the object that a handler receives: the fields of `source`, with the given payload. Every field is an own,
 * enumerable property, so that `{ ...context }` and `({ payload, ...rest })` lose nothing.
 */
export function contextOf<Payload>(source: HandlerContext, payload: Payload): Context<Payload> {
  const context: Omit<Context<Payload>, (typeof LAZY_FIELDS)[number]> & { readonly [SOURCE]: unknown } = {
    jobId: source.jobId,
    attempt: source.attempt,
    failures: source.failures as number,
    isLastTry: source.isLastTry as boolean,
    fencingToken: source.fencingToken,
    payload,
    resultTexts: source.resultTexts,
    arrayIndex: source.arrayIndex,
    arraySize: source.arraySize,
    item: source.item,
    params: source.params,
    paramTexts: source.paramTexts,
    date: source.date,
    scheduleId: source.scheduleId,
    nominalMs: source.nominalMs,
    webhook: source.webhook,
    gpus: source.gpus,
    log: source.log,
    progress: source.progress,
    snooze: source.snooze,
    retry: source.retry as RetryMethods['retry'],
    willRetry: source.willRetry as RetryMethods['willRetry'],
    step: source.step as DurableMethods['step'],
    sleep: source.sleep as DurableMethods['sleep'],
    waitForSignal: source.waitForSignal as DurableMethods['waitForSignal'],
    call: source.call as DurableMethods['call'],
    callAll: source.callAll as DurableMethods['callAll'],
    receive: source.receive as LoopMethods['receive'],
    restart: source.restart as LoopMethods['restart'],
    start: source.start as RaceMethods['start'],
    select: source.select as RaceMethods['select'],
    cancelCall: source.cancelCall as RaceMethods['cancelCall'],
    publish: source.publish as StateMethods['publish'],
    patched: source.patched as StateMethods['patched'],
    [SOURCE]: () => source,
  };
  for (const { name, descriptor } of LAZY_PROPERTIES) Object.defineProperty(context, name, descriptor);
  // A job without failures has all of its tries, so these fields can't change.
  if (context.failures) {
    for (const { name, descriptor } of TRY_PROPERTIES) Object.defineProperty(context, name, descriptor);
  }
  return context as typeof context & Context<Payload>;
}
