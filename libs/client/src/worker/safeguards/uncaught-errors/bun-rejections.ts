/** Marks the listener, because a process may have several copies of this library. */
const RAISES_REJECTIONS = Symbol.for('synod.raisesRejections');

/**
 * Node raises a rejection that no listener handles as an uncaught error. Bun ends the process instead, without calling
 * the monitors of uncaught errors. This makes Bun behave like Node, unless the program has chosen a mode with a flag.
 */
export function raiseUnhandledRejectionsOnBun(): void {
  if (process.versions['bun'] === undefined) return;
  if (process.execArgv.some((flag) => flag.startsWith('--unhandled-rejections'))) return;
  if (process.listeners('unhandledRejection').some((listener) => RAISES_REJECTIONS in listener)) return;
  process.prependListener('unhandledRejection', Object.assign(raiseUnlessHandled, { [RAISES_REJECTIONS]: true }));
}

function raiseUnlessHandled(reason: unknown): void {
  if (process.listenerCount('unhandledRejection') === 1) throw reason;
}
