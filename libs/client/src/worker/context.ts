import type { HandlerContext, RetryMethods } from './attempt.js';

/** The fields that are costly to create, and that most handlers never read. */
const LAZY_FIELDS = ['signal', 'spec', 'results'] as const;
const SOURCE = Symbol('source');

type Context<Payload> = Omit<HandlerContext, 'payload'> & RetryMethods & { readonly payload: Payload };

/** All contexts share these getters, which keeps creating a context cheap. */
const LAZY_PROPERTIES = LAZY_FIELDS.map((name) => ({
  name,
  descriptor: {
    enumerable: true,
    configurable: true,
    get(this: { readonly [SOURCE]: HandlerContext }) {
      return this[SOURCE][name];
    },
  },
}));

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
  };
  Object.defineProperty(context, SOURCE, { value: source });
  for (const { name, descriptor } of LAZY_PROPERTIES) Object.defineProperty(context, name, descriptor);
  return context as Context<Payload>;
}
