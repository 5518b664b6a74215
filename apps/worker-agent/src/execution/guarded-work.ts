import type { AttemptEnding, AttemptProcess, AttemptSnapshot, StartOrder, StopOrder } from '../guard/guard-protocol.js';

/** An attempt that the guard runs: either a command or an HTTP request. */
export interface GuardedWork {
  readonly order: StartOrder;
  readonly ended: boolean;
  /** Resolves when the attempt has ended. */
  readonly untilEnded: Promise<void>;
  snapshot(): AttemptSnapshot;
  /** Resolves when the attempt has ended; never rejects. */
  run(): Promise<void>;
  /** Stops the attempt. The first order determines the outcome; a later order can only speed up the stop. */
  stop(order: StopOrder): void;
  /** Called when the service manager is stopping all processes of the service with this signal. */
  unitStops?(signal: NodeJS.Signals): void;
}

export interface AttemptListener {
  started(process: AttemptProcess): void;
  /** Called when the command died of SIGKILL. A stop order given during this call still determines the outcome. */
  killed(): void;
  ended(key: string, ending: AttemptEnding): void;
}
