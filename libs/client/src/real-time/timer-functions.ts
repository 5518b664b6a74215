export interface Timer {
  ref(): unknown;
  unref(): unknown;
  hasRef(): boolean;
}

type Start<Handle> = <Args extends unknown[]>(callback: (...args: Args) => void, ...args: Args) => Handle;
type StartAfter = <Args extends unknown[]>(callback: (...args: Args) => void, delayMs?: number, ...args: Args) => Timer;

/** The part of Node's timer functions that the client and the libraries in its package use. */
export interface TimerFunctions {
  readonly setTimeout: StartAfter;
  readonly setInterval: StartAfter;
  readonly clearTimeout: (timer: Timer | undefined) => void;
  readonly setImmediate: Start<unknown>;
  readonly nextTick: Start<void>;
}
