import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';

/** How long a job waits before a worker is held for it. A new leader starts this time again. */
const HOLD_AFTER_MS = 3_000;
/** One round may have been planned before the hold, and one more may pass when a fault moves the hold. */
const MAX_ROUNDS = 2;

interface LargeJob {
  readonly jobId: string;
  overdueAtMs: number;
  reigns: number;
  /** The workers that have been given a small job in the current round. */
  readonly refilled: Set<string>;
  rounds: number;
}

/**
 * Checks that small jobs don't starve the one job of the queue `large`, without looking at holds. Once that job is
 * overdue, the checker counts rounds: a round is complete when every worker has been given a small job. No round can
 * be completed while a worker is held.
 */
export class StarvationChecker {
  private waiting: LargeJob | undefined;

  constructor(
    private readonly workers: number,
    private readonly event: CountEvent,
  ) {}

  learn({ events, specOf, nowMs, reigns }: ObservedEntry): void {
    if (this.waiting !== undefined && this.waiting.reigns < reigns) {
      this.waiting.reigns = reigns;
      this.waiting.overdueAtMs = nowMs + HOLD_AFTER_MS;
      this.event('largeJobOutlivedLeader');
    }
    for (const event of events) {
      if (!('jobId' in event)) continue;
      const { type, jobId } = event;
      const isLarge = specOf(jobId).queue === 'large';
      if (isLarge && (type === 'jobSubmitted' || type === 'jobRetried')) {
        this.waiting = { jobId, overdueAtMs: nowMs + HOLD_AFTER_MS, reigns, refilled: new Set(), rounds: 0 };
      }
      if (type !== 'attemptAssigned' || this.waiting === undefined) continue;
      const isOverdue = nowMs > this.waiting.overdueAtMs;
      if (isLarge) {
        if (isOverdue) this.event('overdueJobStarted');
        this.waiting = undefined;
      } else if (isOverdue) {
        this.passed(this.waiting, event.workerId);
      }
    }
  }

  private passed(job: LargeJob, workerId: string): void {
    this.event('smallJobStartedElsewhere');
    job.refilled.add(workerId);
    if (job.refilled.size < this.workers) return;
    job.refilled.clear();
    job.rounds += 1;
    const detail = `every worker was refilled ${job.rounds} times while ${job.jobId} was overdue`;
    expectThat(job.rounds <= MAX_ROUNDS, 'small jobs do not starve a large job', detail);
  }
}
