import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Clock, Timers } from '@synod/base';
import { MESSAGE_MAX_CHARACTERS, type WireAttemptEndInput } from '@synod/wire';
import { onExit } from '../subprocesses.js';

/** Matches the signals with which a service manager or a terminal stops all processes of a worker. */
const STOP_SIGNAL = /\bSIG(?:TERM|INT|HUP)\b/;
/** The exit codes with which shells and many programs report those signals. */
const STOP_EXIT_CODES: readonly unknown[] = [143, 130, 129];

/** How long a failure waits for the worker to be stopped, after a subprocess was killed or has merely failed. */
const WAIT_AFTER_KILL_MS = 1_000;
const WAIT_AFTER_FAILURE_MS = 100;
/** A subprocess that ends within this time of the request to stop is assumed to have received the same signal. */
const SAME_SIGNAL_MS = 2_000;
const MAX_CAUSES = 4;

type Ending = 'killed' | 'failed';

/**
 * Recognizes failures that were caused by stopping the worker. systemd and Ctrl-C signal all of a worker's processes,
 * so a handler's subprocess dies, and the handler throws, possibly before the program has called `stop`.
 *
 * An error need not say how the subprocess ended, so this class also observes all subprocesses of the process. Any of them
 * may have served the handler. In doubt, a job that has really failed runs once more, which is better than losing a job.
 */
export class Interruptions {
  private stoppingSinceMs: number | undefined;
  /** When a subprocess last ended in each way. */
  private readonly endedAtMs: Record<Ending, number> = { killed: -Infinity, failed: -Infinity };

  constructor(private readonly time: Clock & Timers) {}

  startObserving(): void {
    subscribe('child_process', this.observe);
  }

  stopObserving(): void {
    unsubscribe('child_process', this.observe);
  }

  workerStopping(): void {
    this.stoppingSinceMs ??= this.time.monotonicMs();
  }

  /**
   * Decides whether the stop caused the error of a handler that started at `startedAtMs`, on the monotonic clock.
   * `decided` is called at once, unless a subprocess has just ended badly and the request to stop may still come.
   */
  review(error: unknown, startedAtMs: number, decided: (isInterrupted: boolean) => void): void {
    const nowMs = this.time.monotonicMs();
    const ending = endingIn(error, MAX_CAUSES);
    const latestMs = (wanted: Ending): number => {
      if (ending === wanted) return nowMs;
      return this.endedAtMs[wanted] >= startedAtMs ? this.endedAtMs[wanted] : -Infinity;
    };
    const killedAtMs = latestMs('killed');
    const failedAtMs = latestMs('failed');
    const decide = (): void => {
      const stopMs = this.stoppingSinceMs ?? Infinity;
      decided(killedAtMs >= stopMs - SAME_SIGNAL_MS || Math.abs(failedAtMs - stopMs) <= SAME_SIGNAL_MS);
    };
    const waitMs = Math.max(killedAtMs + WAIT_AFTER_KILL_MS, failedAtMs + WAIT_AFTER_FAILURE_MS) - nowMs;
    if (this.stoppingSinceMs === undefined && waitMs > 0) this.time.after(waitMs, decide);
    else decide();
  }

  private readonly observe = (message: unknown): void => {
    const child = (message as { process: ChildProcess }).process;
    onExit(child, (code, signal) => {
      // `killed` means that this process sent the signal.
      if (code === 0 || child.killed) return;
      this.endedAtMs[isStop(signal, code) ? 'killed' : 'failed'] = this.time.monotonicMs();
    });
  };
}

/** Turns the failure of an interrupted attempt into a loss, after which the job runs again. */
export function endOfInterruption({ message = '', stderrTail }: WireAttemptEndInput): WireAttemptEndInput {
  const explained = `a subprocess was stopped together with the worker: ${message}`;
  return { outcome: 'ATTEMPT_STATE_LOST', message: explained.slice(0, MESSAGE_MAX_CHARACTERS), stderrTail };
}

function isStop(text: unknown, ...exitCodes: unknown[]): boolean {
  return (typeof text === 'string' && STOP_SIGNAL.test(text)) || exitCodes.some((it) => STOP_EXIT_CODES.includes(it));
}

/** Reads how a subprocess ended from an error of `node:child_process` or a similar library, or from its causes. */
function endingIn(error: unknown, causes: number): Ending | undefined {
  if (typeof error !== 'object' || error === null) return undefined;
  try {
    const { signal, message, code, status, exitCode, killed, cause } = error as Record<string, unknown>;
    if (killed === true || code === 'ETIMEDOUT') return undefined;
    if (isStop(signal) || isStop(message, code, status, exitCode)) return 'killed';
    return (causes > 0 ? endingIn(cause, causes - 1) : undefined) ?? ('signal' in error ? 'failed' : undefined);
  } catch {
    // A getter or a proxy has thrown.
    return undefined;
  }
}
