import { callGuarded } from '../../../callbacks.js';
import { isObject } from '../../../values/plain.js';

type Listener = Parameters<AbortSignal['addEventListener']>[1];

/**
 * Creates the controller of a handler's signal. Node turns the error of an event listener into an uncaught exception,
 * which would end the worker with all of its jobs. So the signal wraps each listener, and reports errors as warnings.
 */
export function guardedController(handlerName: string): AbortController {
  const controller = new AbortController();
  const { signal } = controller;
  const wrappers = new WeakMap<Listener, Listener>();

  function wrapperOf(listener: Listener): Listener {
    if (typeof listener !== 'function' && !isObject(listener)) return listener;
    const wrapper =
      wrappers.get(listener) ??
      ((event: Event) =>
        callGuarded(`an abort listener of the handler ${handlerName}`, () =>
          typeof listener === 'function' ? listener.call(signal, event) : listener.handleEvent(event),
        ));
    wrappers.set(listener, wrapper);
    return wrapper;
  }

  signal.addEventListener = (type: string, listener: Listener, options?: object | boolean) =>
    EventTarget.prototype.addEventListener.call(signal, type, wrapperOf(listener), options);
  signal.removeEventListener = (type: string, listener: Listener, options?: object | boolean) =>
    EventTarget.prototype.removeEventListener.call(signal, type, wrappers.get(listener) ?? listener, options);
  return controller;
}
