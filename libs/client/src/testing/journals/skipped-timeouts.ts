import type { WireJournalEntry } from '@synod/wire';
import { realTimers } from '../../real-time/timers.js';
import { currentAttempt } from '../../worker/core/attempt-scope.js';
import { hasFinished, type TestJob } from '../test-job.js';

export interface SkippedTimeoutsModules {
  /** The ids of the jobs whose handlers are running. */
  runningJobIds(): readonly string[];
  /** The jobs that must finish before this one can. */
  dependenciesOf(found: TestJob): readonly TestJob[];
  timeOut(found: TestJob, wait: WireJournalEntry): void;
}

interface Waiter {
  readonly awaited: TestJob;
  /** The job whose handler is waiting. Undefined if the test itself is. */
  readonly waitingJobId: string | undefined;
}

/**
 * Lets a wait for a signal or a message time out when nothing else can happen: somebody waits for a job that depends on it, and no
 * handler runs that could still send one. So a test that sends before it waits never sees a timeout.
 */
export class SkippedTimeouts {
  private readonly waiters = new Set<Waiter>();
  private isCheckPlanned = false;

  constructor(private readonly modules: SkippedTimeoutsModules) {}

  /** Call this when a wait for a job starts. Returns the function to call when it ends. */
  startWait(awaited: TestJob): () => void {
    const waiter = { awaited, waitingJobId: currentAttempt()?.jobId };
    this.waiters.add(waiter);
    this.checkSoon();
    return () => this.waiters.delete(waiter);
  }

  /** Call this when an attempt has ended. The check comes a turn later, so that the test can still send a signal. */
  checkSoon(): void {
    if (this.isCheckPlanned || this.waiters.size === 0) return;
    this.isCheckPlanned = true;
    realTimers.setImmediate(() => {
      this.isCheckPlanned = false;
      this.check();
    });
  }

  private check(): void {
    const waitingJobIds = new Set([...this.waiters].map(({ waitingJobId }) => waitingJobId));
    if (this.modules.runningJobIds().some((jobId) => !waitingJobIds.has(jobId))) return;
    const needed = new Set([...this.waiters].map(({ awaited }) => awaited));
    let first: { readonly found: TestJob; readonly wait: WireJournalEntry; readonly dueMs: number } | undefined;
    for (const found of needed) {
      if (hasFinished(found)) continue;
      for (const other of this.modules.dependenciesOf(found)) needed.add(other);
      const { journal } = found;
      const wait = journal.waitsFor === undefined ? undefined : journal.find(journal.waitsFor);
      if (wait === undefined) continue;
      const dueMs = Math.min(Number(wait.untilMs ?? Infinity), found.cleanUpDueMs ?? Infinity);
      if (dueMs < (first?.dueMs ?? Infinity)) first = { found, wait, dueMs };
    }
    if (first !== undefined) this.modules.timeOut(first.found, first.wait);
  }
}
