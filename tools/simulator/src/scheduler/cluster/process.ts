import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { VirtualClock } from '@synod/testkit';

/** The clocks that all processes of one machine share. They run slightly fast or slow, and the wall clock can jump. */
export class MachineClock implements Clock {
  constructor(
    private readonly time: VirtualClock,
    /** The speed of this machine's clocks relative to the simulation's true time: 1.02 means 2 % fast. */
    readonly rate: number,
    private wallOffsetMs: number,
  ) {}

  monotonicMs(): number {
    return this.time.nowMs * this.rate;
  }

  wallMs(): number {
    const { time } = this;
    return Math.round(time.wallMs() - time.nowMs + this.monotonicMs() + this.wallOffsetMs);
  }

  jumpWall(byMs: number): void {
    this.wallOffsetMs += byMs;
  }
}

/**
 * A simulated OS process. All of its code runs through `enter` or its timers, so the simulation can pause or kill it.
 * The JavaScript objects of a killed process live on. They can't affect the simulation, because every simulated I/O
 * operation first checks that the process is alive.
 */
export class SimulatedProcess implements Timers {
  private state: 'running' | 'stopped' | 'dead' = 'running';
  private dueTimers: (() => void)[] = [];
  private dueInputs: (() => void)[] = [];

  constructor(
    readonly name: string,
    readonly clock: MachineClock,
    private readonly time: VirtualClock,
  ) {}

  get alive(): boolean {
    return this.state !== 'dead';
  }

  /** True while the process is paused, as by SIGSTOP. */
  get stopped(): boolean {
    return this.state === 'stopped';
  }

  get running(): boolean {
    return this.state === 'running';
  }

  stop(): void {
    if (this.state === 'running') this.state = 'stopped';
  }

  /** Resumes a paused process. Like an event loop, it first runs the overdue timers and then handles queued input. */
  resume(): void {
    if (this.state !== 'stopped') return;
    this.state = 'running';
    const due = [...this.dueTimers.splice(0), ...this.dueInputs.splice(0)];
    for (const work of due) this.time.after(0, () => this.enter(work));
  }

  kill(): void {
    this.state = 'dead';
    this.dueTimers = [];
    this.dueInputs = [];
  }

  /** Runs `work` in the process: immediately if it is running, on resume if it is paused, and never if it is dead. */
  enter(work: () => void): void {
    if (this.state === 'running') work();
    else if (this.state === 'stopped') this.dueInputs.push(work);
  }

  after(delayMs: number, callback: () => void): CancelTimer {
    let wanted = true;
    const fire = (): void => {
      if (wanted) callback();
    };
    const cancel = this.time.after(Math.max(0, delayMs) / this.clock.rate, () => {
      if (this.state === 'running') fire();
      else if (this.state === 'stopped') this.dueTimers.push(fire);
    });
    return () => {
      wanted = false;
      cancel();
    };
  }

  /** Like `setInterval`, this doesn't make up for missed ticks: after a pause, the callback fires only once. */
  every(intervalMs: number, callback: () => void): CancelTimer {
    let cancel: CancelTimer = () => undefined;
    const arm = (): void => {
      cancel = this.after(intervalMs, () => {
        arm();
        callback();
      });
    };
    arm();
    return () => cancel();
  }
}
