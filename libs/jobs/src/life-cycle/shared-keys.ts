// A failed consumer keeps its messages, and its unique key may have a new job by the time of its retry. The jobs then
// share the key. They take turns, so that no two of them are ever in the middle of their work.
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { FINAL_RETURNS_LEVEL } from '../model/records/feature-levels.js';
import type { JobRecord } from '../model/records/jobs/job.js';
import { EMPTY_JOURNAL } from '../model/records/journals/journal.js';
import type { Journal } from '../model/records/journals/journal.js';
import { hasReceivedInRound, obstacleToMessages, summarizeReceives } from '../model/records/journals/mailbox.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal } from './replace-journal.js';
import { reservedFor } from './reserved-keys.js';
import { waitForUniqueKey } from './begin-wait.js';
import { endWait } from './end-wait.js';

/**
 * Whether a finished job may be retried although its key is taken, because it holds messages that no other job gets.
 * Those of its earlier rounds may be in its payload.
 */
export function mayShareKey(jobsState: JobsState, job: JobRecord | JobEntry): boolean {
  if (job.spec.uniqueForMs !== undefined || reservedFor(jobsState, job.spec) !== undefined) return false;
  const { featureLevel, jobs } = jobsState;
  const { journal, state, firing } = job;
  if (featureLevel < FINAL_RETURNS_LEVEL || state === 'succeeded' || firing !== undefined) return false;
  if (journal === undefined || (journal.mailbox === undefined && !summarizeReceives(journal)?.hasReceived))
    return false;
  const started = jobs.unique.started(job.spec);
  return started === undefined || obstacleToMessages(started.specWithoutPackedPayload) === undefined;
}

/** Prepares the unfinished jobs with this job's key for its retry. Returns false if there are none. */
export function openKeyForRetry(state: JobsState, entry: EntryContext, { terms }: JobEntry): boolean {
  if (state.featureLevel < FINAL_RETURNS_LEVEL) return false;
  const started = state.jobs.unique.started(terms);
  const pending = state.jobs.unique.pending(terms);
  if (started !== undefined) markAsSharing(state, started);
  if (pending?.state === 'ready') {
    entry.transitions?.note(pending, 'blocked');
    waitForUniqueKey(state, entry, pending);
  }
  // The retried job may never end, so the pending job's messages can't wait for that.
  if (pending?.journal?.mailbox !== undefined) markAsSharing(state, pending);
  return started !== undefined || pending !== undefined;
}

/** Makes a job that has just been reopened take turns with the other jobs of its key. */
export function joinKey(state: JobsState, entry: EntryContext, job: JobEntry): void {
  markAsSharing(state, job);
  if (state.jobs.unique.isBlocked(job)) waitForUniqueKey(state, entry, job);
}

/**
 * Lets the next job of the key go first when a job restarts, because a busy or polling consumer is never idle. An older
 * job has the older messages, so it keeps its turn for as long as its rounds receive any.
 */
export function yieldKeyAfterRound(state: JobsState, entry: EntryContext, job: JobEntry, round: Journal): void {
  const next = state.jobs.unique.queued(job.terms);
  if (next === undefined || (job.jobId < next.jobId && hasReceivedInRound(round))) return;
  waitForUniqueKey(state, entry, job);
  endWait(state, entry, next);
}

function markAsSharing(state: JobsState, job: JobEntry): void {
  replaceJournal(state, job, { ...(job.journal ?? EMPTY_JOURNAL), sharesKey: true });
}
