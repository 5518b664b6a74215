import { STOPPED_HANDLERS_MAX, STOPPED_STEPS_MAX } from '@synod/wire';
import type { WireStoppedHandler } from '@synod/wire';
import { warnOnce } from '../../warnings.js';
import type { HeldAttempt } from './attempt.js';
import { occupiesSlot } from './attempt-state.js';

/** How long a handler keeps its place in a full list. This is a minute longer than the cluster waits for a handler. */
const KEEP_LISTED_MS = 6 * 60_000;

/** The handlers that are still running after they were told to stop. Their successors wait for them (ADR 0097). */
export class StoppedHandlers {
  /** When each attempt was listed, on the monotonic clock, oldest first. */
  private readonly attempts = new Map<HeldAttempt, number>();

  constructor(private readonly onAdded?: () => void) {}

  /** Whether the attempt can be listed without dropping a handler for which the cluster may still wait. */
  hasRoomFor(attempt: HeldAttempt, nowMs: number): boolean {
    if (this.attempts.size < STOPPED_HANDLERS_MAX || this.attempts.has(attempt)) return true;
    const [oldestListedAtMs = nowMs] = this.attempts.values();
    return nowMs - oldestListedAtMs >= KEEP_LISTED_MS;
  }

  /** Lists the attempt until its handler and the functions of its steps have ended. Call this before its report. */
  add(attempt: HeldAttempt, nowMs: number): void {
    if (this.attempts.has(attempt) || !isRunning(attempt)) return;
    const hasRoom = this.hasRoomFor(attempt, nowMs);
    this.attempts.set(attempt, nowMs);
    // Steps that were abandoned take no slots, so the worker's capacity doesn't bound their number.
    const [oldest = attempt] = this.attempts.keys();
    if (this.attempts.size > STOPPED_HANDLERS_MAX) this.attempts.delete(oldest);
    if (!hasRoom) warnOfUnlisted(oldest);
    this.onAdded?.();
  }

  /** Returns the handlers that are running now, and forgets the others. */
  current(): WireStoppedHandler[] {
    for (const attempt of this.attempts.keys()) if (!isRunning(attempt)) this.attempts.delete(attempt);
    return Array.from(this.attempts.keys(), (it) => ({
      jobId: it.jobId,
      attempt: it.attempt,
      steps: workingSteps(it).slice(0, STOPPED_STEPS_MAX),
    }));
  }
}

function warnOfUnlisted({ jobId, attempt, fencingToken }: HeldAttempt): void {
  warnOnce(
    'SYNOD_HANDLER_OVERDUE',
    `unlisted ${jobId} ${fencingToken}`,
    `More than ${STOPPED_HANDLERS_MAX} stopped handlers or their steps are still running on this worker, so the jobs that follow job ${jobId} no longer wait for its attempt ${attempt}. Make handlers and steps stop when their signal aborts.`,
  );
}

function isRunning(attempt: HeldAttempt): boolean {
  return occupiesSlot(attempt.state) || workingSteps(attempt).length > 0;
}

/** A step whose callback has thrown an uncaught error has crashed, although its promise may never settle. */
function workingSteps({ durableRun }: HeldAttempt): string[] {
  const steps = [...(durableRun?.state.stepsInFunction ?? [])];
  return steps.filter(({ hasUncaughtError }) => !hasUncaughtError).map(({ name }) => name);
}
