import { assert } from '@synod/base';
import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import {
  CHILD_REVISIONS_LEVEL,
  DURABLE_STEPS_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
} from '../model/records/feature-levels.js';
import type { JobState } from '../model/records/jobs/job.js';
import { endedAfterCancel } from '../model/records/jobs/phase.js';
import type { ChildPlace } from '../model/records/workflows/workflow.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { hasChildren } from '../model/tables/jobs/parents.js';
import { noteJobEnd, noteWaitEnd } from '../services/notifications/alerts.js';
import { recordFinishedRun } from '../services/run-days/record-days.js';
import { recordFailedWait } from '../services/used-days/take-uses.js';
import { keepValuesOfFinishedJob } from '../services/values/finished-jobs.js';
import { settleCleanUp } from './clean-up-journal.js';
import { beginJob, createJob } from './create-job.js';
import { releaseUniqueKey, wakeSuccessors } from './end-wait.js';
import { setOnFailureScope } from './journal-scope.js';
import { keepFinishedJob, limitKeyOfWorkflow } from './keep-jobs.js';
import { beginNextRuns } from './next-runs.js';
import { onFailureSpec } from './on-failure.js';
import { listOrphanedJobs, unlistOrphanedJob } from './orphaned-jobs.js';
import { rememberJournal } from './remember-journal.js';
import { rememberRun } from './remember-run.js';
import { startExpiryOfKeys } from './reserved-keys.js';
import { hasAwaitedHandler } from './stopped-handlers.js';

/** Ends a job that has no active attempt. A clean-up or the job's parent may change its final state from `wanted`. */
export function finishJob(state: JobsState, entry: EntryContext, job: JobEntry, wanted: JobState): void {
  assert(job.activeAttempt === undefined, 'J4 a finished job has no active attempt', () => job.jobId);
  const final = settleOutcome(state, job, wanted);
  moveToFinished(state, entry, job, final);
  startRetention(state, entry, job);
  settleCalls(state, entry, job);
  if (job.leavesNoRecord) return;
  announceEnd(state, entry, job);
  passTurnOn(state, entry, job);
  submitOnFailureJob(state, entry, job);
}

/** Fails a job that has no active attempt. The reason is stored on the job, since no attempt explains the failure. */
export function failJob(state: JobsState, entry: EntryContext, job: JobEntry, reason: string): void {
  entry.transitions?.note(job, 'cannotRun');
  job.cancelReason = reason;
  finishJob(state, entry, job, 'failed');
}

/** Closes the job's child jobs and its clean-up, and tells its parent. Returns the job's final state. */
function settleOutcome(state: JobsState, job: JobEntry, wanted: JobState): JobState {
  if (hasChildren(job)) {
    job.parts.close();
    job.parts.turn = undefined;
    job.parts.pendingChange = undefined;
    state.parents.removeRunning(job);
  }
  const own = job.journal?.cleanUp === undefined ? wanted : settleCleanUp(state, job, wanted);
  return job.part === undefined ? own : recordInParent(state, job, job.part, own);
}

function recordInParent(state: JobsState, job: JobEntry, place: ChildPlace, wanted: JobState): JobState {
  const final = state.parents.childEnds(job, place, wanted, state.featureLevel);
  if (state.featureLevel < WORKFLOW_CORRECTIONS_LEVEL) return final;
  const parent = state.parents.of(place);
  const { parts } = parent;
  // The job that a retry creates for this child starts from the parent's revision, and must not repeat one of this job's.
  if (state.featureLevel >= CHILD_REVISIONS_LEVEL) parent.revision = Math.max(parent.revision, job.revision);
  rememberRun(parent, place.index, job, final);
  if (place.awaited !== undefined) recordFailedWait(state, parts, place.index, place.awaited);
  if (state.featureLevel >= DURABLE_STEPS_LEVEL) rememberJournal(state.parents, parts, place.index, job, final);
  return final;
}

function moveToFinished(state: JobsState, entry: EntryContext, job: JobEntry, final: JobState): void {
  if (job.waitReason === 'signal') noteWaitEnd(state, job, final);
  state.backlog.remove(job);
  if (job.journal !== undefined) listOrphanedJobs(state, entry, job);
  const mustStay = state.workers.stoppedHandlers.size > 0 && hasAwaitedHandler(state, job.jobId);
  state.jobs.finish(job, final, entry.timeMs, state.nextOrder(), mustStay);
}

/** Decides how long the finished job is kept, and how long its bundles, keys and stored values are. */
function startRetention(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.part === undefined) state.bundles.release(job.spec);
  if (job.terms.uniqueKey !== undefined) startExpiryOfKeys(state, job);
  if (job.parts !== undefined) limitKeyOfWorkflow(state, job);
  keepValuesOfFinishedJob(state, job);
  if (job.terms.keep !== undefined || state.queues.limitsKeptJobs) keepFinishedJob(state, entry, job);
}

/**
 * Lists the job for `advanceCalls` if it has a caller or called jobs. If its caller had ended first, wakes the jobs that
 * were waiting for this job to stop.
 */
function settleCalls(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const hasJournals = job.journal !== undefined || (job.parts?.journalBytes ?? 0) > 0;
  if (job.calledBy !== undefined || hasJournals) (entry.finishedInCalls ??= []).push(job);
  // The caller learns of the outcome after the command. Loading it now makes the current loop's budget pay for that.
  if (job.calledBy !== undefined) state.jobs.find(job.calledBy.jobId);
  if (state.workers.stoppedHandlers.size > 0) wakeSuccessors(state, entry, unlistOrphanedJob(state, job));
}

function announceEnd(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const event = { type: 'jobFinished', jobId: job.jobId, state: job.state } as const;
  emitJobEvent(entry, job, job.firing === undefined ? event : { ...event, scheduleId: job.firing.scheduleId });
  // Notifications treat a workflow, an array or a caller as one job, so child jobs raise no alerts.
  if (job.part === undefined && job.calledBy === undefined) noteJobEnd(state, job);
}

/** Starts the next run of the job's schedule, and ends the wait of the next job with the same unique key. */
function passTurnOn(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.firing !== undefined) {
    recordFinishedRun(state, entry, job, job.firing);
    beginNextRuns(state, entry, job.firing.scheduleId);
  }
  releaseUniqueKey(state, entry, job.terms);
}

function submitOnFailureJob(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const { onFailure } = job.terms;
  const hasFailed = job.state === 'failed' || job.state === 'expired';
  if (onFailure === undefined || !hasFailed || endedAfterCancel(job)) return;
  const spec = state.specs.share(onFailureSpec(state, onFailure, job));
  const { principal, source } = job.submittedBy;
  const followUp = createJob(state, entry, spec, state.jobs.origins.of(principal, source));
  setOnFailureScope(state, followUp, job);
  beginJob(state, entry, followUp);
}
