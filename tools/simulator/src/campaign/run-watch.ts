/** Measurements of a run, taken from outside its thread. All values are cumulative. */
export interface RunReading {
  /** Processor time of the whole process, all threads together. */
  readonly processorMs: number;
  /** How long the thread that runs the simulation has been busy. */
  readonly activeMs: number;
  readonly idleMs: number;
}

export interface RunWatchOptions {
  /** The most processor time that one run may use. */
  readonly limitMs: number;
  /** The number of threads that share the process's processor time. */
  readonly threads: number;
}

/**
 * A simulation counts as stuck if its thread is idle at this many consecutive checks. A simulation gets no outside
 * events, so nothing would ever wake it.
 */
const MAX_IDLE_CHECKS = 20;
/**
 * A thread counts as idle if it was busy for less than this time between two checks. The threshold is above zero
 * because the check itself makes the thread do a little work.
 */
const LEAST_WORK_MS = 1;

/**
 * Detects a simulation run that will never finish. A run is looping if it exceeds a limit on processor time. It is
 * waiting forever if its thread is idle at many consecutive checks. Wall-clock time is ignored, so that a slow or
 * suspended machine doesn't abort a healthy run.
 */
export class RunWatch {
  private last: RunReading;
  private idleChecks = 0;

  constructor(
    private readonly options: RunWatchOptions,
    private readonly begin: RunReading,
  ) {
    this.last = begin;
  }

  /** Call about once a second. Returns the reason why the run is stuck, or undefined if it isn't. */
  check(now: RunReading): string | undefined {
    const { limitMs, threads } = this.options;
    const idle = now.idleMs > this.last.idleMs && now.activeMs < this.last.activeMs + LEAST_WORK_MS;
    this.idleChecks = idle ? this.idleChecks + 1 : 0;
    this.last = now;
    if (this.idleChecks >= MAX_IDLE_CHECKS) return 'the run is idle and will never finish';
    const spentMs = (now.processorMs - this.begin.processorMs) / threads;
    return spentMs > limitMs ? `no end after ${limitMs / 1_000} s of processor time` : undefined;
  }
}
