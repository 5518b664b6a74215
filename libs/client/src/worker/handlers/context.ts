import type { HandlerContext, RetryMethods } from '../core/attempt.js';
import type { DurableMethods } from '../durable/methods.js';

/** The fields that are costly to create, and that most handlers never read. */
const LAZY_FIELDS = ['signal', 'spec', 'results'] as const;
/** The fields that change when a new durable step or wait resets the job's failures. */
const TRY_FIELDS = ['failures', 'isLastTry'] as const;
const SOURCE = Symbol('source');

type Context<Payload> = Omit<HandlerContext, 'payload'> & RetryMethods & DurableMethods & { readonly payload: Payload };

/** All contexts share these getters, which keeps creating a context cheap. */
const LAZY_PROPERTIES = LAZY_FIELDS.map(propertyFromSource);
const TRY_PROPERTIES = TRY_FIELDS.map(propertyFromSource);

function propertyFromSource(name: keyof HandlerContext) {
  const descriptor = {
    enumerable: true,
    configurable: true,
    get(this: { readonly [SOURCE]: HandlerContext }) {
      return this[SOURCE][name];
    },
  };
  return { name, descriptor };
}

/**
 * Creates the object that a handler receives: the fields of `source`, with the given payload. Every field is an own,
 * enumerable property, so that `{ ...context }` and `({ payload, ...rest })` lose nothing.
 */
export function contextOf<Payload>(source: HandlerContext, payload: Payload): Context<Payload> {
  const context: Omit<Context<Payload>, (typeof LAZY_FIELDS)[number]> = {
    jobId: source.jobId,
    attempt: source.attempt,
    failures: source.failures,
    isLastTry: source.isLastTry,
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
  };
  Object.defineProperty(context, SOURCE, { value: source });
  for (const { name, descriptor } of LAZY_PROPERTIES) Object.defineProperty(context, name, descriptor);
  // A job without failures has all of its tries, so these fields can't change.
  if (context.failures) {
    for (const { name, descriptor } of TRY_PROPERTIES) Object.defineProperty(context, name, descriptor);
  }
  return context as Context<Payload>;
}
