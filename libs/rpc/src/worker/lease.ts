/** The time allowed for killing an attempt once its lease has lapsed. */
const KILL_BUDGET_MS = 500;
/**
 * Two clocks are assumed to drift apart by at most 1/500 of the elapsed time. NTP slews each monotonic clock by up to
 * 500 ppm; the remainder allows for inaccurate oscillators.
 */
const DRIFT_DIVISOR = 500;
const MIN_MARGIN_MS = 700;

/** The time of the last heartbeat before any was acknowledged: long ago, but finite, so that it survives JSON. */
const NEVER_MS = -1e12;

/**
 * How long a worker may keep running an attempt after SENDING its last acknowledged heartbeat: `lostAfterMs` minus a
 * margin of at least 0.7 s for clock drift and killing. The coordinators wait the full `lostAfterMs` from the later
 * receipt, so the old attempt has ended before a new attempt starts.
 */
export function workerLeaseMs(lostAfterMs: number): number {
  const marginMs = Math.max(MIN_MARGIN_MS, KILL_BUDGET_MS + Math.ceil(lostAfterMs / DRIFT_DIVISOR));
  return Math.max(1, lostAfterMs - marginMs);
}

/**
 * Tracks the worker's last acknowledged heartbeat, and whether the session's assignments are still valid. Times are by
 * CLOCK_MONOTONIC.
 *
 * An assignment can sit in a stalled connection until long after its attempt was declared lost. Meanwhile heartbeats,
 * which have their own connection, may be acknowledged again. A lease counted from those heartbeats would let the
 * attempt run alongside its retry. However, an attempt is declared lost only after the leader has received nothing from
 * its worker for `lostAfter`, not even the Hello that opens a session. So a session's assignments are valid if, since
 * its Hello, every gap between heartbeats was shorter than the lease.
 */
export class WorkerLease {
  #heardAtMs = NEVER_MS;
  /** Heartbeat gaps are tracked for the most recent open session, and for the session being opened. */
  #session = new Silence(NEVER_MS);
  #nextSession = this.#session;

  /** When the last acknowledged heartbeat was sent. */
  get heardAtMs(): number {
    return this.#heardAtMs;
  }

  /** Call when a Hello is sent. */
  helloSent(nowMs: number): void {
    this.#nextSession = new Silence(nowMs);
  }

  /** Call when the session's Welcome arrives. */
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

  /** Whether an attempt with a lease of this length must end now. */
  hasLapsed(leaseMs: number, nowMs: number): boolean {
    return nowMs - this.#heardAtMs >= leaseMs;
  }

  /**
   * Whether this session's assignments are certainly still valid. False if a lease of this length could have lapsed,
   * even briefly, since the session opened. The assignments may then have been declared lost, and the worker must open
   * a new session to find out.
   */
  isSure(leaseMs: number, nowMs: number): boolean {
    return this.#session.longestMs(nowMs) < leaseMs;
  }
}

/** The longest time without an acknowledged heartbeat since a Hello. */
class Silence {
  #longestMs = 0;

  constructor(private lastMs: number) {}

  heard(sentAtMs: number, nowMs: number): void {
    this.longestMs(nowMs);
    this.lastMs = Math.max(this.lastMs, sentAtMs);
  }

  longestMs(nowMs: number): number {
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.lastMs);
    return this.#longestMs;
  }
}
