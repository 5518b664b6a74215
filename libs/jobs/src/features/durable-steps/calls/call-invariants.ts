import { assert } from '@synod/base';
import type { JobsState } from '../../../model/jobs-state.js';
import { MAX_CALL_DEPTH } from '../../../model/records/journals/call-limits.js';
import { FINAL_JOB_STATES } from '../../../model/records/jobs/job.js';
import { entryBytes } from '../../../model/records/journals/journal-sizes.js';
import { awaitedEntry } from '../../../model/records/journals/journal.js';
import type { CalledBy, JournalEntry } from '../../../model/records/journals/journal.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { CalledCharges } from '../../../model/tables/backlog/called-charges.js';
import { isLeftToSweep } from './cancel-called-jobs.js';
import { countCalledJobs } from './check-call.js';
import { holdsCalledJobs } from './held-jobs.js';
import { awaits } from './record-outcomes.js';
import { journalLimits } from '../../../model/records/journals/journal-limits.js';
import { isCancelledOrCleaningUp } from '../../../model/records/jobs/phase.js';

/**
 * Checks the invariants of calls.
 *
 * - C1: A finished call has the outcomes of all its jobs, and has failed exactly if one of them has an error.
 * - C2: No wake-up is lost. Each job whose outcome a suspended caller lacks is unfinished, and names that caller.
 * - C3: No job outlives its caller. An unfinished called job is awaited, is being cancelled, or was retried by hand.
 * - C4: Calls stay within their limits on jobs, depth and bytes.
 * - C5: The unfinished called jobs are counted by their depth.
 * - C6: A job that waits for its caller will be released or cancelled.
 */
export function checkCalls(state: JobsState): void {
  const counted = new CalledCharges();
  for (const job of state.jobs.values()) {
    checkCaller(state, job);
    if (job.calledBy === undefined || FINAL_JOB_STATES.has(job.state)) continue;
    counted.count(job, 1);
    assert(job.calledBy.depth <= MAX_CALL_DEPTH, 'C4 calls are not nested too deeply', () => job.jobId);
    const isEnding = isCancelledOrCleaningUp(job) || isLeftToSweep(state, job);
    const isWanted = job.retriedAtMs > 0 || awaits(state.jobs.peek(job.calledBy.jobId), job);
    assert(isEnding || isWanted, 'C3 no job outlives its caller', () => job.jobId);
    if (job.waitReason === 'caller') checkHeldJob(state, job, job.calledBy);
  }
  for (let depth = 1; depth <= MAX_CALL_DEPTH; depth += 1) {
    const found = state.backlog.called.at(depth);
    const { jobs, bytes } = counted.at(depth);
    assert(found.jobs === jobs && found.bytes === bytes, 'C5 called jobs are counted by their depth', () => `${depth}`);
  }
}

/** The caller of a workflow's held job may have no job yet. The workflow cancels what is unclaimed at its end. */
function checkHeldJob(state: JobsState, job: JobEntry, { jobId, place }: CalledBy): void {
  const caller = state.jobs.peek(place?.parent ?? jobId);
  const mayRelease = caller && (place === undefined ? hasWaitThatEnds(caller) : !FINAL_JOB_STATES.has(caller.state));
  assert(mayRelease || state.sweeps.size > 0, 'C6 a held job has a caller that will release it', () => job.jobId);
}

function hasWaitThatEnds(job: JobEntry): boolean {
  return job.state === 'waiting' && (holdsCalledJobs(job) || job.nextDueMs !== undefined);
}

function checkCaller(state: JobsState, job: JobEntry): void {
  const { journal } = job;
  const calls = journal?.entries.filter(({ children }) => children !== undefined) ?? [];
  if (calls.length === 0) return;
  const limits = journalLimits(journal, job.terms.cleanUpTimeoutMs !== undefined);
  assert(countCalledJobs(journal) <= limits.calledJobs, 'C4 a job calls a bounded number of jobs', () => job.jobId);
  // A signal that was accepted, its timeout or a cancellation may take a journal beyond its limit.
  const bounded =
    journal?.entries.filter(({ kind, signal, cancelled }) => kind !== 'signal' && !signal && !cancelled) ?? [];
  const bytes = bounded.reduce((sum, entry) => sum + entryBytes(entry), 0);
  assert(bytes <= limits.bytes, 'C4 outcomes fit into the journal', () => job.jobId);
  const awaited = awaitedEntry(journal);
  for (const call of calls) {
    if (call === awaited || awaited?.calls?.includes(call.name)) checkAwaitedCall(state, job, call);
    else if (call.state !== 'waiting' && !call.cancelled) checkFinishedCall(job, call);
  }
}

function checkFinishedCall({ jobId }: JobEntry, { state, children = [] }: JournalEntry): void {
  const isComplete = children.every((child) => child.state !== undefined);
  const hasError = children.some(({ error }) => error !== undefined);
  assert(isComplete && hasError === (state === 'failed'), 'C1 a finished call agrees with its jobs', () => jobId);
}

function checkAwaitedCall(state: JobsState, caller: JobEntry, { children = [] }: JournalEntry): void {
  const pending = children.filter((child) => child.state === undefined);
  assert(pending.length > 0, 'C2 a suspended caller lacks an outcome', () => caller.jobId);
  for (const { jobId = '' } of pending) {
    const job = state.jobs.peek(jobId);
    const willReport = job?.calledBy?.jobId === caller.jobId && !FINAL_JOB_STATES.has(job.state);
    assert(willReport, 'C2 a job that is waited for will report to its caller', () => `${jobId} of ${caller.jobId}`);
  }
}
