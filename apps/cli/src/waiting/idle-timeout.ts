/**
 * A timeout that fires when a stream has delivered nothing for too long. It aborts `signal` when it fires. The stream's
 * total duration is not limited.
 */
export class IdleTimeout {
  private readonly controller = new AbortController();
  private timer: NodeJS.Timeout | undefined;
  private isSet = false;
  private isBusy = false;

  constructor(private readonly limitMs: number) {}

  /** Aborts when the idle timeout expires. */
  get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** Starts the timeout. Idle time before this call doesn't count. */
  set(): void {
    this.isSet = true;
    this.wait();
  }

  /** Suspends the timeout while a received chunk is being handled, and restarts it afterwards. */
  async during(work: Promise<void>): Promise<void> {
    clearTimeout(this.timer);
    this.isBusy = true;
    await work;
    this.isBusy = false;
    this.wait();
  }

  /** Stops the timeout. */
  clear(): void {
    clearTimeout(this.timer);
    this.isSet = false;
  }

  private wait(): void {
    if (this.isSet && !this.isBusy) this.timer = setTimeout(() => this.controller.abort(), this.limitMs);
  }
}
