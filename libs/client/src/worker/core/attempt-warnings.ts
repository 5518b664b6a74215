import type { Clock } from '@synod/base';
import type { WireAttemptRef } from '@synod/wire';
import { warnOnce } from '../../warnings.js';
import { workingDirectory, type HeldAttempt } from './attempt.js';
import { describeThrown } from '../handlers/thrown.js';

/** The shortest block of the event loop that a warning mentions, and how long afterwards it still does. */
const MIN_BLOCK_MS = 1_000;
const BLOCK_REMEMBERED_MS = 5_000;

/** Warns of an uncaught error that came too late to fail its attempt, once for each attempt. */
export function warnOfLateError({ jobId, attempt, fencingToken, handlerName }: HeldAttempt, error: unknown): void {
  const { message, stack = message } = describeThrown(error);
  warnOnce(
    'SYNOD_UNCAUGHT_ERROR',
    `${jobId} ${fencingToken}`,
    `Work that the handler ${handlerName} started in attempt ${attempt} of job ${jobId} has thrown after the attempt's outcome was decided. Await that work, or catch its errors: ${stack}`,
  );
}

/** Warns of a worker's lost attempts, of handlers that don't stop, and of what handlers leave behind. */
export class AttemptWarnings {
  private sweptAtMs: number | undefined;
  private lastBlock = { durationMs: 0, endedAtMs: -Infinity };

  constructor(
    private readonly workerId: string,
    private readonly clock: Clock,
  ) {}

  /** Call this at short intervals. A long gap between two calls shows that the event loop was blocked. */
  sweep(): void {
    const nowMs = this.clock.monotonicMs();
    const durationMs = nowMs - (this.sweptAtMs ?? nowMs);
    if (durationMs >= MIN_BLOCK_MS) this.lastBlock = { durationMs, endedAtMs: nowMs };
    this.sweptAtMs = nowMs;
  }

  lost(ref: WireAttemptRef, cause: string): void {
    this.warnOfLoss(ref, `was lost: ${cause}`);
  }

  /** For an attempt that went on after a gap in the heartbeats. The cluster doesn't say whether it accepts the report. */
  probablyLost(ref: WireAttemptRef): void {
    this.warnOfLoss(ref, 'was probably lost: no heartbeat was acknowledged within its lease');
  }

  overdue({ jobId, attempt, fencingToken, handlerName, killGraceMs, abortReason = '' }: HeldAttempt): void {
    warnOnce(
      'SYNOD_HANDLER_OVERDUE',
      `${this.workerId} ${fencingToken}`,
      `The handler ${handlerName} is still running attempt ${attempt} of job ${jobId}, ${killGraceMs} ms after its signal aborted (${abortReason}). Until it returns, it keeps its slot, and the job doesn't start again on worker ${this.workerId}. Make the handler stop when context.signal aborts.`,
    );
  }

  subprocessLeft({ jobId, attempt, handlerName, killGraceMs }: HeldAttempt, program: string): void {
    warnOnce(
      'SYNOD_SUBPROCESS_LEFT',
      `${handlerName} ${program}`,
      `The program ${program}, which the handler ${handlerName} started, is still running ${killGraceMs} ms after attempt ${attempt} of job ${jobId} ended without success, and may run beside the job's retry. Start it with the option { signal: context.signal }, or outside the handler if jobs share it.`,
    );
  }

  /** Call this when a handler has returned. */
  checkWorkingDirectory(attempt: HeldAttempt): void {
    if (workingDirectory() === attempt.workingDirectory) return;
    warnOnce(
      'SYNOD_DIRECTORY_CHANGED',
      attempt.handlerName,
      `The working directory changed while the handler ${attempt.handlerName} ran, which affects all jobs of this process. Instead of process.chdir, use absolute paths, or the option cwd of a subprocess.`,
    );
  }

  private warnOfLoss({ jobId, attempt, fencingToken }: WireAttemptRef, what: string): void {
    this.sweep();
    const { durationMs, endedAtMs } = this.lastBlock;
    const wasBlocked = this.clock.monotonicMs() - endedAtMs < BLOCK_REMEMBERED_MS;
    const block = wasBlocked ? ` The event loop had been blocked for ${(durationMs / 1_000).toFixed(1)} s.` : '';
    const message = `Attempt ${attempt} of job ${jobId} on worker ${this.workerId} ${what}.${block}`;
    warnOnce('SYNOD_ATTEMPT_LOST', `${this.workerId} ${fencingToken}`, message);
  }
}
