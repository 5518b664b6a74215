import type {
  AttemptEnding,
  AttemptProcess,
  AttemptSnapshot,
  StartOrder,
  StopOrder,
} from '../../shared/protocol/guard-protocol.js';
import type { AttemptDirectory } from '../../shared/storage/data-directory.js';

/** A running command or HTTP request, as seen by the guard (the process that supervises an agent's jobs). */
export interface GuardedWork {
  readonly order: StartOrder;
  readonly files: AttemptDirectory;
  readonly ended: boolean;
  /** How long before the end of its lease the attempt must be killed, if killing it is slow. */
  readonly leaseLeadMs?: number;
  /** Resolves when the attempt has ended. */
  readonly untilEnded: Promise<void>;
  snapshot(): AttemptSnapshot;
  /** Resolves when the attempt has ended; never rejects. */
  run(): Promise<void>;
  /**
   * Stops the attempt. If called again, the first call still decides the reported outcome, such as cancelled or timed
   * out. A later call can only make the attempt stop sooner.
   */
  stop(order: StopOrder): void;
  /** Called when the service manager, such as systemd, is sending `signal` to the agent and all its job processes. */
  unitStops?(signal: NodeJS.Signals): void;
}

export interface AttemptListener {
  started(process: AttemptProcess): void;
  /**
   * Called when the command was killed by SIGKILL, before the attempt's outcome is decided. The listener can still set
   * that outcome by calling `stop` from within this callback.
   */
  killed(): void;
  ended(key: string, ending: AttemptEnding): void;
}
