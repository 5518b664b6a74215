import { setMaxListeners } from 'node:events';
import { unlessThrown } from '../../values/text-of.js';
import type { DurableHost } from './host.js';
import type { StepContext } from './methods.js';

export type StepFunction = (step: StepContext) => unknown;

export function timeoutError(message: string): Error {
  return Object.assign(new Error(message), { name: 'timedOut', code: 'timedOut' });
}

/**
 * Limits the time of each call of a step's function. The timeout aborts the call's signal and decides its outcome. The
 * call still lasts until the function has ended, so that it overlaps neither the next try nor a compensation.
 */
export function withTimeout(name: string, work: StepFunction, timeoutMs: number, host: DurableHost): StepFunction {
  return async ({ key, signal }) => {
    const controller = new AbortController();
    unlessThrown(() => setMaxListeners(Infinity, controller.signal));
    const timedOut = timeoutError(`the step timed out after ${timeoutMs} ms`);
    const cancelTimer = host.timers.after(timeoutMs, () => {
      host.log(
        `the step "${name}" has passed its timeout of ${timeoutMs} ms: waiting for its function to heed its signal`,
      );
      controller.abort(timedOut);
    });
    const passOnAbort = (): void => {
      cancelTimer();
      controller.abort(signal.reason);
    };
    signal.addEventListener('abort', passOnAbort);
    try {
      const result = await work({ key, signal: controller.signal });
      if (controller.signal.reason !== timedOut) return result;
    } catch (error) {
      if (controller.signal.reason !== timedOut) throw error;
    } finally {
      cancelTimer();
      signal.removeEventListener('abort', passOnAbort);
    }
    throw timedOut;
  };
}
