import { unreachable } from '@synod/base';
import { refersTo } from '../../life-cycle/attempt-ref.js';
import { finishWaitIfDue } from '../../life-cycle/journal-waits.js';
import { recordEntry } from '../../life-cycle/replace-journal.js';
import { startAttempt } from '../../life-cycle/transitions.js';
import { refusedWrite, WRITE_ACCEPTED } from '../../model/commands/journal-commands.js';
import type {
  JournalWrite,
  JournalWriteResult,
  SleepWrite,
  StepWrite,
  WriteJournal,
} from '../../model/commands/journal-commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { findEntry } from '../../model/records/journal.js';
import type { JournalEntry, JournalEntryKind } from '../../model/records/journal.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { beginCall } from '../calls/begin-call.js';
import { beginSignalWait } from '../signals/handler-signals.js';

const WRITE_STALE: JournalWriteResult = { outcome: 'stale' };

const KIND_TEXTS: Readonly<Record<JournalEntryKind, string>> = {
  step: 'a step',
  sleep: 'a sleep',
  signal: 'a wait for a signal',
  call: 'a call of one job',
  callAll: 'a call of a list of jobs',
};

/** Applies a worker's journal writes, one by one. A write counts only with the fencing token of an active attempt. */
export function writeJournal(state: JobsState, entry: EntryContext, { workerId, writes }: WriteJournal): StoredReply {
  return { type: 'journalWritten', results: writes.map((write) => applyWrite(state, entry, workerId, write)) };
}

function applyWrite(state: JobsState, entry: EntryContext, workerId: string, write: JournalWrite): JournalWriteResult {
  entry.subject = write;
  const job = state.jobs.find(write.jobId);
  const attempt = job?.activeAttempt;
  if (job === undefined || attempt?.workerId !== workerId || !refersTo(write, attempt)) return WRITE_STALE;
  if (job.state === 'assigned') startAttempt(state, entry, job, attempt, startOf(entry, attempt, write.entry));
  const { task, mode } = job.spec;
  if (task.kind !== 'handler') return refusedWrite('only a handler job can have durable steps');
  if (mode === 'atMostOnce') {
    return refusedWrite('durable steps run a handler again, which mode atMostOnce forbids: choose another mode');
  }

  const written = write.entry;
  const found = findEntry(job.journal, written.name);
  // An interrupted step has no outcome, so new code may use its name for anything.
  const stored = found?.state === 'interrupted' ? undefined : found;
  const kind = written.kind === 'call' && written.isList ? 'callAll' : written.kind;
  if (stored !== undefined && stored.kind !== kind) {
    return refusedWrite(
      `"${written.name}" is ${KIND_TEXTS[stored.kind]} in the job's journal, but the handler now uses it for ${KIND_TEXTS[kind]}: give that a new name`,
    );
  }
  const result = record(state, entry, job, attempt, written, stored);
  const wait = written.kind === 'step' ? undefined : findEntry(job.journal, written.name);
  if (wait !== undefined) finishWaitIfDue(state, entry, job, wait);
  return result;
}

/** `stored` is the entry that an earlier write has created under the same name. */
function record(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  attempt: AttemptEntry,
  written: JournalWrite['entry'],
  stored: JournalEntry | undefined,
): JournalWriteResult {
  switch (written.kind) {
    case 'step':
      return stored === undefined ? recordStep(state, entry, job, attempt, written) : WRITE_ACCEPTED;
    case 'sleep':
      return stored === undefined ? beginSleep(state, entry, job, written) : WRITE_ACCEPTED;
    case 'signal':
      return beginSignalWait(state, entry, job, written, stored);
    case 'call':
      return beginCall(state, entry, job, written, stored);
    default:
      return unreachable(written);
  }
}

function recordStep(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  attempt: AttemptEntry,
  written: StepWrite,
): JournalWriteResult {
  const { name, value, error, isCaught } = written;
  const step: JournalEntry = {
    name,
    kind: 'step',
    state: 'succeeded',
    attempt: attempt.attempt,
    startedAtMs: startOf(entry, attempt, written),
    finishedAtMs: entry.timeMs,
    value,
  };
  if (error === undefined) return recordEntry(state, job, step);
  if (isCaught) return recordEntry(state, job, { ...step, state: 'failed', value: '', error });
  const isRepeated = findEntry(job.journal, name)?.attempt === attempt.attempt;
  // An interrupted step is only for display. If it doesn't fit, a refusal would fail a job that may be retried.
  if (!isRepeated) recordEntry(state, job, { ...step, state: 'interrupted', value: '', error });
  return WRITE_ACCEPTED;
}

function beginSleep(
  state: JobsState,
  { timeMs }: EntryContext,
  job: JobEntry,
  written: SleepWrite,
): JournalWriteResult {
  return recordEntry(state, job, {
    name: written.name,
    kind: 'sleep',
    state: 'waiting',
    attempt: job.lastAttemptNumber,
    startedAtMs: timeMs,
    value: '',
    untilMs: timeMs + written.sleepMs,
  });
}

/** Returns when a step or wait began by the cluster's clock, which may differ from the worker's. */
function startOf({ timeMs }: EntryContext, attempt: AttemptEntry, written: JournalWrite['entry']): number {
  return written.kind === 'step' ? Math.max(attempt.assignedAtMs, timeMs - written.durationMs) : timeMs;
}
