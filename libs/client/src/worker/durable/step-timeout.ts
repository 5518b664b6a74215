import { setMaxListeners } from 'node:events';
import type { Timers } from '@synod/base';
import { unlessThrown } from '../../values/text-of.js';
import type { StepContext } from './methods.js';

export type StepFunction = (step: StepContext) => unknown;

/**
 * Limits the time of each call of a step's function. The timeout aborts the call's signal and decides its outcome. The
 * call still lasts until the function has ended, so that it overlaps neither the next try nor a compensation.
 */
export function withTimeout(work: StepFunction, timeoutMs: number, timers: Timers): StepFunction {
  return async ({ key, signal }) => {
    const controller = new AbortController();
    unlessThrown(() => setMaxListeners(Infinity, controller.signal));
    const timedOut = Object.assign(new Error(`the step timed out after ${timeoutMs} ms`), { name: 'timedOut' });
    const cancelTimer = timers.after(timeoutMs, () => controller.abort(timedOut));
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
