import { assert } from '@synod/base';
import { hasCancelledEntry } from '../../life-cycle/clean-up-journal.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import {
  findSignal,
  keptSignalBytes,
  MAX_HANDLER_SIGNAL_KEYS,
  MAX_KEPT_SIGNAL_BYTES,
  MAX_KEPT_SIGNALS,
} from '../../model/records/journals/journal-signals.js';
import { awaitedEntry, isStoppingCall, isSuspensionConsistent } from '../../model/records/journals/journal.js';
import type { Journal } from '../../model/records/journals/journal.js';
import { hasMessageFor } from '../../model/records/journals/mailbox.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { journalLimits } from '../../model/records/journals/journal-limits.js';

/**
 * Checks the invariants of durable steps:
 *
 * - D1: Only a handler job has a journal. Its entries are bounded, have different names, and have an end time and an
 *   error as their states say.
 * - D2: A job is suspended exactly while its journal names an unfinished wait, whose kind and end the job's wait has.
 * - D3: A workflow or array knows which of its child jobs are suspended.
 * - D4: A job's early signals are bounded, and each name has at most one signal. No wait misses a signal that is kept.
 * - D5: Each message is in one place, and in the order of arrival there. No suspended job has a message that it waits for.
 * - D6: Only a cancelled or failed job has a clean-up or cancelled entries. A cancelled job waits only in order to
 *   clean up, and does that after its called jobs have ended.
 * - D7: A select has a winner exactly if it has ended without a cancellation. No suspended select misses a given signal.
 */
export function checkJournals({ jobs }: JobsState): void {
  for (const job of jobs.values()) {
    const { jobId, journal, parts } = job;
    assert(isSuspensionConsistent(job), 'D2 a suspended job waits for an entry of its journal', () => jobId);
    if (journal !== undefined) checkJournal(job, journal);
    if (journal !== undefined) checkSignals(jobId, journal);
    if (journal !== undefined) checkMessages(jobId, journal);
    if (journal !== undefined) checkSelects(jobId, journal);
    checkCleanUp(job);
    if (parts === undefined) continue;
    const suspended = [...parts.live].filter(([, child]) => child.journal?.waitsFor !== undefined);
    const isKnown = suspended.length === parts.suspended.size && suspended.every(([at]) => parts.suspended.has(at));
    assert(isKnown, 'D3 a parent knows its suspended child jobs', () => jobId);
  }
}

function checkMessages(jobId: string, journal: Journal): void {
  const lists = [journal.mailbox, ...journal.entries.map(({ messages }) => messages)].filter((it) => it !== undefined);
  for (const list of lists) {
    const isOrdered = list.every(({ order }, index) => order > (list[index - 1]?.order ?? 0));
    assert(list.length > 0 && isOrdered, 'D5 messages are in the order of their arrival', () => jobId);
  }
  const orders = lists.flat().map(({ order }) => order);
  assert(new Set(orders).size === orders.length, 'D5 a message is in one place', () => jobId);
  const awaited = awaitedEntry(journal);
  assert(awaited === undefined || !hasMessageFor(journal, awaited), 'D5 a message wakes its job', () => jobId);
}

function checkSelects(jobId: string, journal: Journal): void {
  for (const { name, kind, state, cancelled, winner } of journal.entries) {
    const isDecided = (kind === 'select' || kind === 'cancelCall') && state !== 'waiting' && !cancelled;
    assert(isDecided === (winner !== undefined), 'D7 a finished select has a winner', () => `${jobId} ${name}`);
  }
  const isMissed = awaitedEntry(journal)?.signals?.some((name) => findSignal(journal, name) !== undefined);
  assert(isMissed !== true, 'D7 a signal ends the select that waits for it', () => jobId);
}

/** Checks the stored fields that a stopping job's phase is derived from. */
function checkCleanUp({ jobId, state, journal, cancelRequested }: JobEntry): void {
  const isCleaningUp = journal?.cleanUp?.state === 'running';
  if (state === 'waiting' || state === 'ready') {
    assert(cancelRequested === isCleaningUp, 'D6 a cancelled job waits only in order to clean up', () => jobId);
  }
  if (journal?.cleanUp === undefined) {
    assert(!hasCancelledEntry(journal), 'D6 a cancelled entry belongs to a clean-up', () => jobId);
    return;
  }
  const { failure, awaitsCalledJobs } = journal.cleanUp;
  assert(cancelRequested === (state !== 'failed'), 'D6 a job that cleans up counts as being cancelled', () => jobId);
  if (awaitsCalledJobs) {
    const isHeldBack = isCleaningUp && state !== 'ready' && journal.entries.some(isStoppingCall);
    assert(isHeldBack, 'D6 a clean-up waits while its called jobs stop', () => jobId);
  }
  if (!FINAL_JOB_STATES.has(state)) return;
  const final = failure === undefined ? 'cancelled' : 'failed';
  assert(state === final && !isCleaningUp, 'D6 a clean-up ends with its job, in the state of its cause', () => jobId);
}

function checkSignals(jobId: string, { entries, keptSignals, signalKeys = [] }: Journal): void {
  const isBounded = keptSignals.length <= MAX_KEPT_SIGNALS && keptSignalBytes(keptSignals) <= MAX_KEPT_SIGNAL_BYTES;
  assert(isBounded && signalKeys.length <= MAX_HANDLER_SIGNAL_KEYS, 'D4 early signals are bounded', () => jobId);
  const names = [...keptSignals, ...entries.filter(({ kind, cancelled }) => kind === 'signal' && !cancelled)].map(
    ({ name }) => name,
  );
  assert(new Set(names).size === names.length, 'D4 a signal is kept only until its wait', () => jobId);
}

function checkJournal({ jobId, spec, waitsUntilMs }: JobEntry, journal: Journal): void {
  const { entries } = journal;
  assert(spec.task.kind === 'handler', 'D1 only a handler job has a journal', () => jobId);
  // A retry may have removed the clean-up whose room the journal has used.
  const limits = journalLimits(journal, spec.cleanUpTimeoutMs !== undefined);
  const cancelled = entries.filter((entry) => entry.cancelled).length;
  assert(Math.max(cancelled, entries.length - cancelled) <= limits.entries, 'D1 a journal is bounded', () => jobId);
  assert(new Set(entries.map(({ name }) => name)).size === entries.length, 'D1 a name has one entry', () => jobId);
  for (const { name, kind, state, finishedAtMs, error } of entries) {
    const where = () => `${jobId} ${name}`;
    assert((finishedAtMs === undefined) === (state === 'waiting'), 'D1 a finished entry has an end time', where);
    assert(
      (error !== undefined) ===
        (state === 'failed' || state === 'interrupted' || (kind === 'step' && state === 'waiting')),
      'D1 a failure has an error',
      where,
    );
  }
  const awaited = awaitedEntry(journal);
  if (awaited === undefined) return;
  assert(waitsUntilMs === (awaited.untilMs ?? 0), 'D2 a suspended job has the timer of its wait', () => jobId);
}
