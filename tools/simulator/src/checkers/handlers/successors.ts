import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../observed-entry.js';

/** Checks that no path leads a job past a stopped handler in silence, and that no job waits for nothing. */
export function checkSuccessors({ view, commands, events, usedJobIds }: ObservedEntry): void {
  for (const jobId of usedJobIds) {
    const job = view.job(jobId);
    if (job?.waitReason !== 'stoppedHandler' || job.journal !== undefined) continue;
    expectThat(view.awaitedHandler(jobId) !== undefined, 'a job waits only for a handler that is listed', () => jobId);
  }
  // These commands may list a handler, or clear its job's mark, after an assignment of the same entry.
  if (commands.some(({ body }) => ['openAgentSession', 'retryJob', 'redriveQueue'].includes(body.type))) return;
  for (const event of events) {
    const handler = event.type === 'attemptAssigned' ? view.awaitedHandler(event.jobId) : undefined;
    if (handler === undefined) continue;
    const detail = () => `${JSON.stringify(event)} follows ${JSON.stringify(handler)}`;
    expectThat((handler.awaitedUntilMs ?? 0) <= view.timeMs, 'a successor waits for a stopped handler', detail);
    const stopped = view.job(handler.jobId);
    expectThat(stopped === undefined || stopped.overtakenBy !== undefined, 'an overtaken job needs attention', detail);
  }
}
