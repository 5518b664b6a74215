import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import {
  keptSignalBytes,
  MAX_HANDLER_SIGNAL_KEYS,
  MAX_KEPT_SIGNAL_BYTES,
  MAX_KEPT_SIGNALS,
} from '../../model/records/journal-signals.js';
import { MAX_JOURNAL_ENTRIES } from '../../model/records/journal-sizes.js';
import { awaitedEntry, isSuspensionConsistent } from '../../model/records/journal.js';
import type { Journal } from '../../model/records/journal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';

/**
 * Checks the invariants of durable steps:
 *
 * - D1: Only a handler job has a journal. Its entries are bounded, have different names, and have an end time and an
 *   error as their states say.
 * - D2: A job is suspended exactly while its journal names an unfinished wait, whose kind and end the job's wait has.
 * - D3: A workflow or array knows which of its child jobs are suspended.
 * - D4: A job's early signals are bounded, and each name has at most one signal. No wait misses a signal that is kept.
 */
export function checkJournals({ jobs }: JobsState): void {
  for (const job of jobs.values()) {
    const { jobId, journal, parts } = job;
    assert(isSuspensionConsistent(job), 'D2 a suspended job waits for an entry of its journal', () => jobId);
    if (journal !== undefined) checkJournal(job, journal);
    if (journal !== undefined) checkSignals(jobId, journal);
    if (parts === undefined) continue;
    const suspended = [...parts.live].filter(([, child]) => child.journal?.waitsFor !== undefined);
    const isKnown = suspended.length === parts.suspended.size && suspended.every(([at]) => parts.suspended.has(at));
    assert(isKnown, 'D3 a parent knows its suspended child jobs', () => jobId);
  }
}

function checkSignals(jobId: string, { entries, keptSignals, signalKeys = [] }: Journal): void {
  const isBounded = keptSignals.length <= MAX_KEPT_SIGNALS && keptSignalBytes(keptSignals) <= MAX_KEPT_SIGNAL_BYTES;
  assert(isBounded && signalKeys.length <= MAX_HANDLER_SIGNAL_KEYS, 'D4 early signals are bounded', () => jobId);
  const names = [...keptSignals, ...entries.filter(({ kind }) => kind === 'signal')].map(({ name }) => name);
  assert(new Set(names).size === names.length, 'D4 a signal is kept only until its wait', () => jobId);
}

function checkJournal({ jobId, spec, waitsUntilMs }: JobEntry, journal: Journal): void {
  const { entries } = journal;
  assert(spec.task.kind === 'handler', 'D1 only a handler job has a journal', () => jobId);
  assert(entries.length <= MAX_JOURNAL_ENTRIES, 'D1 a journal is bounded', () => jobId);
  assert(new Set(entries.map(({ name }) => name)).size === entries.length, 'D1 a name has one entry', () => jobId);
  for (const { name, state, finishedAtMs, error } of entries) {
    const where = () => `${jobId} ${name}`;
    assert((finishedAtMs === undefined) === (state === 'waiting'), 'D1 a finished entry has an end time', where);
    assert(
      (error !== undefined) === (state === 'failed' || state === 'interrupted'),
      'D1 a failure has an error',
      where,
    );
  }
  const awaited = awaitedEntry(journal);
  if (awaited === undefined) return;
  assert(waitsUntilMs === (awaited.untilMs ?? 0), 'D2 a suspended job has the timer of its wait', () => jobId);
}
