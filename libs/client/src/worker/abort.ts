const MAX_CAUSES = 4;

const reasons = new WeakSet<object>();
let isMonitoring = false;

/**
 * Aborts an attempt's signal. The abort may reject a promise that nobody awaits any more, or raise an `error` event
 * that has no listener. Such an error doesn't end the process, which runs other jobs too. All other errors still do.
 */
export function abortAttempt(controller: AbortController, message: string): void {
  const reason = new Error(message);
  reason.name = 'AbortError';
  reasons.add(reason);
  if (!isMonitoring) process.on('uncaughtExceptionMonitor', tolerateAbort);
  isMonitoring = true;
  controller.abort(reason);
}

/** Node calls monitors just before it looks for a listener, so the listener exists only for this one error. */
function tolerateAbort(error: unknown): void {
  if (isCausedByAbort(error, MAX_CAUSES)) process.once('uncaughtException', () => undefined);
}

function isCausedByAbort(error: unknown, causes: number): boolean {
  if (typeof error !== 'object' || error === null) return false;
  return reasons.has(error) || (causes > 0 && isCausedByAbort((error as Error).cause, causes - 1));
}
