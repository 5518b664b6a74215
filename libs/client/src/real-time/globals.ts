// In the npm package, these exports take the place of the globals with the same names, in the client's own code and in
// the libraries that are bundled with it, such as grpc-js. So a user's fake timers can't stall a call. The user's own
// globals are not changed. Code that should follow a test's clock reads `globalThis`, as `testing/test-time.ts` does.
import { types } from 'node:util';
import { runInNewContext } from 'node:vm';
import { realTimers } from './timers.js';

const { setTimeout, setInterval, clearTimeout, setImmediate, nextTick } = realTimers;

/** A new context has a `Date` that nobody has replaced. `instanceof` must still recognize the program's dates. */
const Date: unknown = Object.defineProperty(runInNewContext('Date'), Symbol.hasInstance, { value: types.isDate });

/** `process.uptime` is the one monotonic clock that fake timers leave alone. */
const uptime = process.uptime.bind(process);
const performance = { now: () => uptime() * 1_000 };

function queueMicrotask(callback: () => void): void {
  void Promise.resolve().then(callback);
}

export {
  clearTimeout as clearInterval,
  clearTimeout,
  Date,
  nextTick as 'process.nextTick',
  performance,
  queueMicrotask,
  setImmediate,
  setInterval,
  setTimeout,
};
