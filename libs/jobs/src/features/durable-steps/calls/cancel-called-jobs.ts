// When a job ends, the unfinished jobs of its calls are cancelled. One write creates jobs with consecutive ids, so they
// are found by a range of ids. The jobs that exceed a log entry's work budget are left to a sweep, which stores only
// that range and doesn't need the caller's record.
import { cancelUnfinished } from '../../../life-cycle/cancel.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { JOURNALS_V2_LEVEL } from '../../../model/records/feature-levels.js';
import { parseJobId } from '../../../model/records/jobs/job-id.js';
import { FINAL_JOB_STATES } from '../../../model/records/jobs/job.js';
import type { JobId } from '../../../model/records/jobs/job.js';
import type { CalledBy, Journal } from '../../../model/records/journals/journal.js';
import { sweepKey } from '../../../model/records/jobs/sweep.js';
import type { JobRange, SweepTask } from '../../../model/records/jobs/sweep.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { isInRange, joinRanges } from '../../../model/storage/job-range.js';
import { saveProgress, sliceSize } from '../../../services/sweeps/progress.js';
import { callWorkOf } from './call-work.js';
import { releaseForCleanUp } from './held-jobs.js';
import { isAwaited } from './record-outcomes.js';
import { budgetFor } from '../../../model/entry-budget.js';
import { isCleaningUp } from '../../../model/records/jobs/phase.js';

const CALL_ACTIONS = ['terminateCalled', 'cancelCalled'] as const;

/**
 * Cancels the unfinished jobs that a caller no longer waits for. If the caller was cancelled without a grace period, they
 * get none either. The end of its time for cleaning up doesn't shorten theirs.
 */
export function cancelCalledJobs(
  state: JobsState,
  entry: EntryContext,
  caller: JobEntry,
  journal = caller.journal,
): void {
  const action = caller.terminated && journal?.cleanUp?.state !== 'timedOut' ? 'terminateCalled' : 'cancelCalled';
  for (const range of rangesOfWaitingCalls(journal)) {
    const task = { action, name: sweepName(caller.jobId, range.first.slot) } as const;
    const leftEarlier = state.sweeps.get(sweepKey(task))?.remaining;
    cancelSlice(state, entry, task, joinRanges(range, leftEarlier) ?? range);
  }
}

function isSweepOfCalls({ action }: SweepTask): boolean {
  return action === 'cancelCalled' || action === 'terminateCalled';
}

/** Advances the oldest sweeps that cancel called jobs. They share one slice, because many have only a single job. */
export function sweepCalledJobs(state: JobsState, entry: EntryContext): void {
  while (mayVisitMore(state, entry)) {
    const sweep = state.sweeps.oldest;
    if (sweep === undefined || !isSweepOfCalls(sweep)) return;
    cancelSlice(state, entry, sweep, sweep.remaining);
  }
}

/** Whether the job's caller has ended, and a sweep has yet to reach the job. */
export function isLeftToSweep(state: JobsState, job: JobEntry): boolean {
  if (job.calledBy === undefined || state.sweeps.size === 0) return false;
  const name = sweepName(job.calledBy.jobId, job.slot);
  return CALL_ACTIONS.some((action) => {
    const sweep = state.sweeps.get(sweepKey({ action, name }));
    return sweep !== undefined && isInRange(job, sweep.remaining);
  });
}

/**
 * Cancels a ready job that a sweep has yet to reach, so that no worker gets it. Returns whether it cancelled the job.
 */
export function cancelAheadOfSweep(state: JobsState, entry: EntryContext, job: JobEntry): boolean {
  if (!isLeftToSweep(state, job) || isAwaited(state, job) || isCleaningUp(job)) return false;
  cancel(state, entry, job, false);
  return true;
}

/** Returns one range for each log entry that has created jobs for the calls. */
function rangesOfWaitingCalls(journal: Journal | undefined): Iterable<JobRange> {
  const bySlot = new Map<number, JobRange>();
  for (const { state, cancelled, children = [] } of journal?.entries ?? []) {
    if (state !== 'waiting' && !cancelled) continue;
    for (const { jobId = '' } of children) {
      const id = parseJobId(jobId);
      if (id === undefined) continue;
      const order = { slot: id.slot, index: id.index };
      bySlot.set(id.slot, joinRanges(bySlot.get(id.slot), { first: order, last: order }) as JobRange);
    }
  }
  return bySlot.values();
}

function cancelSlice(state: JobsState, entry: EntryContext, task: SweepTask, range: JobRange): void {
  const work = callWorkOf(state, entry);
  const budget = budgetFor(state, entry, 'calls');
  const { store } = state.jobs;
  const limit = mayVisitMore(state, entry) ? sliceSize(state) - work.visitedJobs : 0;
  const remaining = state.jobs.visitSlice(range, limit, (handle) => {
    const job = store.load(handle);
    entry.subject = job;
    work.visitedJobs += 1;
    budget.spend(job, () => {
      const isOfCaller = job.calledBy !== undefined && sweepName(job.calledBy.jobId, job.slot) === task.name;
      // A caller that has been retried meanwhile may wait for the job again.
      if (isOfCaller && !FINAL_JOB_STATES.has(job.state) && !isAwaited(state, job))
        cancel(state, entry, job, task.action === 'terminateCalled');
    });
    return !budget.isSpent;
  });
  saveProgress(state, task, remaining);
}

function mayVisitMore(state: JobsState, entry: EntryContext): boolean {
  return callWorkOf(state, entry).visitedJobs < sliceSize(state) && !budgetFor(state, entry, 'calls').isSpent;
}

function cancel(state: JobsState, entry: EntryContext, job: JobEntry, withoutGrace: boolean): void {
  const { jobId } = job.calledBy as CalledBy;
  const caller = state.featureLevel >= JOURNALS_V2_LEVEL ? state.jobs.find(jobId) : undefined;
  const cause = caller === undefined || FINAL_JOB_STATES.has(caller.state) ? 'has ended' : 'no longer waits for it';
  cancelUnfinished(state, entry, job, `its caller ${jobId} ${cause}`, withoutGrace);
  releaseForCleanUp(state, entry, job);
}

function sweepName(callerId: JobId, slot: number): string {
  return `${callerId} ${slot}`;
}
