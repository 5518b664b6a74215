import type { SimulatedWorker } from './shapes.js';

interface Running {
  readonly id: number;
  /**
   * When this attempt finishes, on the host's virtual clock. That clock slows down when attempts have to share
   * processors.
   */
  readonly doneAt: number;
}

/**
 * A simulated host that shares its processors equally among its attempts, like an operating system's scheduler.
 * Attempts run at full speed until they outnumber the processors. The host keeps a virtual clock that runs at the same
 * speed as the attempts, so an attempt's virtual finish time never changes.
 */
export class SharedHost {
  busyProcessorMs = 0;
  private virtual = 0;
  private lastMs = 0;
  /** The running attempts, sorted by `doneAt`, earliest first. */
  private readonly running: Running[] = [];

  constructor(readonly worker: SimulatedWorker) {}

  get count(): number {
    return this.running.length;
  }

  start(id: number, lengthMs: number, nowMs: number): void {
    this.goTo(nowMs);
    const doneAt = this.virtual + lengthMs;
    let at = this.running.length;
    while (at > 0 && (this.running[at - 1] as Running).doneAt > doneAt) at -= 1;
    this.running.splice(at, 0, { id, doneAt });
  }

  /** When the next attempt will finish if no other starts before then. Infinity if none is running. */
  get nextDoneMs(): number {
    const [next] = this.running;
    return next === undefined ? Infinity : this.lastMs + (next.doneAt - this.virtual) / this.pace();
  }

  /** Removes the attempt that finishes at `nowMs`, and returns its id. */
  finish(nowMs: number): number {
    this.goTo(nowMs);
    const done = this.running.shift();
    if (done === undefined) throw new Error('nothing runs here');
    this.virtual = Math.max(this.virtual, done.doneAt);
    return done.id;
  }

  goTo(nowMs: number): void {
    const tookMs = nowMs - this.lastMs;
    if (this.running.length > 0) {
      this.virtual += tookMs * this.pace();
      this.busyProcessorMs += tookMs * Math.min(this.running.length, this.worker.processors);
    }
    this.lastMs = nowMs;
  }

  private pace(): number {
    const { processors, speed } = this.worker;
    return speed * Math.min(1, processors / this.running.length);
  }
}
