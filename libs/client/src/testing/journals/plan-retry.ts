import { randomUUID } from 'node:crypto';
import type { WireCalledJob, WireJournalEntry } from '@synod/wire';
import { invalid } from '../../convert/checks.js';
import type { JournalRetry } from '../../generated/api-types.js';
import type { TestJob } from '../test-job.js';
import { pendingChild } from './test-calls.js';
import { isWaiting } from './test-journal.js';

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

/** @throws SynodClientError `invalidArgument` */
export function planRetry({ job, journal }: TestJob, { fromEntry, fresh = false }: JournalCut): JournalRetryPlan {
  const { entries, binding } = journal;
  if (fresh && fromEntry !== undefined) throw invalid('fromEntry', 'excludes `fresh`: give one of them');
  const isCut = fresh || fromEntry !== undefined || job.state === 'JOB_STATE_SUCCEEDED';
  const cutAt = fromEntry === undefined ? 0 : entries.findIndex(({ name }) => name === fromEntry);
  if (cutAt < 0) throw invalid('fromEntry', `names no entry in the journal of job ${job.jobId}`);
  const last = entries.at(-1);
  const reopened = !isCut && last !== undefined && isUnsuccessfulWait(last) ? last : undefined;
  const kept = (isCut ? entries.slice(0, cutAt) : entries).filter((entry) => entry !== reopened);
  const retriedJobIds = reopened?.children.filter((child) => !hasResult(child)).map(({ jobId }) => jobId) ?? [];
  const keptNames = new Set(binding.filter((entry) => kept.includes(entry)).map(({ name }) => name));
  const summary = {
    kept: [...keptNames],
    removed: entries.map(({ name }) => name).filter((name) => !keptNames.has(name)),
    resumedChildren: 0,
    restartedChildren: 0,
    retriedCalledJobs: retriedJobIds.length,
    recreatedCalledJobs: 0,
  };

  function apply(): void {
    // A reopened wait for a signal is removed, and starts again when the handler reaches it. A reopened call keeps its
    // entry, which holds the ids of the called jobs.
    journal.entries = reopened !== undefined && reopened.children.length > 0 ? [...kept, reopenedCall(reopened)] : kept;
    if (isCut) journal.scope = randomUUID();
    if (isCut && fromEntry === undefined) journal.keptSignals.clear();
  }

  return { summary: entries.length === 0 ? undefined : summary, retriedJobIds, apply };
}

function isUnsuccessfulWait(entry: WireJournalEntry): boolean {
  if (entry.kind === 'JOURNAL_ENTRY_KIND_STEP') return false;
  return isWaiting(entry) || entry.state === 'JOURNAL_ENTRY_STATE_FAILED';
}

function hasResult({ state, error }: WireCalledJob): boolean {
  return state === 'JOB_STATE_SUCCEEDED' && error === null;
}

function reopenedCall({ finishedAtMs: _, ...call }: WireJournalEntry): WireJournalEntry {
  const children = call.children.map((child) => (hasResult(child) ? child : pendingChild(child.jobId)));
  return { ...call, state: 'JOURNAL_ENTRY_STATE_WAITING', error: null, children };
}
