import type { Timers } from '@synod/base';
import type { AppliedEntry, JobId, JobsView } from '@synod/jobs';
import { isFinal } from './job-lookup.js';

/**
 * Lets callers wait until a particular job changes. When a log entry is applied, only the callers that wait for the
 * jobs changed by that entry are woken.
 */
export class JobChanges {
  private readonly waiting = new Map<JobId, Set<() => void>>();
  private readonly waitListeners: (() => void)[] = [];

  constructor(private readonly timers: Timers) {}

  /** The number of jobs for which at least one caller is waiting for a change. */
  get count(): number {
    return this.waiting.size;
  }

  /** Whether a caller on this coordinator is waiting for a change of the job. */
  isAwaited(jobId: JobId): boolean {
    return this.waiting.has(jobId);
  }

  /** Adds a listener that is called whenever a caller starts to wait. */
  onWait(listener: () => void): void {
    this.waitListeners.push(listener);
  }

  /** Called after each log entry is applied. Wakes the callers that are waiting for a job that the entry changed. */
  applied({ events }: AppliedEntry): void {
    if (this.waiting.size === 0) return;
    for (const event of events) {
      const waiting = 'jobId' in event ? this.waiting.get(event.jobId) : undefined;
      if (waiting !== undefined) for (const wake of [...waiting]) wake();
    }
  }

  /**
   * Called when a snapshot has replaced the replicated state. Wakes all waiting callers, because any job may have
   * changed.
   */
  replaced(): void {
    for (const waiting of [...this.waiting.values()]) for (const wake of [...waiting]) wake();
  }

  /**
   * Waits for a job to finish. Resolves when the job has finished or is no longer in the replicated state. Also
   * resolves after `timeoutMs`, or when `signal` aborts.
   */
  async ended(jobId: JobId, view: Pick<JobsView, 'job'>, signal: AbortSignal, timeoutMs: number): Promise<void> {
    const over = new AbortController();
    const end = (): void => {
      over.abort();
    };
    const cancel = this.timers.after(timeoutMs, end);
    signal.addEventListener('abort', end);
    while (!signal.aborted && !over.signal.aborted) {
      const job = view.job(jobId);
      if (job === undefined || isFinal(job)) break;
      await this.next(jobId, over.signal, timeoutMs);
    }
    cancel();
    signal.removeEventListener('abort', end);
  }

  /** Resolves at the next change of the job, after `orAfterMs`, or when `signal` aborts. */
  next(jobId: JobId, signal: AbortSignal, orAfterMs: number): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        signal.removeEventListener('abort', wake);
        stopWatching();
        resolve();
      };
      const cancel = this.timers.after(orAfterMs, wake);
      signal.addEventListener('abort', wake);
      const stopWatching = this.watch(jobId, wake);
    });
  }

  /** Calls `listener` whenever the job may have changed, until the returned function is called. */
  watch(jobId: JobId, listener: () => void): () => void {
    const waiting = this.waiting.get(jobId) ?? new Set();
    this.waiting.set(jobId, waiting.add(listener));
    for (const onWait of this.waitListeners) onWait();
    return () => {
      waiting.delete(listener);
      if (waiting.size === 0 && this.waiting.get(jobId) === waiting) this.waiting.delete(jobId);
    };
  }
}
