// Finds the limit key for a job that names none: that of the innermost block, or else that of the running job. Both
// travel in the attempt's scope, because on Node 20 each further `AsyncLocalStorage` slows every promise.
import { refusedValue } from '../values/text-of.js';
import { currentScope, runInBlock } from '../worker/core/attempt-scope.js';
import { limitKeyText } from './key-text.js';

/**
 * Calls `run`, and returns what it returns. Each job that `run` or its asynchronous work sends gets `limitKey`, unless
 * the job has a key of its own. Schedules don't get it. A number becomes text. With `null`, `undefined` or `''`, those
 * jobs have no key, and don't inherit one.
 *
 * ```ts
 * app.use((request, response, next) => withLimitKey(request.user.orgId, next));
 * ```
 *
 * The key follows `await`, promises and timers. It doesn't follow a callback or listener that is called by a connection,
 * pool or emitter from outside the block, as in `pool.query(sql, callback)` of `pg`, or `request.on('end', listener)`.
 * That function gets no key, or **the key of another request**, such as the one that opened the connection. Use the
 * library's promises instead, or pass it `AsyncResource.bind(callback)` of `node:async_hooks`.
 * @throws TypeError if `limitKey` is no valid key
 */
export function withLimitKey<Result>(limitKey: string | number | bigint | null | undefined, run: () => Result): Result {
  if (typeof run !== 'function') {
    throw new TypeError(`withLimitKey takes a key and then a function, not ${refusedValue(run)}`);
  }
  return runInBlock(limitKeyText(limitKey ?? ''), run);
}

/** @internal Returns the key for the jobs that are submitted now. `inheritLimitKey` is the client's option. */
export function defaultLimitKey(inheritLimitKey: boolean | undefined): string | undefined {
  const scope = currentScope();
  if (scope === undefined) return undefined;
  const { job } = scope;
  // A timer that outlives its job may go on to send for other jobs, as one that flushes a shared buffer does.
  const inherits = job && (inheritLimitKey ?? job.inheritLimitKey) && !job.state.hasHandlerEnded;
  return blockKeyOr(inherits ? job.limitKey : undefined);
}

/** Inside a block, returns the block's key, or undefined if it has none. Elsewhere, returns `inheritedKey`. */
export function blockKeyOr(inheritedKey: string | undefined): string | undefined {
  return (currentScope()?.blockKey ?? inheritedKey) || undefined;
}

/** Submits a job that its sender waits for. With the sender's key, it might wait for the place that the sender holds. */
export function withoutInheritance<Result>(submit: () => Result): Result {
  const scope = currentScope();
  return scope?.job === undefined ? submit() : runInBlock(scope.blockKey ?? '', submit);
}
