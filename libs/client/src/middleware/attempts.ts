import { placeInHandler } from '../values/field-warnings.js';
import { outputText } from '../values/write-json.js';
import type { HeldAttempt } from '../worker/core/attempt.js';
import { currentAttempt } from '../worker/core/attempt-scope.js';
import {
  contextOf,
  type Handler,
  type HandlerContext,
  type HandlerResult,
  type RetryMethods,
} from '../worker/handlers/context.js';
import { returnsJson } from '../worker/handlers/define-handler.js';
import { Leaving } from './leaving.js';
import type { DurableMethods } from '../worker/durable/methods.js';
import { plainValueOf } from '../worker/handlers/plain-value.js';
import { checkedMiddleware, runChain } from './chain.js';
import { durableMethodsOf } from './durable-methods.js';
import { AttemptStopped, overridingError } from './outcome-errors.js';

/** What a middleware knows about an attempt. */
export interface MiddlewareContext extends Omit<HandlerContext, 'payload' | keyof RetryMethods>, RetryMethods {
  /** The handler's name. */
  readonly handler: string;
  readonly queue: string;
  /** The job's labels. */
  readonly labels: Readonly<Record<string, string>>;
  /** The id of the workflow or array that the job belongs to, if any. */
  readonly parentId: string | undefined;
  /** The id of the outermost workflow, if `parentId` is a nested one. */
  readonly outermostId?: string | undefined;
  /** A copy of the payload that no schema has checked yet: parsed if it is JSON, and otherwise bytes. */
  readonly payload: unknown;
}

/**
 * A function that runs around each attempt. It calls `next` once, which runs the handler, and returns what `next`
 * resolves with. `next` rejects unless the attempt is succeeding: with the handler's error, or with {@link Retry},
 * {@link Snoozed} or {@link AttemptStopped}. An error that the middleware throws fails the attempt, and another value
 * that it returns becomes the result. For a suspended job, `next` rejects with {@link Snoozed}.
 */
export type Middleware<Context = MiddlewareContext> = (
  context: Context,
  next: () => Promise<HandlerResult>,
) => HandlerResult;

/** A middleware that may use durable steps and waits before it calls `next`. Any {@link Middleware} fits this type. */
export type DurableMiddleware = Middleware<MiddlewareContext & DurableMethods>;

/**
 * @internal Wraps each handler in the middleware. Without middleware, returns the handlers themselves.
 * @throws SynodClientError `invalidArgument`
 */
export function withMiddleware(
  handlers: ReadonlyMap<string, Handler>,
  given: readonly DurableMiddleware[] | undefined,
): ReadonlyMap<string, Handler> {
  const middleware = checkedMiddleware('middleware', given);
  if (middleware === undefined) return handlers;
  return new Map([...handlers].map(([name, handler]) => [name, wrapped(handler, middleware)]));
}

function wrapped(handler: Handler, middleware: readonly DurableMiddleware[]): Handler {
  // A handler from `defineHandler` has encoded its result already, but middleware wants the value.
  const isJson = returnsJson(handler);
  return async (context) => {
    const attempt = currentAttempt() as HeldAttempt;
    const leaving = new Leaving(
      () => overridingError(attempt) ?? new AttemptStopped('lost', 'the attempt was stopped'),
    );
    attempt.onLeave(() => leaving.leave());
    const result = await runChain<MiddlewareContext & DurableMethods, HandlerResult>({
      option: 'middleware',
      middleware,
      argument: middlewareContextOf(attempt, leaving),
      maySkipWork: true,
      work: async () => {
        const returned = await callHandler(attempt, () => leaving.race(handler(context)));
        return isJson ? plainValueOf(returned as Uint8Array | undefined) : returned;
      },
      onAbandoned: () => attempt.abort('a middleware has thrown'),
    });
    if (!isJson || result === undefined) return result;
    return Buffer.from(outputText(result, placeInHandler('result', attempt.handlerName)));
  };
}

function middlewareContextOf(attempt: HeldAttempt, leaving: Leaving): MiddlewareContext & DurableMethods {
  const { handlerName, queue, labels, parentId, outermostId } = attempt;
  const fields = { handler: handlerName, queue, labels, parentId, outermostId };
  const context = Object.assign(contextOf(attempt, undefined), fields, durableMethodsOf(attempt, leaving));
  let payload: unknown;
  return Object.defineProperty(context, 'payload', { get: () => (payload ??= plainValueOf(attempt.payload)) });
}

/** Calls the handler, and settles in the way that the attempt will end. */
async function callHandler(attempt: HeldAttempt, run: () => Promise<HandlerResult>): Promise<HandlerResult> {
  // The attempt may have been stopped while a middleware waited, for example for a lock.
  const early = overridingError(attempt);
  if (early !== undefined) throw early;
  let result: HandlerResult;
  try {
    result = await run();
  } catch (error) {
    await handlerEnded(attempt, { error });
    throw overridingError(attempt, error) ?? error;
  }
  await handlerEnded(attempt);
  // A handler that returns after a cancellation has succeeded.
  const isCancelled = attempt.state.stop?.cause === 'cancelled';
  const isSuccess = isCancelled && (attempt.deferral ?? attempt.retryRequest ?? attempt.misuse) === undefined;
  const late = isSuccess ? undefined : overridingError(attempt);
  if (late !== undefined) throw late;
  return result;
}

/** Lets the handler's running steps end, because they can still change the attempt's outcome. */
function handlerEnded(attempt: HeldAttempt, thrown?: { readonly error: unknown }): Promise<void> | undefined {
  attempt.markHandlerEnded();
  return attempt.durableRun?.settle(thrown);
}
