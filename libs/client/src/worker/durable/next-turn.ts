import timers from 'node:timers';

/** Node's own function, which stays the same when a user's test installs fake timers. */
const { setImmediate: setRealImmediate } = timers;

/** Resolves in the next turn of the event loop. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setRealImmediate(resolve));
}
