import { textOf } from './values/text-of.js';
import { warnOnce } from './warnings.js';
import { isPromiseLike } from './promises.js';

/**
 * Calls a function of the user from one of the library's events, where nobody could catch its error. If the function
 * throws or rejects, a warning reports that, and the process goes on. `name` says which function it is.
 */
export function callGuarded(name: string, call: () => unknown): void {
  try {
    warnIfRejected(name, call());
  } catch (error) {
    warnOfFailure(name, error);
  }
}

/** Keeps the rejection of an `async` callback, which nobody awaits, from ending the process. */
export function warnIfRejected(name: string, result: unknown): void {
  if (isPromiseLike(result)) Promise.resolve(result).catch((error: unknown) => warnOfFailure(name, error));
}

function warnOfFailure(name: string, error: unknown): void {
  warnOnce('SYNOD_CALLBACK_FAILED', name, `${name} threw, and should catch its own errors: ${textOf(error)}`);
}
