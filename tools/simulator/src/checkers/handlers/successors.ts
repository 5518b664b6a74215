import { assert } from '@synod/base';
import type { CheckedEntry } from '../../fuzzer/checks/entry-checks.js';

/** Checks that no path leads a job past a stopped handler in silence, and that no job waits for nothing. */
export function checkSuccessors({ machine, commands, applied, usedJobIds }: CheckedEntry): void {
  for (const jobId of usedJobIds) {
    const job = machine.job(jobId);
    if (job?.waitReason !== 'stoppedHandler' || job.journal !== undefined) continue;
    assert(machine.awaitedHandler(jobId) !== undefined, 'a job waits only for a handler that is listed', () => jobId);
  }
  // These commands may list a handler, or clear its job's mark, after an assignment of the same entry.
  if (commands.some(({ body }) => ['openAgentSession', 'retryJob', 'redriveQueue'].includes(body.type))) return;
  for (const event of applied.events) {
    const handler = event.type === 'attemptAssigned' ? machine.awaitedHandler(event.jobId) : undefined;
    if (handler === undefined) continue;
    const detail = () => `${JSON.stringify(event)} follows ${JSON.stringify(handler)}`;
    assert((handler.awaitedUntilMs ?? 0) <= machine.timeMs, 'a successor waits for a stopped handler', detail);
    const stopped = machine.job(handler.jobId);
    assert(stopped === undefined || stopped.overtakenBy !== undefined, 'an overtaken job needs attention', detail);
  }
}
