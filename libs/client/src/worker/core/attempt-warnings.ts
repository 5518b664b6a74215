import type { Clock } from '@synod/base';
import type { WireAttemptRef } from '@synod/wire';
import { warnOnce } from '../../warnings.js';
import type { HeldAttempt } from './attempt.js';

/** The shortest block of the event loop that a warning mentions, and how long afterwards it still does. */
const MIN_BLOCK_MS = 1_000;
const BLOCK_REMEMBERED_MS = 5_000;

/** Warns of a worker's lost attempts, and of handlers that don't stop. */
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

  overdue({ jobId, attempt, fencingToken, handlerName, killGraceMs, abortReason }: HeldAttempt): void {
    warnOnce(
      'SYNOD_HANDLER_OVERDUE',
      `${this.workerId} ${fencingToken}`,
      `The handler ${handlerName} is still running attempt ${attempt} of job ${jobId}, ${killGraceMs} ms after its signal aborted (${abortReason?.message ?? ''}). Until it returns, it keeps its slot, and the job doesn't start again on worker ${this.workerId}. Make the handler stop when context.signal aborts.`,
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
