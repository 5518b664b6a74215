import { MAX_PREFETCHED } from '@synod/jobs';

/** An attempt that takes longer than this is not short, because its worker would soon give the next one back. */
export const SHORT_ATTEMPT_MS = 400;
/** The same limit for a worker that answers no recalls, where a prefetched job delays more urgent ones. */
export const SHORT_WITHOUT_RECALLS_MS = 50;
/** How many attempts of one kind in a row must be short on a worker before the worker prefetches that kind. */
const MIN_STREAK = 16;
/**
 * A worker may prefetch as many attempts as it has finished within this time. A prefetched attempt therefore waits
 * about this long at most, even if long jobs take up part of the worker's capacity.
 */
const WINDOW_MS = 100;
/** The most kinds of job that are tracked. The kind that was added first is forgotten first. */
const MAX_KINDS = 1_024;

/** A worker's latest run of short attempts for one kind of job. */
interface Streak {
  length: number;
  /** When its last `MAX_PREFETCHED` attempts since the worker's latest recall have ended, oldest first. */
  readonly endsMs: number[];
}

/**
 * Tracks which workers are working through short jobs of which kind, and so how many jobs each should prefetch. The
 * measurements are local to the leader and are not replicated. All times must come from one monotonic clock.
 */
export class ShortJobs {
  private readonly streaksByKind = new Map<string, Map<string, Streak>>();
  /** Like `Streak.endsMs` for each worker, but with the attempts of all kinds whose queues take turns. */
  private readonly endsInTurn = new Map<string, number[]>();

  get isEmpty(): boolean {
    return this.streaksByKind.size === 0;
  }

  /**
   * Records the end of an attempt. `durationMs` is undefined if the attempt didn't succeed. `isInTurn` says that its
   * worker takes this kind in turn with the jobs of other queues.
   */
  observe(
    kind: string,
    workerId: string,
    durationMs: number | undefined,
    nowMs: number,
    { shortMs = SHORT_WITHOUT_RECALLS_MS, isInTurn = false } = {},
  ): void {
    if (durationMs === undefined || durationMs > shortMs) return this.endStreak(kind, workerId);
    const streaks = this.streaksOf(kind);
    const streak = streaks.get(workerId) ?? { length: 0, endsMs: [] };
    streaks.set(workerId, streak);
    streak.length += 1;
    addEnd(streak.endsMs, nowMs);
    if (!isInTurn) return;
    const endsMs = this.endsInTurn.get(workerId) ?? [];
    this.endsInTurn.set(workerId, endsMs);
    addEnd(endsMs, nowMs);
  }

  /**
   * Makes a worker earn its depth again, by one attempt for each that it finishes. However often a worker is recalled, it
   * then gives back no more attempts than it runs.
   */
  recalled(workerId: string): void {
    for (const streaks of this.streaksByKind.values()) streaks.get(workerId)?.endsMs.splice(0);
    this.endsInTurn.delete(workerId);
  }

  /** Returns, for each worker that should prefetch jobs of this kind, how many attempts it may have waiting. */
  depths(kind: string, nowMs: number): ReadonlyMap<string, number> {
    const depths = new Map<string, number>();
    for (const [workerId, { length, endsMs }] of this.streaksByKind.get(kind) ?? []) {
      if (length < MIN_STREAK) continue;
      // A kind that alternates with others has only a part of the worker's ends, but waits behind jobs of all kinds.
      const isCurrent = nowMs - (endsMs.at(-1) ?? -Infinity) <= SHORT_ATTEMPT_MS;
      const counted = (isCurrent ? this.endsInTurn.get(workerId) : undefined) ?? endsMs;
      const firstRecent = counted.findIndex((endedAtMs) => nowMs - endedAtMs <= WINDOW_MS);
      if (firstRecent >= 0) depths.set(workerId, counted.length - firstRecent);
    }
    return depths;
  }

  /** Discards a worker's measurements. */
  forget(workerId: string): void {
    for (const kind of this.streaksByKind.keys()) this.endStreak(kind, workerId);
    this.endsInTurn.delete(workerId);
  }

  clear(): void {
    this.streaksByKind.clear();
    this.endsInTurn.clear();
  }

  private endStreak(kind: string, workerId: string): void {
    const streaks = this.streaksByKind.get(kind);
    streaks?.delete(workerId);
    if (streaks?.size === 0) this.streaksByKind.delete(kind);
  }

  private streaksOf(kind: string): Map<string, Streak> {
    let streaks = this.streaksByKind.get(kind);
    if (streaks === undefined) {
      const [oldest] = this.streaksByKind.keys();
      if (oldest !== undefined && this.streaksByKind.size >= MAX_KINDS) this.streaksByKind.delete(oldest);
      streaks = new Map();
      this.streaksByKind.set(kind, streaks);
    }
    return streaks;
  }
}

function addEnd(endsMs: number[], nowMs: number): void {
  endsMs.push(nowMs);
  if (endsMs.length > MAX_PREFETCHED) endsMs.shift();
}
