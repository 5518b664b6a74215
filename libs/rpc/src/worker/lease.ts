/** The time allowed for killing an attempt once its lease has lapsed. */
const KILL_BUDGET_MS = 500;
/**
 * Two hosts' clocks are assumed to drift apart by at most 1/500 (0.2 %) of the elapsed time. NTP can speed up or slow
 * down each clock by 0.05 %, which makes 0.1 % for two clocks. The other 0.1 % allows for inaccurate oscillators.
 */
const DRIFT_DIVISOR = 500;
const MIN_MARGIN_MS = 700;

/**
 * A timestamp far in the past, used until the first heartbeat is acknowledged. It isn't `-Infinity`, because JSON can't
 * represent that.
 */
const NEVER_MS = -1e12;

/**
 * Returns the length of a worker's lease: how long it may keep running an attempt, counted from when it sent its last
 * acknowledged heartbeat. The lease is `lostAfterMs` minus a margin of at least 0.7 s for clock drift and for killing
 * the attempt. The coordinators wait the full `lostAfterMs`, counted from when they received that heartbeat. So the old
 * attempt has ended before they start a new one.
 */
export function workerLeaseMs(lostAfterMs: number): number {
  const marginMs = Math.max(MIN_MARGIN_MS, KILL_BUDGET_MS + Math.ceil(lostAfterMs / DRIFT_DIVISOR));
  return Math.max(1, lostAfterMs - marginMs);
}

/**
 * Tracks the worker's last acknowledged heartbeat, and whether the jobs assigned in its current session may still be
 * started. All times come from CLOCK_MONOTONIC.
 *
 * A recent heartbeat alone doesn't prove that an assignment is valid. The assignment may have been stuck in a stalled
 * connection while the leader declared the attempt lost and retried it elsewhere. Heartbeats use a separate connection,
 * so they may be acknowledged again by the time the assignment arrives.
 *
 * The leader declares an attempt lost only after hearing nothing from the worker for `lostAfter`. So a session's
 * assignments are valid if every gap between heartbeats was shorter than the lease, counting from the Hello message
 * that opened the session.
 */
export class WorkerLease {
  #heardAtMs = NEVER_MS;
  /**
   * Measures the longest gap between acknowledged heartbeats in the worker's current session with a coordinator.
   * `#nextSession` measures the same for a session that is still being opened.
   */
  #session = new Silence(NEVER_MS);
  #nextSession = this.#session;

  /** When the last acknowledged heartbeat was sent. */
  get heardAtMs(): number {
    return this.#heardAtMs;
  }

  /** Call this when the worker sends Hello, the message that asks a coordinator to open a session. */
  helloSent(nowMs: number): void {
    this.#nextSession = new Silence(nowMs);
  }

  /** Call this when the coordinator's Welcome message arrives, which confirms that the new session is open. */
  welcomed(): void {
    this.#session = this.#nextSession;
  }

  /** Records that the heartbeat sent at `sentAtMs` was acknowledged. Returns true if that extends the lease. */
  heard(sentAtMs: number, nowMs: number): boolean {
    this.#session.heard(sentAtMs, nowMs);
    this.#nextSession.heard(sentAtMs, nowMs);
    if (sentAtMs <= this.#heardAtMs) return false;
    this.#heardAtMs = sentAtMs;
    return true;
  }

  /**
   * True if the last acknowledged heartbeat was sent at least `leaseMs` ago. An attempt with that lease must then be
   * stopped.
   */
  hasLapsed(leaseMs: number, nowMs: number): boolean {
    return nowMs - this.#heardAtMs >= leaseMs;
  }

  /**
   * Whether the jobs assigned in the current session certainly still belong to this worker. Returns false if the
   * session has ever gone `leaseMs` without an acknowledged heartbeat. The coordinators may then have reassigned the
   * jobs, and this worker must open a new session to find out.
   */
  isSure(leaseMs: number, nowMs: number): boolean {
    return this.#session.longestMs(nowMs) < leaseMs;
  }
}

/** Measures the longest time that a worker went without an acknowledged heartbeat, since it asked to open a session. */
class Silence {
  #longestMs = 0;

  constructor(private lastMs: number) {}

  heard(sentAtMs: number, nowMs: number): void {
    this.#longestMs = this.longestMs(nowMs);
    this.lastMs = Math.max(this.lastMs, sentAtMs);
  }

  longestMs(nowMs: number): number {
    return Math.max(this.#longestMs, nowMs - this.lastMs);
  }
}
