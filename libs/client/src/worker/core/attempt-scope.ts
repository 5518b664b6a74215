import { AsyncLocalStorage } from 'node:async_hooks';
import type { ObservedWait } from '../../observed-waits.js';
import { isObject } from '../../values/plain.js';
import { unlessThrown } from '../../values/text-of.js';

/** The attempt to which a handler's timers, callbacks, promises and subprocesses belong. See ADR 0051. */
export interface AttemptScope {
  /** Called instead of ending the process, when code of this attempt throws an error that nobody catches. */
  readonly onUncaughtError: (error: unknown) => void;
  /** Called when code of this attempt starts to wait for a job, on any client. Returns the function that ends the wait. */
  observeWait(wait: ObservedWait): (() => void) | undefined;
}

const MAX_CAUSES = 4;

const scopes = new AsyncLocalStorage<AttemptScope | undefined>();
const abortReasons = new WeakSet<object>();
let isMonitoring = false;

/** Calls `run`. All asynchronous work that it starts belongs to `scope`. */
export function runInScope<Result>(scope: AttemptScope, run: () => Result): Result {
  if (!isMonitoring) process.on('uncaughtExceptionMonitor', handleUncaughtError);
  isMonitoring = true;
  return scopes.run(scope, run);
}

export function currentScope(): AttemptScope | undefined {
  return scopes.getStore();
}

/** Aborts an attempt's signal. The errors that this causes don't end the process, wherever they surface. */
export function abortInScope(scope: AttemptScope, controller: AbortController, message: string): void {
  const reason = new Error(message);
  reason.name = 'AbortError';
  // Until its stack is first read, an error refers to the functions on that stack. Through them, it could keep the
  // promise of an abandoned handler from becoming garbage.
  void reason.stack;
  abortReasons.add(reason);
  runInScope(scope, () => controller.abort(reason));
}

/** Whether the error, or one of its causes, is the reason of an attempt's aborted signal. */
export function isCausedByAbort(error: unknown, causes = MAX_CAUSES): boolean {
  if (!isObject(error)) return false;
  const cause = unlessThrown(() => error['cause']);
  return abortReasons.has(error) || (causes > 0 && isCausedByAbort(cause, causes - 1));
}

/**
 * Node calls monitors just before it looks for a listener, without which it ends the process. A listener that is added
 * here exists only for this one error, so Node treats all other errors of the program as usual.
 */
function handleUncaughtError(error: unknown): void {
  const scope = currentScope();
  if (scope === undefined && !isCausedByAbort(error)) return;
  // A capture callback, which `node:domain` sets, gets the error in place of the listeners.
  if (!process.hasUncaughtExceptionCaptureCallback()) process.once('uncaughtException', () => undefined);
  if (scope !== undefined) scopes.run(undefined, scope.onUncaughtError, error);
}
