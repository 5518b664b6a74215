import { FINAL_JOB_STATES } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { JobChange, ObservedEntry } from '../observed-entry.js';

/** Checks that a clean-up keeps its deadline, that the cluster acts at the deadline, and that nothing starts afterwards. */
export function checkCleanUps({ handlerJobs, view, commands }: ObservedEntry): void {
  // One of the entry's commands may have set the time back.
  const latestTimeMs = Math.max(view.timeMs, ...commands.map(({ timeMs }) => timeMs));
  for (const change of handlerJobs) checkCleanUp(change, view, latestTimeMs);
}

function checkCleanUp({ before, after, wasRetried }: JobChange, view: JobsView, latestTimeMs: number): void {
  const cleanUp = after.journal?.cleanUp;
  if (cleanUp === undefined) return checkNoneIsMissing(before, after);
  const detail = () => `${after.jobId} is ${after.state} with ${JSON.stringify(cleanUp)} at ${view.timeMs}`;
  const earlier = wasRetried ? undefined : before?.journal?.cleanUp;
  const latestMs =
    earlier === undefined || earlier.awaitsCalledJobs || awaitsKey(before)
      ? Infinity
      : (earlier.latestDeadlineMs ?? earlier.deadlineMs);
  const { deadlineMs, latestDeadlineMs = deadlineMs, heldSinceMs, overtook } = cleanUp;
  expectThat(
    deadlineMs <= latestDeadlineMs && latestDeadlineMs <= latestMs,
    'the latest deadline of a clean-up is never put off',
    detail,
  );
  const isInTime = deadlineMs <= latestTimeMs + (after.spec.cleanUpTimeoutMs ?? Infinity);
  expectThat(earlier !== undefined || isInTime, 'a new clean-up has no more time than its timeout', detail);
  expectThat(
    cleanUp.state !== 'finished' || overtook === undefined,
    'a clean-up that overtook its work is not finished',
    detail,
  );

  if (cleanUp.awaitsCalledJobs) {
    const lastAttempt = after.attempts.at(-1)?.attempt ?? 0;
    expectThat(lastAttempt <= cleanUp.afterAttempt, 'a clean-up starts after its called jobs have ended', detail);
  } else if (cleanUp.state === 'running') {
    expectThat(!FINAL_JOB_STATES.has(after.state), 'a finished job shows how its clean-up has ended', detail);
    // The clock of an overdue clean-up isn't stopped. A reset of cluster time can put its deadline in the future again.
    const wasOverdue = before?.state === 'ready' && earlier !== undefined && earlier.heldSinceMs === undefined;
    if (after.state === 'ready' && cleanUp.latestDeadlineMs !== undefined && deadlineMs > view.timeMs && !wasOverdue) {
      expectThat(heldSinceMs !== undefined, 'waiting for an attempt costs a clean-up no time', detail);
    }
    const endMs = heldSinceMs === undefined ? deadlineMs : latestDeadlineMs;
    // No timer fires while a restored cluster is held.
    const isWatched = view.hold !== undefined || (view.nextDueMs ?? Infinity) <= Math.max(endMs, view.timeMs);
    expectThat(isWatched || awaitsKey(after), 'a clean-up ends by its deadline', detail);
  } else {
    expectThat(
      after.state !== 'waiting' && after.state !== 'ready',
      'no attempt follows the end of a clean-up',
      detail,
    );
  }
}

/** Whether a job's clean-up has had no attempt yet, and waits for a unique key. */
function awaitsKey(job: JobChange['before']): boolean {
  return job?.waitReason === 'uniqueKey' && (job.attempts.at(-1)?.attempt ?? 0) === job.journal?.cleanUp?.afterAttempt;
}

function checkNoneIsMissing(before: JobChange['before'], after: JobChange['after']): void {
  if (after.spec.cleanUpTimeoutMs === undefined) return;
  const hasJustFailed = before?.state === 'running' && after.state === 'failed' && !after.cancelRequested;
  const hasTimedOut = hasJustFailed && after.attempts.at(-1)?.state === 'timedOut';
  expectThat(!hasTimedOut, 'a job cleans up after its final timeout', () => after.jobId);
}
