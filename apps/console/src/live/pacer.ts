const MIN_GAP_MS = 400;
/** An answer that took long was dear: the next is asked for after this many times as long, up to the bound. */
const REST_FACTOR = 10;
const MAX_REST_MS = 15_000;

export interface Pace {
  /** Time between two runs while changes don't stop. */
  readonly busyMs: number;
  /** Time between two runs without any change. */
  readonly idleMs: number;
}

/** Runs a refresh soon after a single change, and less and less often while changes go on. Never two at a time. */
export class Pacer {
  private timer: ReturnType<typeof setTimeout> | undefined;
  private gapMs = MIN_GAP_MS;
  private restMs = 0;
  private endedAtMs = 0;
  private wanted: 'idle' | 'soon' | 'now' = 'idle';
  private isRunning = false;
  private isActive = true;

  /** `refresh` never rejects; it resolves with false when it is to be tried again. */
  constructor(
    private readonly refresh: () => Promise<boolean>,
    private readonly pace: Pace,
  ) {}

  /** Something has changed. */
  soon(): void {
    if (this.wanted !== 'idle') return;
    if (!this.isRunning && performance.now() - this.endedAtMs > 2 * this.gapMs) this.gapMs = MIN_GAP_MS;
    this.wanted = 'soon';
    this.plan();
  }

  /** Much has changed, and will go on changing. */
  later(): void {
    if (this.wanted === 'now') return;
    this.gapMs = this.pace.busyMs;
    this.wanted = 'soon';
    this.plan();
  }

  /** The reader waits for it: runs also while not active. */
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
    // A single slow answer, as during an election, is no reason to rest.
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
