import type { ChildProcess } from 'node:child_process';
import type { Clock, Timers } from '@synod/base';
import { MESSAGE_MAX_CHARACTERS, type WireAttemptEndInput } from '@synod/wire';
import type { AttemptStart } from '../../core/attempt-state.js';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import { isSnooze } from '../../handlers/snooze.js';
import { addSubprocessListener, removeSubprocessListener, type SubprocessListener } from '../subprocesses.js';

/** The signals with which a service manager or a terminal stops all processes of a worker. */
const STOP_SIGNALS: readonly unknown[] = ['SIGTERM', 'SIGINT', 'SIGHUP'];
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
 * An attempt that fails is lost instead, and runs again, if a subprocess has died of a stop signal during the worker's
 * stop, or has failed within 2 s of the call of `stop`. systemd and Ctrl-C signal all of a worker's processes, so a
 * handler's subprocess dies, and the handler throws, possibly before the program has called `stop`.
 *
 * Every subprocess that ended while the handler ran counts, because jobs may share one. Node doesn't announce those of
 * `execFileSync` and its relatives, so the documented fields of their errors count too.
 */
export class Interruptions implements Safeguard, SubprocessListener {
  private stoppingSinceMs: number | undefined;
  /** When a subprocess last ended in each way. */
  private readonly endedAtMs: Record<Ending, number> = { killed: -Infinity, failed: -Infinity };

  constructor(private readonly time: Clock & Timers) {}

  workerStarted(): void {
    addSubprocessListener(this);
  }

  workerStopped(): void {
    removeSubprocessListener(this);
  }

  workerStopping(): void {
    this.stoppingSinceMs ??= this.time.monotonicMs();
  }

  subprocessEnded({ pid, exitCode, signalCode, killed }: ChildProcess): void {
    // `killed` means that this process sent the signal.
    if (pid === undefined || exitCode === 0 || killed) return;
    this.endedAtMs[isStop(signalCode, exitCode) ? 'killed' : 'failed'] = this.time.monotonicMs();
  }

  /** If a subprocess has just ended badly, the decision waits a moment, because the call of `stop` may still come. */
  attemptEnded(
    attempt: GuardedAttempt,
    end: WireAttemptEndInput,
    start: AttemptStart,
  ): Promise<WireAttemptEndInput> | undefined {
    // An at-most-once job can't run again, so it keeps its error.
    if (end.outcome !== 'ATTEMPT_STATE_FAILED' || isSnooze(end) || attempt.isAtMostOnce) return undefined;
    const nowMs = this.time.monotonicMs();
    const ending = endingIn(attempt.error, MAX_CAUSES);
    const latestMs = (wanted: Ending): number => {
      if (ending === wanted) return nowMs;
      return this.endedAtMs[wanted] >= start.monotonicMs ? this.endedAtMs[wanted] : -Infinity;
    };
    const killedAtMs = latestMs('killed');
    const failedAtMs = latestMs('failed');
    if (Math.max(killedAtMs, failedAtMs) === -Infinity) return undefined;
    const decide = (): WireAttemptEndInput => {
      const stopMs = this.stoppingSinceMs ?? Infinity;
      const isInterrupted = killedAtMs >= stopMs - SAME_SIGNAL_MS || Math.abs(failedAtMs - stopMs) <= SAME_SIGNAL_MS;
      return isInterrupted ? endOfInterruption(end) : end;
    };
    const waitMs = Math.max(killedAtMs + WAIT_AFTER_KILL_MS, failedAtMs + WAIT_AFTER_FAILURE_MS) - nowMs;
    if (this.stoppingSinceMs !== undefined || waitMs <= 0) return Promise.resolve(decide());
    return new Promise((resolve) => this.time.after(waitMs, () => resolve(decide())));
  }
}

/** Turns the failure of an interrupted attempt into a loss, after which the job runs again. */
function endOfInterruption({ message = '', stderrTail }: WireAttemptEndInput): WireAttemptEndInput {
  const explained = `a subprocess was stopped together with the worker: ${message}`;
  return { outcome: 'ATTEMPT_STATE_LOST', message: explained.slice(0, MESSAGE_MAX_CHARACTERS), stderrTail };
}

function isStop(signal: unknown, ...exitCodes: unknown[]): boolean {
  return STOP_SIGNALS.includes(signal) || exitCodes.some((code) => STOP_EXIT_CODES.includes(code));
}

/** Reads how a subprocess ended from an error of `node:child_process` or a similar library, or from its causes. */
function endingIn(error: unknown, causes: number): Ending | undefined {
  if (typeof error !== 'object' || error === null) return undefined;
  try {
    const { signal, code, status, exitCode, killed, cause } = error as Record<string, unknown>;
    if (killed === true || code === 'ETIMEDOUT') return undefined;
    if (isStop(signal, code, status, exitCode)) return 'killed';
    const isOfSubprocess = signal === null || typeof signal === 'string' || typeof exitCode === 'number';
    return (causes > 0 ? endingIn(cause, causes - 1) : undefined) ?? (isOfSubprocess ? 'failed' : undefined);
  } catch {
    // A getter or a proxy has thrown.
    return undefined;
  }
}
