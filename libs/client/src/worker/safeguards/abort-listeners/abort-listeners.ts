import { isPromiseLike } from '../../../promises.js';
import { isObject } from '../../../values/plain.js';
import { textOf } from '../../../values/text-of.js';
import { attemptAbortedWith } from '../../core/attempt-scope.js';
import type { Safeguard } from '../../core/safeguard.js';
import { warnAs } from '../warning.js';

type Listener = Parameters<AbortSignal['addEventListener']>[1];

/** A listener of `context.signal` that throws causes a warning. Node would treat its error as an uncaught one. */
export const abortListeners: Safeguard = {
  signalCreated({ handlerName }, signal) {
    const wrappers = new WeakMap<Listener, Listener>();

    function wrapperOf(listener: Listener): Listener {
      if (typeof listener !== 'function' && !isObject(listener)) return listener;
      const wrapper = wrappers.get(listener) ?? ((event: Event) => callListener(listener, event));
      wrappers.set(listener, wrapper);
      return wrapper;
    }

    function callListener(listener: Listener, event: Event): void {
      try {
        const result: unknown =
          typeof listener === 'function' ? listener.call(signal, event) : listener.handleEvent(event);
        if (isPromiseLike(result)) result.then(undefined, warn);
      } catch (error) {
        warn(error);
      }
    }

    function warn(error: unknown): void {
      // A subprocess without an `error` listener throws when its signal aborts. The subprocess stops all the same.
      if (attemptAbortedWith(error) !== undefined) return;
      const name = `an abort listener of the handler ${handlerName}`;
      const message = `${name} threw, and should catch its own errors: ${textOf(error)}`;
      warnAs('abort-listeners', 'SYNOD_CALLBACK_FAILED', name, message);
    }

    signal.addEventListener = (type: string, listener: Listener, options?: object | boolean) =>
      EventTarget.prototype.addEventListener.call(signal, type, wrapperOf(listener), options);
    signal.removeEventListener = (type: string, listener: Listener, options?: object | boolean) =>
      EventTarget.prototype.removeEventListener.call(signal, type, wrappers.get(listener) ?? listener, options);
    if (process.versions['bun'] !== undefined) routeOnAbort(signal);
  },
};

/** Makes the property `onabort` go through the signal's `addEventListener`, as it does on Node. */
function routeOnAbort(signal: AbortSignal): void {
  let current: AbortSignal['onabort'] = null;
  const callCurrent = (event: Event): unknown => current?.call(signal, event);
  Object.defineProperty(signal, 'onabort', {
    get: () => current,
    set(listener: AbortSignal['onabort']) {
      current = listener;
      signal.addEventListener('abort', callCurrent);
    },
  });
}
