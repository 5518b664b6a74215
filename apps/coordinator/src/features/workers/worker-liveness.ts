import type { Clock } from '@synod/base';
import { LOST_AFTER_DEFAULT_MS, LOST_AFTER_MIN_MS, type WorkerLoad } from '@synod/contracts';
import type { AttemptRef, JobsView } from '@synod/jobs';

/** A worker that is unheard for so long gets no new work: longer, and it would be given again what it has just lost. */
const INELIGIBLE_AFTER_MS = LOST_AFTER_MIN_MS;

export interface LostFindings {
  readonly attempts: readonly AttemptRef[];
  readonly workers: readonly { readonly workerId: string; readonly incarnation: number }[];
}

interface LivenessRecord {
  load?: WorkerLoad | undefined;
  incarnation: number;
  atMs: number;
  connected: boolean;
}

/** A gap between two looks above which the leader counts itself as having been away. */
const PAUSE_THRESHOLD_MS = 1_000;
/** Remembered workers above which those that the state does not know online are forgotten. */
const MAX_REMEMBERED_BEYOND_ONLINE = 1_000;

/**
 * The leader's memory of when it last heard of each worker. It is not replicated: a new leader counts every worker as heard
 * when its phase 1 completed, and a leader that was itself away (paused) does not blame the workers for it.
 */
export class WorkerLiveness {
  private readonly records = new Map<string, LivenessRecord>();
  private leadingSinceMs: number;
  private lastTickMs: number | undefined;
  private forgetAbove = MAX_REMEMBERED_BEYOND_ONLINE;

  constructor(private readonly clock: Clock) {
    this.leadingSinceMs = clock.monotonicMs();
  }

  /** Workers remembered. */
  get size(): number {
    return this.records.size;
  }

  /** This node began to lead. */
  reset(): void {
    this.records.clear();
    this.leadingSinceMs = this.clock.monotonicMs();
    this.lastTickMs = undefined;
  }

  /** True when it may be given new work only since now. */
  recordHeartbeat(workerId: string, incarnation: number, load?: WorkerLoad): boolean {
    const known = this.records.get(workerId);
    if (known === undefined) {
      this.records.set(workerId, { load, incarnation, atMs: this.clock.monotonicMs(), connected: true });
      return true;
    }
    if (known.incarnation > incarnation) return false;
    const wasEligible = this.isEligible(known);
    known.incarnation = incarnation;
    known.atMs = this.clock.monotonicMs();
    known.connected = true;
    if (load !== undefined) known.load = load;
    return !wasEligible;
  }

  /** What the worker last said of its host. */
  loadOf(workerId: string): WorkerLoad | undefined {
    return this.records.get(workerId)?.load;
  }

  /** Its session ended: it gets no new work until it is heard again, but it is not lost. */
  disconnected(workerId: string, incarnation: number): void {
    const known = this.records.get(workerId);
    if (known !== undefined && known.incarnation === incarnation) known.connected = false;
  }

  /** May be given new work. `incarnation` is that of its last session: a later one opens its own first, and says what it holds. */
  eligible(workerId: string, incarnation: number): boolean {
    const known = this.records.get(workerId);
    return known !== undefined && known.incarnation === incarnation && this.isEligible(known);
  }

  /** Since it was last heard, or since this node leads; in a group that is held, since its start. */
  silentForMs(workerId: string): number {
    return this.clock.monotonicMs() - (this.records.get(workerId)?.atMs ?? this.leadingSinceMs);
  }

  /**
   * To be called at a steady pace while this node leads: a gap means that it did not run, and heartbeats may lie unread, so
   * everyone gets that time back.
   */
  tick(view: JobsView): void {
    const now = this.clock.monotonicMs();
    const gapMs = this.lastTickMs === undefined ? 0 : now - this.lastTickMs;
    this.lastTickMs = now;
    if (gapMs >= PAUSE_THRESHOLD_MS) {
      this.leadingSinceMs = Math.min(now, this.leadingSinceMs + gapMs);
      for (const known of this.records.values()) known.atMs = Math.min(now, known.atMs + gapMs);
    }
    if (this.records.size > this.forgetAbove) this.forgetOffline(view);
  }

  /** Attempts whose worker was unheard for their `lostAfterMs`, and workers to be closed. */
  findLost(view: JobsView): LostFindings {
    const attempts: AttemptRef[] = [];
    const workers: { workerId: string; incarnation: number }[] = [];
    for (const { workerId, incarnation, state, activeAttempts } of view.workers()) {
      if (state !== 'online') continue;
      const silentMs = this.silentForMs(workerId);
      if (silentMs < LOST_AFTER_MIN_MS) continue;
      const active = activeAttempts > 0 ? view.activeAttempts(workerId) : [];
      let lost = 0;
      for (const { jobId, attempt, fencingToken, spec } of active) {
        if (spec.lostAfterMs > silentMs) continue;
        attempts.push({ jobId, attempt, fencingToken });
        lost += 1;
      }
      if (silentMs >= LOST_AFTER_DEFAULT_MS && lost === active.length) workers.push({ workerId, incarnation });
    }
    return { attempts, workers };
  }

  private isEligible({ connected, atMs }: LivenessRecord): boolean {
    return connected && this.clock.monotonicMs() - atMs < INELIGIBLE_AFTER_MS;
  }

  /** Workers that left, and ids that never were one. */
  private forgetOffline(view: JobsView): void {
    const online = new Set(view.workers().flatMap(({ workerId, state }) => (state === 'online' ? [workerId] : [])));
    // Not before there are more again: with thousands online the comparison is no trifle, five times a second.
    this.forgetAbove = online.size + MAX_REMEMBERED_BEYOND_ONLINE;
    if (this.records.size <= this.forgetAbove) return;
    for (const workerId of this.records.keys()) if (!online.has(workerId)) this.records.delete(workerId);
  }
}
