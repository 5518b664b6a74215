import { attemptAbortedWith, currentAttempt, currentStep, runOutsideAttempts } from '../../core/attempt-scope.js';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import { describeThrown } from '../../handlers/thrown.js';
import { warnAs } from '../warning.js';
import { raiseUnhandledRejectionsOnBun } from './bun-rejections.js';

let isMonitoring = false;

/**
 * An error that nobody catches in work that a handler has started fails that attempt, instead of ending the process.
 * See ADR 0051.
 */
export const uncaughtErrors: Safeguard = {
  attemptStarting() {
    // The monitor stays after the worker has stopped, because the work that handlers have started may go on.
    if (isMonitoring) return undefined;
    process.on('uncaughtExceptionMonitor', monitor);
    raiseUnhandledRejectionsOnBun();
    isMonitoring = true;
    return undefined;
  },
};

/**
 * Node calls monitors just before it looks for a listener, without which it ends the process. A listener that is added
 * here exists only for this one error, so Node and other listeners treat all other errors of the program as usual.
 */
function monitor(error: unknown): void {
  const owner = currentAttempt();
  const aborted = attemptAbortedWith(error);
  if ((owner ?? aborted)?.safeguards.includes(uncaughtErrors) !== true) return;
  // A capture callback, which `node:domain` sets, gets the error in place of the listeners.
  if (!process.hasUncaughtExceptionCaptureCallback()) process.once('uncaughtException', () => undefined);
  if (owner === undefined) return;
  const hasFailed = runOutsideAttempts(() => owner.failWithUncaught(error));
  const step = currentStep();
  if (hasFailed && step !== undefined) step.hasUncaughtError = true;
  if (!hasFailed && aborted === undefined) warnOfLateError(owner, error);
}

function warnOfLateError(owner: GuardedAttempt, error: unknown): void {
  const { jobId, attempt, fencingToken, handlerName, secretMask } = owner;
  const { message, stack = message } = describeThrown(error, secretMask);
  warnAs(
    'uncaught-errors',
    'SYNOD_UNCAUGHT_ERROR',
    `${jobId} ${fencingToken}`,
    `Work that the handler ${handlerName} started in attempt ${attempt} of job ${jobId} has thrown after the attempt's outcome was decided. Await that work, or catch its errors: ${stack}`,
  );
}
