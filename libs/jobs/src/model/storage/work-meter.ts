import type { JobEntry } from './job-entry.js';

type JobListener = (job: JobEntry) => void;

/**
 * Counts work where it happens: every job is read through `JobStore` and changed through `JobRows`, and both report here.
 * No loop has to list the jobs that one of its steps reaches.
 */
export class WorkMeter {
  private payer: JobListener | undefined = undefined;
  private observer: JobListener | undefined = undefined;

  /** Reports a job that is only read. Replicas may differ in what they read, so nothing is charged for it. */
  read(job: JobEntry): void {
    this.observer?.(job);
  }

  /** Reports a job that is loaded, created, changed or removed. All replicas report the same jobs. */
  used(job: JobEntry): void {
    this.payer?.(job);
    this.observer?.(job);
  }

  /** Runs `step`, and passes the jobs that it uses to `payer`. In nested calls, only the innermost payer gets a job. */
  charge<Result>(payer: JobListener, step: () => Result): Result {
    const outer = this.payer;
    this.payer = payer;
    try {
      return step();
    } finally {
      this.payer = outer;
    }
  }

  /** Runs `work`, and passes the jobs that it reads or uses to `observer`. */
  observe<Result>(observer: JobListener, work: () => Result): Result {
    this.observer = observer;
    try {
      return work();
    } finally {
      this.observer = undefined;
    }
  }
}
