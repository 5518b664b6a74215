import { wakeJob } from '../../life-cycle/journal-waits.js';
import { redefineJob } from '../../life-cycle/redefine-job.js';
import { replaceJournal, resetTries } from '../../life-cycle/replace-journal.js';
import type { CommandEnvelope, PayloadCorrection } from '../../model/commands/commands.js';
import { refused } from '../../model/commands/replies.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import { emitJobEvent } from '../../model/entry-context.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import { onlyPayload, withHandlerPayload } from '../../model/records/jobs/rounds.js';
import type { Journal } from '../../model/records/journals/journal.js';
import { ownValuesOf } from '../../model/records/values/named-values.js';
import { specCharge } from '../../model/storage/charges.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { refuseOverBudget } from '../backlog/limits.js';
import { refuseOverMemory } from '../backlog/memory-limits.js';
import { cutJournal } from '../durable-steps/retry/cut-journal.js';
import { retryStamp } from '../durable-steps/retry-stamp.js';
import { noteWaitEnd } from '../../services/notifications/alerts.js';
import { refuseForeignValues } from '../../services/values/check-specs.js';
import { keepValuesOfFinishedJob } from '../../services/values/finished-jobs.js';
import { isStored } from '../../services/values/uploaders.js';
import { checkFence } from './fence.js';
import { isStopping } from '../../model/records/jobs/phase.js';

type Obstacle = Extract<CommandRefusal, { readonly code: 'payloadUnchangeable' }>['cause'];

/** Returns why the job can't get this payload, or undefined if it can. */
export function refuseCorrection(
  state: JobsState,
  job: JobRecord,
  correction: PayloadCorrection,
  envelope: CommandEnvelope,
): StoredReply | undefined {
  const { jobId } = job;
  const cause = obstacleTo(job, correction);
  if (cause !== undefined) return refused({ code: 'payloadUnchangeable', jobId, cause });
  const spec = withHandlerPayload(job.spec, correction);
  const foreign = refuseForeignValues(state, spec, envelope, job.spec);
  if (foreign !== undefined) return foreign;
  const journal = job.journal && correctedJournal(job.journal, correction, '');
  if (isDeadLetterWithoutValues(state, { ...job, spec, ...(journal && { journal }) }))
    return refused({ code: 'payloadUnchangeable', jobId, cause: 'valuesExpired' });
  const growth = correctionGrowth(job, correction);
  return growth > 0 ? (refuseOverBudget(state, growth) ?? refuseOverMemory(state, growth)) : undefined;
}

/** A dead letter in the state holds its values, but they may have expired while it was in the history. */
export function isDeadLetterWithoutValues(state: JobsState, job: JobRecord): boolean {
  if (job.state !== 'failed' && job.state !== 'expired') return false;
  return !ownValuesOf(job.spec, job).every((value) => isStored(state, value));
}

function obstacleTo(job: JobRecord, { payloadRef, fresh, fencingToken }: PayloadCorrection): Obstacle | undefined {
  const { task } = job.spec;
  if (job.part !== undefined || job.calledBy !== undefined) return 'childJob';
  if (task.kind !== 'handler' || job.parts !== undefined) return 'noHandler';
  if (task.secretPayload && payloadRef !== undefined) return 'secretPayload';
  if (isStopping(job)) return 'cancelling';
  const hasEntries = (job.journal?.entries.length ?? 0) > 0;
  if (fencingToken !== undefined) {
    if (!checkFence(job, fencingToken).current) return 'staleAttempt';
    return hasEntries || fresh ? 'ownJournal' : undefined;
  }
  if (job.state === 'assigned' || job.state === 'running') return 'running';
  return hasEntries && !fresh ? 'journal' : undefined;
}

/** Returns how many bytes a new payload adds to the backlog. */
export function correctionGrowth(
  { spec, state }: Pick<JobRecord, 'spec' | 'state'>,
  correction: PayloadCorrection,
): number {
  if (FINAL_JOB_STATES.has(state)) return 0;
  return Math.max(0, specCharge(withHandlerPayload(spec, correction)) - specCharge(spec));
}

/** Gives the job a payload that {@link refuseCorrection} has accepted. A finished job stays finished. */
export function correctPayload(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  correction: PayloadCorrection,
): void {
  const { jobId, journal: before } = job;
  const spec = withHandlerPayload(job.spec, correction);
  const shared = state.specs.share(spec);
  const journal = before && correctedJournal(before, correction, `${jobId}@${retryStamp(state, entry)}`);
  if (FINAL_JOB_STATES.has(job.state)) {
    redefineJob(state, job, { shared, journal });
    state.jobs.touch(job);
    keepValuesOfFinishedJob(state, job);
  } else {
    // A ready job that needs other workers than before belongs to another class, and so can't keep its place.
    const keepsPlace = job.state !== 'ready' || spec.workerLabels === job.spec.workerLabels;
    redefineJob(state, job, { shared, keepsPlace });
    if (before !== undefined && correction.fresh) startAfresh(state, entry, job, before, journal);
    else if (journal !== before) replaceJournal(state, job, journal);
  }
  emitJobEvent(entry, job, { type: 'jobChanged', jobId, priority: job.priority, queue: spec.queue });
}

/** The new payload counts as the submitted one, so that a copy of a job that has restarted gets it too. */
function correctedJournal(journal: Journal, correction: PayloadCorrection, freshScope: string): Journal {
  const { sharesKey, restarts } = journal;
  const kept = correction.fresh
    ? { ...cutJournal(journal, false, { fresh: true }), scope: freshScope, ...(sharesKey && { sharesKey }) }
    : journal;
  return restarts === undefined ? kept : { ...kept, submitted: onlyPayload(correction) };
}

/** Gives an unfinished job its emptied journal, cancels the jobs that it has called, and ends its handler's wait. */
function startAfresh(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  before: Journal,
  emptied: Journal | undefined,
): void {
  if (job.waitReason === 'signal') noteWaitEnd(state, job, 'cancelled');
  resetTries(job);
  replaceJournal(state, job, emptied);
  (entry.abandonedCalls ??= []).push({ caller: job, journal: before });
  if (before.waitsFor !== undefined) wakeJob(state, entry, job);
}
