import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { WORKFLOW_CORRECTIONS_LEVEL } from '../model/records/feature-levels.js';
import { awaitsKeyToCleanUp } from '../model/records/jobs/phase.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { hasChildren } from '../model/tables/jobs/parents.js';
import type { ParentEntry } from '../model/tables/jobs/parents.js';
import { waitForDelay, waitForUniqueKey } from './begin-wait.js';
import { stopCleanUpClock } from './clean-up-clock.js';
import { openCleanUp, suspendOnStoppingCall } from './clean-up-journal.js';
import { resumeStartDeadlines, waitForStoppedHandlers } from './stopped-handlers.js';
import { noteResumedCaller } from './resumed-callers.js';
import { restartStartTimeout } from './turns.js';

/** The reason for making a job ready. It selects the job's row in {@link READY_CHECKS}. */
export type ReadyCause = 'begin' | 'resume' | 'nextAttempt' | 'givenBack' | 'retry';

/** What may keep a job from becoming ready. The first check that applies makes the job wait. */
export interface ReadyChecks {
  /** The job's delay is not over. */
  readonly delay: boolean;
  /** Another job with its unique key has started. */
  readonly uniqueKey: boolean;
  /** Its clean-up awaits the jobs that it had called. */
  readonly calledJobs: boolean;
  /** It follows a handler that was told to stop, but still runs. A job that skips this is checked when it is assigned. */
  readonly stoppedHandlers: boolean;
}

/** Which checks each cause makes. The state machine decides by this table, so changing it needs a new feature level. */
export const READY_CHECKS: Readonly<Record<ReadyCause, ReadyChecks>> = {
  // A new job has called no jobs.
  begin: { delay: true, uniqueKey: true, calledJobs: false, stoppedHandlers: true },
  // The job's wait is over, or its attempt has ended so that the next one can go on or clean up.
  resume: { delay: false, uniqueKey: true, calledJobs: true, stoppedHandlers: true },
  // An attempt has failed or was lost, and there is no back-off. The job has started, so it holds its key.
  nextAttempt: { delay: false, uniqueKey: false, calledJobs: false, stoppedHandlers: false },
  // A worker has returned a prefetched job, which gets back its place in the queue.
  givenBack: { delay: false, uniqueKey: false, calledJobs: false, stoppedHandlers: false },
  // A manual retry is refused if the job's key is taken, unless the job may share that key. See `joinKey`.
  retry: { delay: false, uniqueKey: false, calledJobs: false, stoppedHandlers: false },
};

/**
 * Makes a job ready to be assigned to a worker, or makes it wait and returns false. A workflow, array or broadcast only
 * runs child jobs and needs no worker itself, so it goes straight to `running`.
 */
export function makeReady(state: JobsState, entry: EntryContext, job: JobEntry, cause: ReadyCause): boolean {
  const checks = READY_CHECKS[cause];
  if (checks.delay && waitForDelay(state, entry, job)) return false;
  if (checks.uniqueKey && state.jobs.unique.isBlocked(job)) {
    waitForUniqueKey(state, entry, job);
    return false;
  }
  const hasCleanUp = job.journal?.cleanUp !== undefined;
  if (checks.calledJobs && hasCleanUp && suspendOnStoppingCall(state, entry, job)) return false;
  const hasStoppedHandlers = state.workers.stoppedHandlers.size > 0;
  if (checks.stoppedHandlers && hasStoppedHandlers && waitForStoppedHandlers(state, entry, job)) return false;

  if (hasCleanUp && awaitsKeyToCleanUp(job)) openCleanUp(state, entry, job, job.journal?.cleanUp?.failure);
  if (hasChildren(job)) startParent(state, entry, job);
  // A retried job has been ready since it left the finished jobs.
  else if (job.state !== 'ready') state.jobs.move(job, 'ready');
  if (hasCleanUp) stopCleanUpClock(state, entry, job);
  noteResumedCaller(entry, job);
  return true;
}

/** Lets a job go on after a wait or an attempt. It becomes ready, unless it now has to wait for something else. */
export function resumeJob(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.waitReason === 'overlap') restartStartTimeout(job, entry.timeMs);
  if (job.waitReason === 'stoppedHandler') resumeStartDeadlines(entry, job);
  if (makeReady(state, entry, job, 'resume')) emitJobEvent(entry, job, { type: 'jobReady', jobId: job.jobId });
}

function startParent(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, spec } = parent;
  const timeoutMs = parts.steps.length > 0 ? spec.startToCloseTimeoutMs : 0;
  parts.deadlineMs = timeoutMs === 0 ? 0 : entry.timeMs + timeoutMs;
  if (state.featureLevel >= WORKFLOW_CORRECTIONS_LEVEL) parts.startedAtMs = 0;
  state.jobs.move(parent, 'running');
  state.parents.addRunning(parent);
  state.parents.changed.add(parent);
  state.parents.childMoved(parent, 'running');
}
