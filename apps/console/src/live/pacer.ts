const MIN_GAP_MS = 400;
/**
 * Under sustained load, the pause before the next refresh is at least this multiple of the last request's duration, up
 * to `MAX_REST_MS`. Expensive requests are thus sent less often, which protects the coordinator.
 */
const REST_FACTOR = 10;
const MAX_REST_MS = 15_000;

export interface Pace {
  /** The interval between refreshes while changes keep arriving. */
  readonly busyMs: number;
  /** The interval between refreshes when nothing changes. */
  readonly idleMs: number;
}

/**
 * Schedules refreshes: quickly after a single change, then less and less often while changes continue. Refreshes never
 * overlap.
 */
export class Pacer {
  private timer: ReturnType<typeof setTimeout> | undefined;
  private gapMs = MIN_GAP_MS;
  private restMs = 0;
  private endedAtMs = 0;
  private wanted: 'idle' | 'soon' | 'now' = 'idle';
  private isRunning = false;
  private isActive = true;

  /** `refresh` must not reject. It resolves to false to request a retry. */
  constructor(
    private readonly refresh: () => Promise<boolean>,
    private readonly pace: Pace,
  ) {}

  /** Schedules a refresh after a change. */
  soon(): void {
    if (this.wanted !== 'idle') return;
    if (!this.isRunning && performance.now() - this.endedAtMs > 2 * this.gapMs) this.gapMs = MIN_GAP_MS;
    this.wanted = 'soon';
    this.plan();
  }

  /** Schedules a refresh after the longer interval `busyMs`. Used when very many changes are arriving. */
  later(): void {
    if (this.wanted === 'now') return;
    this.gapMs = this.pace.busyMs;
    this.wanted = 'soon';
    this.plan();
  }

  /**
   * Refreshes immediately, even while automatic refreshes are paused. Use it when the user is waiting for the result.
   */
  now(): void {
    this.wanted = 'now';
    this.gapMs = MIN_GAP_MS / 2;
    this.plan();
  }

  setActive(isActive: boolean): void {
    this.isActive = isActive;
    this.plan();
  }

  stop(): void {
    this.wanted = 'idle';
    this.setActive(false);
  }

  private plan(): void {
    clearTimeout(this.timer);
    if (this.isRunning) return;
    if (this.wanted === 'now') return void this.run();
    const waitMs = Math.max(this.restMs, this.wanted === 'soon' ? this.gapMs : this.pace.idleMs);
    if (!this.isActive || waitMs === Infinity) return;
    this.timer = setTimeout(() => void this.run(), Math.max(0, this.endedAtMs + waitMs - performance.now()));
  }

  private async run(): Promise<void> {
    this.gapMs = this.wanted === 'idle' ? MIN_GAP_MS : Math.min(2 * this.gapMs, this.pace.busyMs);
    // `isBusy` is true while changes keep arriving. Only then does a slow response lengthen the pause before the next
    // refresh. At other times, one slow response (as during a leader election) shouldn't delay the next refresh.
    const isBusy = this.gapMs === this.pace.busyMs;
    this.wanted = 'idle';
    this.isRunning = true;
    const beganAtMs = performance.now();
    const isDone = await this.refresh();
    this.endedAtMs = performance.now();
    this.restMs = isDone && isBusy ? Math.min(REST_FACTOR * (this.endedAtMs - beganAtMs), MAX_REST_MS) : 0;
    this.isRunning = false;
    if (!isDone) this.soon();
    this.plan();
  }
}
