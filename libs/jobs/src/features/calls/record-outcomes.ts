import { finishWait } from '../../life-cycle/journal-waits.js';
import { replaceJournal } from '../../life-cycle/replace-journal.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/job.js';
import type { JobRecord } from '../../model/records/job.js';
import { calledJobBytes, journalBytes, MAX_JOURNAL_BYTES } from '../../model/records/journal-sizes.js';
import { awaitedEntry, findEntry, withEntry } from '../../model/records/journal.js';
import type { CalledBy, CalledJob, Journal, JournalEntry } from '../../model/records/journal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { finishedCall, withOutcome } from './outcomes.js';
import type { FinishedJob } from './outcomes.js';

/** Finished jobs by their position in a call. */
type FinishedByIndex = Map<number, FinishedJob>;

/** Stands for a job that can no longer report to its caller. */
const ABANDONED: FinishedJob = {
  state: 'cancelled',
  cancelRequested: true,
  cancelReason: 'its caller ended before it, and its own outcome is unknown',
  attempts: [],
};

/** Whether `caller` is unfinished, has called the job, and still lacks its outcome. */
export function awaits(caller: JobEntry | undefined, { jobId, calledBy }: JobEntry): boolean {
  if (calledBy === undefined || caller === undefined || FINAL_JOB_STATES.has(caller.state)) return false;
  const child = findEntry(caller.journal, calledBy.name)?.children?.[calledBy.index];
  return child?.jobId === jobId && child.state === undefined;
}

/** Whether the job's caller waits for it. The caller is loaded, so that it is unpacked once for all of its jobs. */
export function isAwaited(state: JobsState, job: JobEntry): boolean {
  return job.calledBy !== undefined && awaits(state.jobs.find(job.calledBy.jobId), job);
}

/**
 * Records the outcomes of finished jobs in their callers' journals. Each call is rewritten once for all of its jobs.
 */
export function recordOutcomes(state: JobsState, entry: EntryContext, jobs: readonly JobEntry[]): void {
  const calls = new Map<string, { callerId: string; name: string; finished: FinishedByIndex }>();
  for (const job of jobs) {
    if (job.calledBy === undefined || !isAwaited(state, job)) continue;
    const { jobId: callerId, name, index } = job.calledBy;
    const key = `${callerId} ${name}`;
    const call = calls.get(key) ?? { callerId, name, finished: new Map() };
    call.finished.set(index, job);
    calls.set(key, call);
  }
  for (const { callerId, name, finished } of calls.values()) {
    const caller = state.jobs.find(callerId) as JobEntry;
    entry.subject = caller;
    updateCall(state, entry, caller, findEntry(caller.journal, name) as JournalEntry, finished);
  }
}

/** Whether `caller` is unfinished and has a call that lists the job and is not over, so that a retry of the job counts. */
export function isInOpenCall(
  caller: (Pick<JobRecord, 'state'> & { readonly journal?: Journal | undefined }) | undefined,
  jobId: string,
  { name, index }: CalledBy,
): boolean {
  if (caller === undefined || FINAL_JOB_STATES.has(caller.state)) return false;
  const call = findEntry(caller.journal, name);
  return call?.state === 'waiting' && call.children?.[index]?.jobId === jobId;
}

/**
 * Makes a caller wait again for an unsuccessful job that is retried while the call is still open. Otherwise the call
 * would fail on an error that has been repaired.
 */
export function awaitRetriedJob(state: JobsState, { jobId, calledBy }: JobEntry): void {
  const caller = calledBy && state.jobs.find(calledBy.jobId);
  if (calledBy === undefined || caller === undefined || FINAL_JOB_STATES.has(caller.state)) return;
  const call = findEntry(caller.journal, calledBy.name);
  const child = call?.children?.[calledBy.index];
  if (call?.state !== 'waiting' || child?.jobId !== jobId || child.error === undefined) return;
  const { state: _state, error: _error, ...awaited } = child;
  const children = (call.children ?? []).map((other) => (other === child ? awaited : other));
  replaceJournal(state, caller, withEntry(caller.journal, { ...call, children }));
}

/**
 * Records the outcomes of the jobs that ended while their caller was itself finished. A retry of the caller normally
 * runs those jobs again. Any that it has left would otherwise be awaited forever.
 */
export function recordMissedOutcomes(
  state: JobsState,
  entry: EntryContext,
  caller: JobEntry,
  call: JournalEntry,
): void {
  const finished: FinishedByIndex = new Map();
  for (const [index, child] of (call.children ?? []).entries()) {
    if (child.state !== undefined) continue;
    const job = child.jobId === undefined ? undefined : state.jobs.peek(child.jobId);
    if (job !== undefined && FINAL_JOB_STATES.has(job.state)) finished.set(index, job);
    else if (job?.calledBy?.jobId !== caller.jobId) finished.set(index, ABANDONED);
  }
  updateCall(state, entry, caller, call, finished);
}

/**
 * Records the outcomes that a retried caller has missed, when it is suspended on a call. Normally the worker has just
 * repeated the call's write, which does the same. Without either, the caller could wait forever.
 */
export function checkSuspendedCall(state: JobsState, entry: EntryContext, caller: JobEntry): void {
  const isRetried = caller.retriedAtMs > 0 || caller.part !== undefined;
  const call = isRetried && caller.waitReason === 'call' ? awaitedEntry(caller.journal) : undefined;
  if (call !== undefined) recordMissedOutcomes(state, entry, caller, call);
}

/** Stores the outcomes, and finishes the call if no job is left to wait for. */
function updateCall(
  state: JobsState,
  entry: EntryContext,
  caller: JobEntry,
  call: JournalEntry,
  finished: FinishedByIndex,
): void {
  const children = [...(call.children ?? [])];
  let freeBytes = MAX_JOURNAL_BYTES - journalBytes(caller.journal);
  for (const [index, job] of finished) {
    const before = children[index] as CalledJob;
    const after = withOutcome(before, job, freeBytes, children.length);
    freeBytes -= calledJobBytes(after) - calledJobBytes(before);
    children[index] = after;
  }
  const updated = { ...call, children };
  if (children.every((child) => child.state !== undefined)) finishWait(state, entry, caller, finishedCall(updated));
  else if (finished.size > 0) replaceJournal(state, caller, withEntry(caller.journal, updated));
}
