import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { WireCalledJob, WireJobSpec, WireJournalEntry } from '@synod/wire';
import { invalid } from '../../convert/checks.js';
import { clientError } from '../../errors.js';
import type { JournalRetry } from '../../generated/api-types.js';
import type { TestJob } from '../test-job.js';
import { pendingChild } from './test-calls.js';
import { finishEntry, isWaiting } from './test-journal.js';

const PAYLOAD_NOTICE =
  'The job keeps the payload of the last restart. To start from the submitted payload, submit the job again.';

export interface JournalCut {
  readonly fromEntry?: string | undefined;
  readonly fresh?: boolean | undefined;
}

/** What the retry of a finished job does to its journal. */
export interface JournalRetryPlan {
  /** Undefined if the job has no journal. */
  readonly summary: JournalRetry | undefined;
  /** The called jobs that must run again. */
  readonly retriedJobIds: readonly string[];
  apply(): void;
}

/** @throws SynodClientError `invalidArgument` or `failedPrecondition` */
export function planRetry({ job, spec, journal }: TestJob, { fromEntry, fresh = false }: JournalCut): JournalRetryPlan {
  const { entries, binding } = journal;
  if (fresh && fromEntry !== undefined) throw invalid('fromEntry', 'excludes `fresh`: give one of them');
  const isCut = fresh || fromEntry !== undefined || job.state === 'JOB_STATE_SUCCEEDED';
  const cutAt = fromEntry === undefined ? 0 : entries.findIndex(({ name }) => name === fromEntry);
  if (cutAt < 0) throw invalid('fromEntry', `names no entry in the journal of job ${job.jobId}`);
  const uncut = isCut ? entries.slice(0, cutAt) : entries;
  const resumesCleanUp = uncut.some(({ cancelled, caught }) => cancelled && (caught || isCut));
  const hasRunAllUndos =
    job.cleanUp?.state === 'CLEAN_UP_STATE_FINISHED' || job.cleanUp?.state === 'CLEAN_UP_STATE_OVERLAPPED';
  const isCleanedUp = resumesCleanUp && !isCut && hasRunAllUndos;
  const removesUndos = !resumesCleanUp && entries.some(({ cancelled, caught }) => cancelled && caught);
  const keepsWork = uncut.some(({ kind, children }) => kind === 'JOURNAL_ENTRY_KIND_STEP' || children.length > 0);
  if (isCleanedUp || (removesUndos && keepsWork)) {
    const message = `job ${job.jobId} has cleaned up, so this retry would continue work that was undone: retry with \`fresh\``;
    throw clientError('failedPrecondition', message, { reason: 'JOB_STATE_UNFIT' });
  }
  const reopened = isCut ? [] : entries.filter((entry) => mayReopen(entry) && !(resumesCleanUp && entry.cancelled));
  const kept = uncut.filter((entry) => !reopened.includes(entry));
  const calledJobs = reopened.flatMap(({ children }) => children);
  const retriedJobIds = calledJobs.filter((child) => !hasResult(child)).map(({ jobId }) => jobId);
  const returned = fresh || fromEntry !== undefined ? entries.slice(cutAt).flatMap(({ messages }) => messages) : [];
  const keptNames = new Set(binding.filter((entry) => kept.includes(entry)).map(({ name }) => name));
  const hasLaterPayload = journal.restarts > 0 && !isSamePayload(journal.submitted, spec.handler);
  const summary = {
    kept: [...keptNames],
    removed: entries.map(({ name }) => name).filter((name) => !keptNames.has(name)),
    resumedChildren: 0,
    restartedChildren: 0,
    retriedCalledJobs: retriedJobIds.length,
    recreatedCalledJobs: 0,
    keptFailures: kept.filter(({ state }) => state === 'JOURNAL_ENTRY_STATE_FAILED').map(({ name }) => name),
    ...(returned.length > 0 && { returnedMessages: returned.length }),
    ...(resumesCleanUp && { resumesCleanUp }),
    ...(hasLaterPayload && { payloadNotice: PAYLOAD_NOTICE }),
  };

  function apply(): void {
    // A reopened step or wait is removed, and starts again when the handler reaches it. A reopened call keeps its
    // entry, which holds the ids of the called jobs.
    journal.entries = [...kept, ...reopened.filter(({ children }) => children.length > 0).map(reopenedCall)];
    journal.passedOn = undefined;
    journal.mailbox.unshift(...returned);
    journal.roomFactor = 1;
    if (isCut) journal.scope = randomUUID();
    if (isCut && fromEntry === undefined) journal.keptSignals.clear();
  }

  return { summary: entries.length === 0 && !hasLaterPayload ? undefined : summary, retriedJobIds, apply };
}

/** Whether an entry has not succeeded, and the handler has not gone on from it. */
function mayReopen(entry: WireJournalEntry): boolean {
  // A step without options is stored as failed only once the handler has gone on.
  if (entry.kind === 'JOURNAL_ENTRY_KIND_STEP' && !entry.tries && !entry.cancelled) return false;
  return isWaiting(entry) || (entry.state === 'JOURNAL_ENTRY_STATE_FAILED' && !entry.caught);
}

function isSamePayload(left: WireJobSpec['handler'] | undefined, right: WireJobSpec['handler']): boolean {
  return isDeepStrictEqual(left?.payload, right?.payload) && left?.payloadRef?.sha256 === right?.payloadRef?.sha256;
}

function hasResult({ state, error }: WireCalledJob): boolean {
  return state === 'JOB_STATE_SUCCEEDED' && error === null;
}

function reopenedCall({ finishedAtMs: _, cancelled: _cancelled, ...call }: WireJournalEntry): WireJournalEntry {
  const children = call.children.map((child) =>
    hasResult(child) ? child : { ...child, ...pendingChild(child.jobId) },
  );
  const reopened: WireJournalEntry = { ...call, state: 'JOURNAL_ENTRY_STATE_WAITING', error: null, children };
  // The jobs of a cancelled call may all have succeeded nevertheless.
  if (children.every(hasResult)) finishEntry(reopened);
  return reopened;
}
