import type { Timers } from '@synod/base';
import type { AppliedEntry, JobId, JobsView } from '@synod/jobs';
import { isFinal } from './job-lookup.js';

/** Lets callers wait for a change of one job. An applied entry wakes only the callers whose jobs it changed. */
export class JobChanges {
  private readonly waiting = new Map<JobId, Set<() => void>>();

  constructor(private readonly timers: Timers) {}

  /** How many jobs have a waiting caller. */
  get count(): number {
    return this.waiting.size;
  }

  /** Called with every applied entry. */
  applied({ events }: AppliedEntry): void {
    if (this.waiting.size === 0) return;
    for (const event of events) {
      const waiting = 'jobId' in event ? this.waiting.get(event.jobId) : undefined;
      if (waiting !== undefined) for (const wake of [...waiting]) wake();
    }
  }

  /** Called when the state was replaced. Wakes every caller, because any job may have changed. */
  replaced(): void {
    for (const waiting of [...this.waiting.values()]) for (const wake of [...waiting]) wake();
  }

  /** Resolves when the job has ended or left the state, after `timeoutMs`, or when `signal` aborts. */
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
      const waiting = this.waiting.get(jobId) ?? new Set();
      this.waiting.set(jobId, waiting);
      const wake = (): void => {
        cancel();
        signal.removeEventListener('abort', wake);
        waiting.delete(wake);
        if (waiting.size === 0 && this.waiting.get(jobId) === waiting) this.waiting.delete(jobId);
        resolve();
      };
      const cancel = this.timers.after(orAfterMs, wake);
      signal.addEventListener('abort', wake);
      waiting.add(wake);
    });
  }
}
