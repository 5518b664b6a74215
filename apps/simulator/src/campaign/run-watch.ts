/** Measurements of a run, taken from outside its thread. All values are cumulative. */
export interface RunReading {
  /** Processor time of the whole process, all threads together. */
  readonly processorMs: number;
  /** How long the event loop of the run's thread has been busy (`activeMs`) and waiting (`idleMs`). */
  readonly activeMs: number;
  readonly idleMs: number;
}

export interface RunWatchOptions {
  /** The most processor time that one run may use. */
  readonly limitMs: number;
  /** The number of threads that share the process's processor time. */
  readonly threads: number;
}

/** A thread that is idle at this many consecutive checks is stuck, because a run gets no events from outside. */
const MAX_IDLE_CHECKS = 20;
/** Less active time than this between two checks counts as idle: it is the overhead of the check itself. */
const LEAST_WORK_MS = 1;

/**
 * Detects a run that will never finish because it loops or waits forever. It measures processor time and counts
 * consecutive idle checks. It ignores wall-clock time, so that a slow machine or a process suspended for an hour
 * doesn't abort a healthy run.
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
