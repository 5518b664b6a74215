// The retry of a workflow or array reopens called jobs at once, but creates their callers' new jobs only in turn. If
// the workflow or array finishes before that, nobody claims those called jobs, and they are cancelled.
import { cancelUnfinished } from '../../../life-cycle/cancel.js';
import { budgetFor, budgetFromLevel14 } from '../../../model/entry-budget.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { parseJobId } from '../../../model/records/jobs/job-id.js';
import { FINAL_JOB_STATES } from '../../../model/records/jobs/job.js';
import type { JobId } from '../../../model/records/jobs/job.js';
import { isOpenCall } from '../../../model/records/journals/journal.js';
import { journalsOfNote } from '../../../model/records/journals/kept-journals.js';
import type { JobRange, Sweep } from '../../../model/records/jobs/sweep.js';
import type { ChildrenEntry } from '../../../model/storage/children-entry.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { saveProgress, sliceSize } from '../../../services/sweeps/progress.js';
import { releaseForCleanUp } from './held-jobs.js';
import { findJobAt, findKeptJournal } from './kept-calls.js';

/** Cancels the unclaimed jobs of a finished parent. Those that exceed the log entry's budget are left to sweeps. */
export function cancelUnclaimedJobs(state: JobsState, entry: EntryContext, parts: ChildrenEntry): void {
  const budget = budgetFromLevel14(state, entry, 'calls');
  const jobIds = jobsWithoutOutcome(parts);
  for (const [position, jobId] of jobIds.entries()) {
    if (budget.isSpent) return leaveToSweeps(state, jobIds.slice(position));
    const job = state.jobs.find(jobId);
    if (job !== undefined) budget.spend(job, () => cancelIfRetried(state, entry, job));
  }
}

export function cancelUnclaimedSlice(state: JobsState, entry: EntryContext, sweep: Sweep): void {
  const budget = budgetFor(state, entry, 'calls');
  const remaining = state.jobs.visitSlice(sweep.remaining, sliceSize(state), (handle) => {
    const job = state.jobs.store.load(handle);
    budget.spend(job, () => {
      if (!isClaimedAgain(state, job)) cancelIfRetried(state, entry, job);
    });
    return !budget.isSpent;
  });
  saveProgress(state, sweep, remaining);
}

function jobsWithoutOutcome(parts: ChildrenEntry): JobId[] {
  const indexes = [...parts.notedIndexes()].sort((left, right) => left - right);
  const journals = indexes.flatMap((index) => journalsOfNote(parts.noteOf(index)));
  const calls = journals.flatMap(({ entries }) => entries.filter(isOpenCall));
  const children = calls.flatMap((call) => call.children ?? []);
  return children.flatMap(({ jobId, state }) => (jobId === undefined || state !== undefined ? [] : jobId));
}

/** Starts one sweep for each series of consecutive ids, so that no sweep visits any other job. */
function leaveToSweeps(state: JobsState, jobIds: readonly JobId[]): void {
  const series: { name: JobId; range: JobRange }[] = [];
  for (const jobId of jobIds) {
    const id = parseJobId(jobId);
    if (id === undefined) continue;
    const job = { slot: id.slot, index: id.index };
    const open = series.at(-1);
    if (open?.range.last.slot === job.slot && open.range.last.index + 1 === job.index) {
      open.range = { first: open.range.first, last: job };
    } else {
      series.push({ name: jobId, range: { first: job, last: job } });
    }
  }
  for (const { name, range } of series) saveProgress(state, { action: 'cancelUnclaimed', name }, range);
}

/** Whether another retry has given the job's caller a place again before the sweep has reached the job. */
function isClaimedAgain(state: JobsState, { calledBy }: JobEntry): boolean {
  const place = calledBy?.place;
  return place !== undefined && (findJobAt(state, place) ?? findKeptJournal(state, place)) !== undefined;
}

/** A called job that was never retried has already been cancelled with its caller. */
function cancelIfRetried(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (job.retriedAtMs === 0 || FINAL_JOB_STATES.has(job.state)) return;
  entry.subject = job;
  cancelUnfinished(state, entry, job, 'the workflow or array of its caller has ended', false);
  releaseForCleanUp(state, entry, job);
}
