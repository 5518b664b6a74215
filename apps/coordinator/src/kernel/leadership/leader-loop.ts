import type { CancelTimer, Clock, Timers } from '@synod/base';

export interface LeaderLoopModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
}

/**
 * Looks whether there is something to do, and does it.
 *
 * - A number: nothing is under way. The next look comes in so many milliseconds, or as soon as something wakes the loop.
 * - A promise, which never rejects: something is under way, and there is no other look until it has resolved and then for as many
 *   milliseconds as it says, whatever wakes the loop.
 */
export type Look = () => number | Promise<number>;

/** What a leader does again and again: one look at a time, none within another's work, and none once this node no longer leads. */
export class LeaderLoop {
  /** Number of the present leadership: what an earlier one had under way is none of this one's business. 0: this node doesn't lead. */
  private current = 0;
  private leaderships = 0;
  private underWay = false;
  private restsUntilMs = 0;
  private armedForMs = Infinity;
  private cancelNext: CancelTimer = () => undefined;

  constructor(
    private readonly look: Look,
    private readonly modules: LeaderLoopModules,
  ) {}

  get leading(): boolean {
    return this.current !== 0;
  }

  /** This node leads and serves; the state holds all that was recovered. False when it did before. */
  lead(): boolean {
    if (this.leading) return false;
    this.current = this.leaderships += 1;
    this.underWay = false;
    this.restsUntilMs = 0;
    this.wake();
    return true;
  }

  /** This node no longer leads, or stops. */
  yield(): void {
    this.current = 0;
    this.disarm();
  }

  /** Says later whether the leadership of now still lasts. */
  stillLeading(): () => boolean {
    const { current } = this;
    return () => current !== 0 && current === this.current;
  }

  /** A look in `waitMs` at the latest; without it as soon as this turn of the event loop is over. Cheap when one is due by then. */
  wake(waitMs = 0): void {
    if (!this.leading || this.underWay) return;
    const nowMs = this.modules.clock.monotonicMs();
    const atMs = Math.max(nowMs + waitMs, this.restsUntilMs);
    if (atMs >= this.armedForMs) return;
    this.disarm();
    this.armedForMs = atMs;
    const next = (): void => {
      this.next();
    };
    this.cancelNext = atMs > nowMs ? this.modules.timers.after(atMs - nowMs, next) : afterThisTurn(next);
  }

  private next(): void {
    this.armedForMs = Infinity;
    const found = this.look();
    if (typeof found === 'number') return this.wake(found);
    const stillLeading = this.stillLeading();
    this.underWay = true;
    void found.then((restMs) => {
      if (!stillLeading()) return;
      this.underWay = false;
      this.restsUntilMs = this.modules.clock.monotonicMs() + restMs;
      this.wake();
    });
  }

  private disarm(): void {
    this.cancelNext();
    this.cancelNext = () => undefined;
    this.armedForMs = Infinity;
  }
}

function afterThisTurn(act: () => void): CancelTimer {
  const immediate = setImmediate(act);
  return () => {
    clearImmediate(immediate);
  };
}
