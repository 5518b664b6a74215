import { expectThat } from '../../common/violation.js';
import { RETRY_AFTER_MS } from '../workers/requests.js';
import type { CountEvent, LearnedEntry } from '../workload.js';

/** Checks the jobs of `throttledRequest`. They have one try, and their attempts only snooze, succeed or get lost. */
export class SnoozeChecker {
  private readonly snoozing = new Map<string, { readonly untilMs: number; readonly reigns: number }>();

  constructor(private readonly event: CountEvent) {}

  learn({ events, specOf, earliestMs, timeMs, reigns }: LearnedEntry): void {
    for (const event of events) {
      if (!('jobId' in event) || specOf(event.jobId).task.kind !== 'http') continue;
      const { type, jobId } = event;
      const hasFailed =
        (type === 'attemptFinished' && event.end.outcome === 'failed') ||
        (type === 'jobRetried' && event.failedAttempts > 0);
      expectThat(!hasFailed, 'a snooze uses up no try', jobId);
      if (type === 'attemptFinished' && event.end.outcome === 'snoozed') {
        this.snoozing.set(jobId, { untilMs: earliestMs + RETRY_AFTER_MS, reigns });
        this.event('jobSnoozed');
      }
      const snooze = this.snoozing.get(jobId);
      if (type !== 'attemptAssigned' || snooze === undefined) continue;
      expectThat(timeMs >= snooze.untilMs, 'a snooze lasts its time', `${jobId}: ${snooze.untilMs - timeMs} ms early`);
      if (snooze.reigns < reigns) this.event('snoozeOutlivedLeader');
      this.snoozing.delete(jobId);
    }
  }
}
