/** What can be told of a run from outside. Each figure only rises, and is that since some beginning. */
export interface RunReading {
  /** Processor time of the whole process, all threads together. */
  readonly processorMs: number;
  /** Time that the event loop of the run's thread was at work, and time that it waited for something to do. */
  readonly activeMs: number;
  readonly idleMs: number;
}

export interface RunWatchOptions {
  /** Processor time that a run may take. */
  readonly limitMs: number;
  /** Threads that share the process' processor time. */
  readonly threads: number;
}

/** A thread that had nothing to do at so many looks in a row waits for what never comes: a run has no other source of events. */
const MAX_IDLE_CHECKS = 20;
/** Less than this between two looks is the look itself. */
const LEAST_WORK_MS = 1;

/**
 * Tells that a run never ends: it computes for ever, or waits for ever. It goes by processor time and by looks, not by the time of
 * day, so that a machine that is slow, or a process that is stopped by a signal for an hour, ends no run that would have ended.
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

  /** To be called about once a second. Why the run never ends, if so. */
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
