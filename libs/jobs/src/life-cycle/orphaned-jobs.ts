// A caller can end before the jobs that it has called, which are only then cancelled. The caller's successors must not
// overtake those jobs during their grace periods and clean-ups, so each counts as a stopped handler until it has finished.
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { SUCCESSORS_WAIT_LEVEL } from '../model/records/feature-levels.js';
import { isOpenCall } from '../model/records/journals/journal.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { MAX_STOPPED_HANDLER_WAIT_MS } from './clean-up-clock.js';
import { callersOf, originOf } from './describe-handler.js';
import { letJobsLeave } from './stopped-handlers.js';

/**
 * Records the jobs that a caller has called, and that have started but not finished. Does nothing for a caller that can
 * have no successor. Call this just before the caller finishes.
 */
export function listOrphanedJobs(state: JobsState, { timeMs }: EntryContext, caller: JobEntry): void {
  const calls = caller.journal?.entries.filter(isOpenCall) ?? [];
  if (calls.length === 0 || state.featureLevel < SUCCESSORS_WAIT_LEVEL) return;
  const origin = originOf(state, caller);
  if ((origin.uniqueKey ?? origin.scheduleId ?? origin.step ?? caller.calledBy) === undefined) return;
  const callers = [caller.jobId, ...callersOf(state, caller)];
  const hasWaitEnded = (state.orphanedJobs.get(caller.jobId)?.awaitedUntilMs ?? Infinity) <= timeMs;

  for (const { jobId, state: outcome } of calls.flatMap(({ children = [] }) => children)) {
    const job = jobId === undefined || outcome !== undefined ? undefined : state.jobs.peek(jobId);
    const lastAttempt = job?.attempts.at(-1);
    if (job === undefined || lastAttempt === undefined || job.finishedAtMs !== undefined) continue;
    if (state.orphanedJobs.get(job.jobId) !== undefined) continue;
    const { killGraceMs, cleanUpTimeoutMs = 0 } = job.terms;
    const waitMs = hasWaitEnded ? 0 : killGraceMs + cleanUpTimeoutMs + MAX_STOPPED_HANDLER_WAIT_MS;
    state.orphanedJobs.set({
      order: state.nextOrder(),
      jobId: job.jobId,
      attempt: lastAttempt.attempt,
      steps: [],
      workerId: lastAttempt.workerId,
      callers,
      origin,
      awaitedUntilMs: timeMs + waitMs,
    });
  }
}

/** Call this when a called job has finished. Returns the handlers whose successors may now go on. */
export function unlistOrphanedJob(state: JobsState, job: JobEntry): ListedHandler[] {
  const orphaned = state.orphanedJobs.get(job.jobId);
  if (orphaned === undefined) return [];
  state.orphanedJobs.delete(orphaned);
  // All jobs of one caller have the same successors, so only the last one needs to wake them.
  if (state.orphanedJobs.hasJobsOf(orphaned.callers[0] ?? '')) return [];
  letJobsLeave(state, orphaned);
  return [orphaned];
}
