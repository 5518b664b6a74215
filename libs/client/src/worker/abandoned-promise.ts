import { types } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { unlessThrown } from '../values/text-of.js';

/** The time until the first check of a promise. It doubles with each check, up to the maximum. */
const FIRST_CHECK_MS = 250;
const MAX_CHECK_MS = 600_000;
/** The share of the process's time that forced garbage collections may take. */
const MAX_COLLECTING_SHARE = 0.05;
/** The description of the symbol under which Node lets an error refer to its event emitter. */
const EMITTER_REFERENCE = 'kEnhanceStackBeforeInspector';

let collector: (() => unknown) | undefined;
let nextCollectionAtMs = 0;

/**
 * Calls `onAbandoned` when it is certain that the promise will never settle, as when a callback has thrown before it
 * called `resolve`. That is certain once the promise is garbage: code that could still settle it would refer to it.
 * The caller must keep no reference to the promise.
 */
export function whenAbandoned(promise: Promise<unknown>, onAbandoned: () => void): void {
  const reference = new WeakRef(promise);
  let isSettled = false;
  const markSettled = (): void => {
    isSettled = true;
  };
  promise.then(markSettled, markSettled);

  function check(waitedMs: number): void {
    if (isSettled) return;
    collectGarbage();
    if (reference.deref() === undefined) onAbandoned();
    else checkAfter(Math.min(2 * waitedMs, MAX_CHECK_MS));
  }

  function checkAfter(delayMs: number): void {
    setTimeout(check, delayMs, delayMs).unref();
  }

  checkAfter(FIRST_CHECK_MS);
}

/**
 * Node gives the error of an unhandled `error` event a hidden reference to its emitter, only to print it if the process
 * crashes. Through the emitter's listeners, keeping such an error would keep the handler's promise from becoming garbage.
 */
export function detachFromEmitter(error: unknown): void {
  if (!types.isNativeError(error)) return;
  const key = Object.getOwnPropertySymbols(error).find(({ description }) => description === EMITTER_REFERENCE);
  if (key !== undefined) Reflect.deleteProperty(error, key);
}

/** Forces a collection, unless the last one was too recent. An idle process may not collect by itself for hours. */
function collectGarbage(): void {
  const startMs = performance.now();
  if (startMs < nextCollectionAtMs) return;
  collector ??= globalThis.gc ?? unlessThrown(exposeCollector);
  collector?.();
  nextCollectionAtMs = startMs + (performance.now() - startMs) / MAX_COLLECTING_SHARE;
}

/** V8 offers its `gc` function only to the contexts that are created while this flag is set. */
function exposeCollector(): () => void {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  setFlagsFromString('--no-expose-gc');
  return collect;
}
