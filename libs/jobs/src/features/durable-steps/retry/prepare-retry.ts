import type { RetryJob } from '../../../model/commands/commands.js';
import { refused } from '../../../model/commands/replies.js';
import type { StoredReply } from '../../../model/commands/replies.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { DURABLE_STEPS_LEVEL } from '../../../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../../../model/records/jobs/job.js';
import type { JobId, JobRecord } from '../../../model/records/jobs/job.js';
import type { Journal } from '../../../model/records/journals/journal.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { refuseOverBudget, refuseOverJobLimit, reopeningGrowth } from '../../backlog/limits.js';
import { refuseOverMemory } from '../../backlog/memory-limits.js';
import { refuseOverCaps } from '../../queues/unfinished-cap.js';
import { findCalledJobs } from './called-jobs.js';
import type { CalledJobsPlan } from './called-jobs.js';
import { planJournalRetry, refusalOfCalledJobs, retryRefusal } from './plan-journal-retry.js';
import { refusalOfExpiredValues } from './expired-values.js';

/** The called jobs that an accepted retry concerns. */
export type PreparedRetry = Pick<CalledJobsPlan, 'jobs' | 'retried'>;

const NOTHING_CALLED: PreparedRetry = { jobs: new Map(), retried: [] };

/** Checks what the retry of a finished job does with journals and called jobs. It changes nothing. */
export function prepareRetry(state: JobsState, job: JobRecord, command: RetryJob): PreparedRetry | StoredReply {
  if (state.featureLevel < DURABLE_STEPS_LEVEL) return NOTHING_CALLED;
  const plan = planJournalRetry(job, command, state.featureLevel);
  if ('code' in plan) return refused(plan);
  const called = lookUpCalledJobs(state, plan.journals, command);
  const missing = new Set(command.missingCalledJobs);
  // The retry's summary warns only of the missing jobs that the command lists, so any other one refuses the retry.
  const isOutdated = [...called.jobs].some(([jobId, found]) => found === undefined && !missing.has(jobId));
  const refusal =
    refusalOfCalledJobs(job.jobId, called) ??
    (isOutdated ? retryRefusal(job.jobId, 'calledJobsChanged') : undefined) ??
    refusalOfExpiredValues(state, job, command, called);
  if (refusal !== undefined) return refused(refusal);
  return refuseWithoutRoom(state, job, called.retried) ?? called;
}

/**
 * Returns why a redrive must skip the job, if it must. A redrive can't read the job history, and its reply can't say which jobs would
 * repeat durable steps or why a job's retry is refused.
 */
export function obstacleToRedrive(
  state: JobsState,
  job: JobEntry,
): 'journals' | 'progressLost' | 'valuesExpired' | undefined {
  if (state.featureLevel < DURABLE_STEPS_LEVEL || (job.journal ?? job.parts) === undefined) return undefined;
  const command = { type: 'retryJob', jobId: job.jobId, ifRevision: undefined } as const;
  const record = job.toRecord();
  const plan = planJournalRetry(record, command, state.featureLevel);
  if ('code' in plan) return plan.code === 'retryRefused' && plan.cause === 'progressLost' ? plan.cause : 'journals';
  if (plan.restartedChildren > 0) return 'journals';
  const called = lookUpCalledJobs(state, plan.journals, command);
  if (called.recreated > 0 || refusalOfCalledJobs(job.jobId, called) !== undefined) return 'journals';
  return refusalOfExpiredValues(state, record, command, called) && 'valuesExpired';
}

function lookUpCalledJobs(state: JobsState, journals: readonly Journal[], command: RetryJob): CalledJobsPlan {
  const mayBeDeleted = (command.lastDeletion ?? 0) < state.deletions.forgottenThroughOrder;
  const usable = mayBeDeleted ? [] : (command.calledJobs ?? []).filter((job) => canBringBack(state, job));
  const fromHistory = new Map<JobId, JobRecord>(usable.map((job) => [job.jobId, job]));
  const search = findCalledJobs(journals, state.featureLevel);
  let step = search.next();
  while (!step.done) step = search.next(state.jobs.peek(step.value)?.toRecord() ?? fromHistory.get(step.value));
  return step.value;
}

function canBringBack(state: JobsState, job: JobRecord): boolean {
  const isCalledJob = job.calledBy !== undefined && state.jobs.isOwnId(job.jobId);
  return isCalledJob && FINAL_JOB_STATES.has(job.state) && !state.deletions.covers(job);
}

function refuseWithoutRoom(state: JobsState, caller: JobRecord, called: readonly JobRecord[]): StoredReply | undefined {
  if (called.length === 0) return undefined;
  const jobs = [caller, ...called];
  const specs = jobs.map(({ spec }) => spec);
  const bytes = jobs.reduce((sum, job) => sum + reopeningGrowth(job), 0);
  return (
    refuseOverJobLimit(state, jobs.length) ??
    refuseOverBudget(state, bytes) ??
    refuseOverMemory(state, bytes) ??
    refuseOverCaps(state, specs)
  );
}
