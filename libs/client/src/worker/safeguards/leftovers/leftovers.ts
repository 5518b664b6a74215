import type { ChildProcess } from 'node:child_process';
import { sleep } from '@synod/base';
import type { Clock, Timers } from '@synod/base';
import type { WireAttemptEndInput } from '@synod/wire';
import { currentAttempt } from '../../core/attempt-scope.js';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import { isSnooze } from '../../handlers/snooze.js';
import { addSubprocessListener, removeSubprocessListener, type SubprocessListener } from '../subprocesses.js';
import { warnAs } from '../warning.js';

const CHECK_INTERVAL_MS = 50;

/**
 * An attempt that has neither succeeded nor snoozed is reported when its subprocesses have exited, so that they don't
 * run beside its retry, or else after the grace period, with a warning. A subprocess on which `unref` was called doesn't
 * count. No subprocess is killed, because other jobs may share it.
 */
export class Leftovers implements Safeguard, SubprocessListener {
  /** The attempt that started each running subprocess. */
  private readonly owners = new Map<ChildProcess, GuardedAttempt>();

  constructor(
    private readonly time: Clock & Timers,
    /** Whether the worker is about to disconnect, so that no report may wait any longer. */
    private readonly isWorkerGivingUp: () => boolean,
  ) {}

  workerStarted(): void {
    addSubprocessListener(this);
  }

  workerStopped(): void {
    removeSubprocessListener(this);
    this.owners.clear();
  }

  subprocessCreated(child: ChildProcess): void {
    const attempt = currentAttempt();
    if (attempt?.safeguards.includes(this) !== true) return;
    this.owners.set(child, attempt);
    // Node has no public way to ask whether `unref` was called.
    const unref = child.unref.bind(child);
    child.unref = () => {
      this.owners.delete(child);
      unref();
    };
  }

  subprocessEnded(child: ChildProcess): void {
    this.owners.delete(child);
  }

  attemptEnded(attempt: GuardedAttempt, end: WireAttemptEndInput): Promise<WireAttemptEndInput> | undefined {
    if (end.outcome === 'ATTEMPT_STATE_SUCCEEDED' || isSnooze(end) || attempt.state.kind === 'ended') return undefined;
    return this.leftoverOf(attempt) && this.waitForLeftovers(attempt).then(() => end);
  }

  private async waitForLeftovers(attempt: GuardedAttempt): Promise<void> {
    const untilMs = (attempt.state.stop?.askedAtMs ?? this.time.monotonicMs()) + attempt.killGraceMs;
    while (!this.isWorkerGivingUp()) {
      // The last check follows a further wait, in which Node learns of exits that a blocked event loop has missed.
      const isLastCheck = this.time.monotonicMs() >= untilMs;
      await sleep(this.time, CHECK_INTERVAL_MS);
      const child = this.leftoverOf(attempt);
      if (child === undefined) return;
      if (isLastCheck) return warnOfLeftover(attempt, child.spawnfile);
    }
  }

  private leftoverOf(attempt: GuardedAttempt): ChildProcess | undefined {
    for (const [child, owner] of this.owners) if (owner === attempt && child.pid !== undefined) return child;
    return undefined;
  }
}

function warnOfLeftover({ jobId, attempt, handlerName, killGraceMs }: GuardedAttempt, program: string): void {
  warnAs(
    'leftovers',
    'SYNOD_SUBPROCESS_LEFT',
    `${handlerName} ${program}`,
    `The program ${program}, which the handler ${handlerName} started, is still running ${killGraceMs} ms after attempt ${attempt} of job ${jobId} ended without success, and may run beside the job's retry. Start it with the option { signal: context.signal }. If jobs share it, start it outside the handler, or call its unref().`,
  );
}
