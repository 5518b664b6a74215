import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { startTimeMs } from '../model/records/jobs/job-times.js';
import type { WaitReason } from '../model/records/jobs/wait-reasons.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { suspendStartTimeout } from './turns.js';

/** Makes a job wait until `untilMs`, when its timer makes it ready. */
export function waitUntil(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  reason: WaitReason,
  untilMs: number,
): void {
  state.jobs.wait(job, reason, untilMs);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason, untilMs });
}

/** Makes a job wait if its start time has not come yet. Returns whether it waits. */
export function waitForDelay(state: JobsState, entry: EntryContext, job: JobEntry): boolean {
  const startMs = startTimeMs(job.terms, job.submittedAtMs, entry.timeMs);
  if (startMs > entry.timeMs) waitUntil(state, entry, job, 'delay', startMs);
  return startMs > entry.timeMs;
}

/** Makes a run wait until the other runs of its schedule let it start. */
export function waitForTurn(state: JobsState, entry: EntryContext, job: JobEntry): void {
  state.jobs.waitForOthers(job);
  suspendStartTimeout(state, job, entry.timeMs);
  emitJobEvent(entry, job, { type: 'jobWaitsForOthers', jobId: job.jobId });
}

export function waitForUniqueKey(state: JobsState, entry: EntryContext, job: JobEntry): void {
  state.jobs.waitForUniqueKey(job);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason: 'uniqueKey', untilMs: 0 });
}

export function waitForCaller(state: JobsState, entry: EntryContext, job: JobEntry): void {
  state.jobs.waitForCaller(job);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason: 'caller', untilMs: 0 });
}

/** Makes a ready item wait until its step gives it a place. */
export function waitForPlace(state: JobsState, entry: EntryContext, job: JobEntry): void {
  entry.transitions?.note(job, 'blocked');
  state.jobs.waitForPlace(job);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason: 'stepFull', untilMs: 0 });
}
