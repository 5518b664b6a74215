import type { AttemptEnding, AttemptProcess, AttemptSnapshot, StartOrder, StopOrder } from '../guard/guard-protocol.js';

/** An attempt under the guard, whatever it does: a process or a request. */
export interface GuardedWork {
  readonly order: StartOrder;
  readonly ended: boolean;
  /** Resolves when the attempt has ended. */
  readonly untilEnded: Promise<void>;
  snapshot(): AttemptSnapshot;
  /** Resolves when the attempt has ended; never rejects. */
  run(): Promise<void>;
  /** Ends the attempt. The first order says how it ended; a later one can only make it faster. */
  stop(order: StopOrder): void;
  /** The service manager ends all processes of this service by this signal. */
  unitStops?(signal: NodeJS.Signals): void;
}

export interface AttemptListener {
  started(process: AttemptProcess): void;
  /** Its command was killed, by whomever. An order to stop that is given now still says how it ended. */
  killed(): void;
  ended(key: string, ending: AttemptEnding): void;
}
