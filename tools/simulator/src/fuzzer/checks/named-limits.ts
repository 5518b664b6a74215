import type { CommandEnd, JobId, JobRecord } from '@synod/jobs';
import { LimitChecker } from '../../checkers/limits/limit-checker.js';
import type { LogEntry } from '../../checkers/handlers/job-changes.js';

/** Shows the checker of named limits one command at a time, so that it knows which limits each assignment has met. */
export class NamedLimitsModel {
  private readonly checker: LimitChecker;

  constructor(findJob: (jobId: JobId) => JobRecord | undefined) {
    this.checker = new LimitChecker(
      (jobId) => findJob(jobId)?.spec.limitKey,
      () => undefined,
    );
  }

  check({ commands, isResent, applied }: LogEntry, commandEnds: readonly CommandEnd[]): void {
    // Jobs that are assigned on submission follow the last command.
    const ends = [...commandEnds, { timeMs: applied.timeMs, eventCount: applied.events.length }];
    for (const [index, { timeMs, eventCount }] of ends.entries()) {
      const firstEvent = ends[index - 1]?.eventCount ?? 0;
      this.checker.learn({
        envelopes: commands.slice(index, index + 1),
        replies: applied.replies.slice(index, index + 1),
        isNew: [!isResent[index]],
        events: applied.events.slice(firstEvent, eventCount),
        eventQueues: applied.eventQueues?.slice(firstEvent, eventCount) ?? [],
        earliestMs: timeMs,
        timeMs,
        reigns: 0,
      });
    }
  }
}
