import type { CancelTimer, Clock, Timers } from '@synod/base';

export interface LeaderLoopModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
}

/**
 * One iteration ("pass") of a leader loop, which checks for work and starts it. The return value schedules the next
 * pass.
 *
 * - A number: no work is in progress. The next pass runs after that many milliseconds, or earlier if the loop is woken.
 * - A promise, which should not reject: work is in progress. The next pass waits for the promise, and then for the
 *   milliseconds that it resolves with, even if the loop is woken.
 *
 * A pass that throws or rejects is reported as a failure, and the next pass runs after `RETRY_AFTER_FAILURE_MS`.
 */
export type LoopPass = () => number | Promise<number>;

/** The pause after a leader task has failed. It keeps a lasting fault from taking much of the leader's time. */
export const RETRY_AFTER_FAILURE_MS = 1_000;

/** Runs a function repeatedly while this node leads. Its calls, including their asynchronous work, never overlap. */
export class LeaderLoop {
  /**
   * A number that identifies this node's current term as leader, so that work left over from an earlier term can be
   * ignored. It is 0 while this node is not the leader.
   */
  private current = 0;
  private leaderships = 0;
  private busy = false;
  private restsUntilMs = 0;
  private armedForMs = Infinity;
  private cancelNext: CancelTimer = () => undefined;
  private failed: (error: unknown) => void = rethrow;

  constructor(
    private readonly pass: LoopPass,
    private readonly modules: LeaderLoopModules,
  ) {}

  get leading(): boolean {
    return this.current !== 0;
  }

  /**
   * Starts the loop. Call it once this node is the leader and has applied all entries from earlier leaders. Returns
   * false if the loop is already running. `failed` receives the errors of its passes.
   */
  lead(failed: (error: unknown) => void = rethrow): boolean {
    if (this.leading) return false;
    this.failed = failed;
    this.current = this.leaderships += 1;
    this.busy = false;
    this.restsUntilMs = 0;
    this.wake();
    return true;
  }

  /** Stops the loop, when this node loses leadership or shuts down. */
  yield(): void {
    this.current = 0;
    this.disarm();
  }

  /** Returns a function that tells whether this node has been the leader without interruption since this call. */
  stillLeading(): () => boolean {
    const { current } = this;
    return () => current !== 0 && current === this.current;
  }

  /**
   * Makes the loop run again within `waitMs`. By default, it runs right after the current turn of the event loop.
   * Calling this often is cheap: it does nothing if a run is in progress, or is already scheduled within that time.
   */
  wake(waitMs = 0): void {
    if (!this.leading || this.busy) return;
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
    const result = this.tryPass();
    if (typeof result === 'number') return this.wake(result);
    const stillLeading = this.stillLeading();
    this.busy = true;
    const rest = (restMs: number): void => {
      if (!stillLeading()) return;
      this.busy = false;
      this.restsUntilMs = this.modules.clock.monotonicMs() + restMs;
      this.wake();
    };
    result.then(rest, (error: unknown) => {
      this.failed(error);
      rest(RETRY_AFTER_FAILURE_MS);
    });
  }

  private tryPass(): number | Promise<number> {
    try {
      return this.pass();
    } catch (error) {
      this.failed(error);
      return Promise.resolve(RETRY_AFTER_FAILURE_MS);
    }
  }

  private disarm(): void {
    this.cancelNext();
    this.cancelNext = () => undefined;
    this.armedForMs = Infinity;
  }
}

function rethrow(error: unknown): never {
  throw error;
}

function afterThisTurn(act: () => void): CancelTimer {
  const immediate = setImmediate(act);
  return () => {
    clearImmediate(immediate);
  };
}
