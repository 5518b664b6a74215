import type { Clock } from '@synod/base';
import { LOST_AFTER_DEFAULT_MS, LOST_AFTER_MIN_MS, type WorkerLoad } from '@synod/contracts';
import type { AttemptRef, JobsView, WorkerRecord } from '@synod/jobs';

/**
 * A worker gets no new jobs after this long without a heartbeat. The value is the smallest allowed `lostAfterMs`, the
 * time without heartbeats after which a job is taken from its worker. With a larger value, such a job could be assigned
 * to the same silent worker again.
 */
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

/**
 * The leader calls `tick` at short intervals. A gap of at least this length between two calls means that the leader's
 * own process was paused.
 */
const PAUSE_THRESHOLD_MS = 1_000;
/**
 * How many heartbeat records may exist in excess of the number of online workers. Above this limit, the records of
 * workers that aren't online are deleted.
 */
const MAX_REMEMBERED_BEYOND_ONLINE = 1_000;

/**
 * Tracks when the leader last received a heartbeat from each worker. These times are not replicated, so a new leader
 * counts every worker as last heard at the moment of its election. Time during which the leader's own process was
 * paused isn't held against the workers.
 */
export class WorkerLiveness {
  private readonly records = new Map<string, LivenessRecord>();
  private leadingSinceMs: number;
  private lastTickMs: number | undefined;
  private forgetAbove = MAX_REMEMBERED_BEYOND_ONLINE;

  constructor(private readonly clock: Clock) {
    this.leadingSinceMs = clock.monotonicMs();
  }

  /** The number of workers whose heartbeats are being tracked. */
  get size(): number {
    return this.records.size;
  }

  /** Forgets all recorded heartbeats. Call this when this node becomes the leader. */
  reset(): void {
    this.records.clear();
    this.leadingSinceMs = this.clock.monotonicMs();
    this.lastTickMs = undefined;
  }

  /** Records a heartbeat. Returns true if the worker has just become eligible for new work. */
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

  /** Returns the host load that the worker last reported. */
  loadOf(workerId: string): WorkerLoad | undefined {
    return this.records.get(workerId)?.load;
  }

  /**
   * Records that the worker's session ended. The worker gets no new work until its next heartbeat, but is not
   * considered lost.
   */
  disconnected(workerId: string, incarnation: number): void {
    const known = this.records.get(workerId);
    if (known !== undefined && known.incarnation === incarnation) known.connected = false;
  }

  /**
   * True if the worker may be assigned new work. `incarnation` identifies the worker process that last opened a
   * session. A worker that has restarted since then gets no work until it opens a new session.
   */
  eligible(workerId: string, incarnation: number): boolean {
    const known = this.records.get(workerId);
    return known !== undefined && known.incarnation === incarnation && this.isEligible(known);
  }

  /** True if this node has led so briefly that the worker's first heartbeat is not overdue yet. */
  awaitsFirstHeartbeat(workerId: string): boolean {
    return !this.records.has(workerId) && this.silentForMs(workerId) < INELIGIBLE_AFTER_MS;
  }

  /**
   * Returns the time since the worker's last heartbeat. If no heartbeat has arrived, the time is counted from when this
   * node became leader. In a cluster that is paused after a restore from backup, it is counted from this node's start.
   */
  silentForMs(workerId: string): number {
    return this.clock.monotonicMs() - (this.records.get(workerId)?.atMs ?? this.leadingSinceMs);
  }

  /**
   * Call this at regular intervals on the leader. It detects pauses of this process, which show as a long gap between
   * two calls. Heartbeats couldn't be received during such a pause, so its length is subtracted from each worker's time
   * without a heartbeat.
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

  /**
   * Returns the attempts and workers to declare lost. An attempt is lost when its worker has sent no heartbeat for the
   * job's `lostAfterMs`. A worker is lost when all its attempts are lost and it has been silent for at least
   * `LOST_AFTER_DEFAULT_MS`.
   */
  findLost(view: JobsView): LostFindings {
    const attempts: AttemptRef[] = [];
    const workers: { workerId: string; incarnation: number }[] = [];
    for (const { workerId, incarnation, state, activeAttempts } of watchedWorkers(view)) {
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

  /** Drops the records of workers that are no longer online, and of ids that never registered. */
  private forgetOffline(view: JobsView): void {
    const online = new Set(
      watchedWorkers(view).flatMap(({ workerId, state }) => (state === 'online' ? [workerId] : [])),
    );
    // Run this cleanup again only when the number of records exceeds `forgetAbove`. That limit is well above the number
    // of online workers, because cleaning up on every tick would be expensive with thousands of workers.
    this.forgetAbove = online.size + MAX_REMEMBERED_BEYOND_ONLINE;
    if (this.records.size <= this.forgetAbove) return;
    for (const workerId of this.records.keys()) if (!online.has(workerId)) this.records.delete(workerId);
  }
}

/** A pod sends heartbeats only after its claim. */
function watchedWorkers(view: JobsView): readonly WorkerRecord[] {
  return [...view.workers(), ...view.claimedPods()];
}
