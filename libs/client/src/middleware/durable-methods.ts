import type { HeldAttempt } from '../worker/core/attempt.js';
import { DurableStepError } from '../worker/durable/errors.js';
import type { Leaving } from './leaving.js';
import type { DurableMethods, LoopMethods, StateMethods } from '../worker/durable/methods.js';
import type { RaceMethods } from '../worker/durable/race-methods.js';

/**
 * @internal Returns the durable methods for a middleware's context. Where a handler's call would never settle, these
 * methods reject as `next` does, so that the outer middleware still finishes.
 */
export function durableMethodsOf(
  attempt: HeldAttempt,
  leaving: Leaving,
): DurableMethods & LoopMethods & RaceMethods & Pick<StateMethods, 'patched'> {
  function raced<Value>(start: () => Promise<Value>): Promise<Value> {
    if (!attempt.state.hasHandlerEnded) return leaving.race(start());
    const message = 'no step or wait can start after the handler has ended: a middleware must start it before next()';
    return Promise.reject(new DurableStepError(message));
  }

  return {
    step: (...given) => raced(() => attempt.step(...given)),
    sleep: (name, durationMs) => raced(() => attempt.sleep(name, durationMs)),
    waitForSignal: (name, options) => raced(() => attempt.waitForSignal(name, options)),
    receive: (name, options) => raced(() => attempt.receive(name, options)),
    restart: (...given) => {
      const left = raced(() => attempt.restart(...given));
      // A restart need not be awaited.
      if (!attempt.state.hasHandlerEnded) left.catch(() => undefined);
      return left;
    },
    call: (...given) => raced(() => attempt.call(...given)),
    callAll: (...given) => raced(() => attempt.callAll(...given)),
    start: (...given) => raced(() => attempt.start(...given)),
    select: (name, options) => raced(() => attempt.select(name, options)),
    cancelCall: (name, call) => raced(() => attempt.cancelCall(name, call)),
    patched: (name) => raced(() => attempt.patched(name)),
  };
}
