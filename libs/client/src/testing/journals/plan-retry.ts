import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { WireCalledJob, WireJobSpec, WireJournalEntry } from '@synod/wire';
import { invalid } from '../../convert/checks.js';
import { clientError } from '../../errors.js';
import type { JournalRetry } from '../../generated/api-types.js';
import type { TestJob } from '../test-job.js';
import { pendingChild } from './test-calls.js';
import { finishEntry, isStart, isWaiting, winnersOf, type TestJournal } from './test-journal.js';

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
  const resumesCleanUp = uncut.some((entry) => entry.cancelled && (entry.caught || (isCut && !isStart(entry))));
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
  const remaining = uncut.filter((entry) => !reopened.includes(entry));
  const hasReturned = job.state === 'JOB_STATE_SUCCEEDED';
  const openStarts = startsToOpen(journal, remaining).filter(({ cancelled }) => !(resumesCleanUp && cancelled));
  const abandoned = openStarts.filter((start) => isAbandoned(journal, start) || (hasReturned && isWaiting(start)));
  const resumedStarts = openStarts.filter((start) => !abandoned.includes(start) && !start.children.every(hasResult));
  const kept = remaining.filter((entry) => !resumedStarts.includes(entry));
  const calledJobs = [...resumedStarts, ...reopened].flatMap(({ children }) => children);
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
    keptFailures: kept
      .filter((entry) => entry.state === 'JOURNAL_ENTRY_STATE_FAILED' && !openStarts.includes(entry))
      .map(({ name }) => name),
    ...(returned.length > 0 && { returnedMessages: returned.length }),
    ...(resumesCleanUp && { resumesCleanUp }),
    ...(hasLaterPayload && { payloadNotice: PAYLOAD_NOTICE }),
  };

  function apply(): void {
    // A reopened step or wait is removed, and starts again when the handler reaches it. A reopened call keeps its
    // entry, which holds the ids of the called jobs.
    const updated = remaining.map((entry) => {
      if (!openStarts.includes(entry)) return entry;
      return abandoned.includes(entry) ? { ...reopenedCall(entry), children: entry.children } : reopenedCall(entry);
    });
    journal.entries = [...updated, ...reopened.filter(({ children }) => children.length > 0).map(reopenedCall)];
    journal.passedOn = undefined;
    journal.mailbox.unshift(...returned);
    journal.roomFactor = 1;
    if (isCut) {
      journal.scope = randomUUID();
      journal.settlePath();
    }
    for (const { jobId } of abandoned.flatMap(({ children }) => children)) journal.abandonedJobIds.add(jobId);
    forgetRejections(journal, entries);
    journal.publishedPosition = '0';
    // A cut may remove the entries for which `patched` was false, so the handler asks again.
    if (isCut) for (const [name, isPatched] of journal.patches) if (!isPatched) journal.patches.delete(name);
    if (isCut && fromEntry === undefined) {
      journal.keptSignals.clear();
      journal.patches.clear();
      journal.published = undefined;
    }
  }

  return { summary: entries.length === 0 && !hasLaterPayload ? undefined : summary, retriedJobIds, apply };
}

/** Lists the `start` entries whose outcomes the handler has yet to get, if only the entries `remaining` are kept. */
function startsToOpen(journal: TestJournal, remaining: readonly WireJournalEntry[]): WireJournalEntry[] {
  const selected = winnersOf(remaining, 'WINNER_KIND_CALL');
  return remaining.filter(isStart).filter((start) => {
    if (isWaiting(start) || start.cancelled) return true;
    return start.state === 'JOURNAL_ENTRY_STATE_FAILED' && !isAbandoned(journal, start) && !selected.has(start.name);
  });
}

function isAbandoned({ abandonedJobIds }: TestJournal, { children }: WireJournalEntry): boolean {
  return children.some(({ jobId }) => abandonedJobIds.has(jobId));
}

/** A signal stays given for selects. But a rejection goes with the selects that it has failed, so that it can be corrected. */
function forgetRejections({ entries, keptSignals }: TestJournal, before: readonly WireJournalEntry[]): void {
  const stillUsed = winnersOf(entries, 'WINNER_KIND_SIGNAL');
  for (const name of winnersOf(before, 'WINNER_KIND_SIGNAL')) {
    if (!stillUsed.has(name) && keptSignals.get(name)?.signal?.rejected) keptSignals.delete(name);
  }
}

/** Whether a step or a wait has not succeeded, and the handler has not gone on from it. */
function mayReopen(entry: WireJournalEntry): boolean {
  if (isStart(entry)) return false;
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
  if (children.every(hasResult) && !isStart(call)) finishEntry(reopened);
  return reopened;
}
