/** Gives up waiting for what comes in parts once nothing has come for too long, however long all of it takes. */
export class IdleTimeout {
  private readonly controller = new AbortController();
  private timer: NodeJS.Timeout | undefined;
  private isSet = false;
  private isBusy = false;

  constructor(private readonly limitMs: number) {}

  /** Aborts when it was silent for too long. */
  get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** Silence counts from now on. */
  set(): void {
    this.isSet = true;
    this.wait();
  }

  /** Something has come: the time in which it is dealt with is no silence. */
  async during(work: Promise<void>): Promise<void> {
    clearTimeout(this.timer);
    this.isBusy = true;
    await work;
    this.isBusy = false;
    this.wait();
  }

  /** No more is waited for. */
  clear(): void {
    clearTimeout(this.timer);
    this.isSet = false;
  }

  private wait(): void {
    if (this.isSet && !this.isBusy) this.timer = setTimeout(() => this.controller.abort(), this.limitMs);
  }
}
