import { unreachable } from '@synod/base';
import { refersTo } from '../../life-cycle/attempt-ref.js';
import { cancelWaitingEntries } from '../../life-cycle/clean-up-journal.js';
import { finishWaitIfDue } from '../../life-cycle/journal-waits.js';
import { recordEntry, replaceJournal } from '../../life-cycle/replace-journal.js';
import { refusedWrite, WRITE_ACCEPTED } from '../../model/commands/journal-commands.js';
import type {
  JournalWrite,
  JournalWriteResult,
  SleepWrite,
  WriteJournal,
} from '../../model/commands/journal-commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { findEntry, withEntry } from '../../model/records/journals/journal.js';
import type { JournalEntry, JournalEntryKind } from '../../model/records/journals/journal.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isRecallable } from '../../services/placement/prefetch.js';
import { beginCall, kindOfCall } from './calls/begin-call.js';
import { receiveMessages } from './messages/receive-messages.js';
import { beginSignalWait } from './signals/handler-signals.js';
import { beginCancelCall, beginSelect } from './select/begin-select.js';
import { makeRoomForCalls } from './select/room-for-calls.js';
import { publish } from './publish.js';
import { keepOpenWaitLast, withdrawWait } from './raced-waits.js';
import { recordPatch, settlePatches } from './record-patch.js';
import { recordCancellation } from './record-cancellation.js';
import { recordStep, startOf } from './record-step.js';
import { problemOfValues } from '../../services/values/check-attempts.js';
import { startAttempt } from '../../life-cycle/start-attempt.js';
import { phaseOf } from '../../model/records/jobs/phase.js';

const WRITE_STALE: JournalWriteResult = { outcome: 'stale' };

const KIND_TEXTS: Readonly<Record<JournalEntryKind, string>> = {
  step: 'a step',
  sleep: 'a sleep',
  signal: 'a wait for a signal',
  call: 'a call of one job',
  callAll: 'a call of a list of jobs',
  receive: 'a wait for messages',
  start: 'the start of a call',
  select: 'a select',
  cancelCall: 'the cancellation of a call',
};

/** The kinds of writes and entries that only workers with the feature `journalsV3` know. */
const V3_KINDS: ReadonlySet<string> = new Set(['start', 'select', 'cancelCall', 'publish', 'patch']);

/** Applies a worker's journal writes, one by one. A write counts only with the fencing token of an active attempt. */
export function writeJournal(state: JobsState, entry: EntryContext, { workerId, writes }: WriteJournal): StoredReply {
  return { type: 'journalWritten', results: writes.map((write) => applyWrite(state, entry, workerId, write)) };
}

function applyWrite(state: JobsState, entry: EntryContext, workerId: string, write: JournalWrite): JournalWriteResult {
  entry.subject = write;
  const job = state.jobs.find(write.jobId);
  const attempt = job?.activeAttempt;
  if (job === undefined || attempt?.workerId !== workerId || !refersTo(write, attempt)) return WRITE_STALE;
  const isBeforeStart = write.entry.kind === 'step' && write.entry.beforeStart && isRecallable(state, job);
  if (job.state === 'assigned' && !isBeforeStart)
    startAttempt(state, entry, job, attempt, startOf(entry, attempt, write.entry));
  const { task, mode } = job.spec;
  if (task.kind !== 'handler') return refusedWrite('only a handler job can have durable steps');
  const written = write.entry;
  if (mode === 'atMostOnce' && written.kind !== 'publish') {
    return refusedWrite('durable steps run a handler again, which mode atMostOnce forbids: choose another mode');
  }
  const { revision, journal: before } = job;
  const result = applyToJournal(state, entry, job, attempt, write);
  keepOpenWaitLast(state, entry, job, write, before);
  const { journal } = job;
  if (journal !== undefined && !journal.needsV3 && V3_KINDS.has(kindOf(written))) {
    replaceJournal(state, job, { ...journal, needsV3: true });
  }
  // The job is still waiting, and the step is removed again before a change of the job is applied.
  if (isBeforeStart) job.revision = revision;
  return result;
}

function kindOf(written: JournalWrite['entry']): string {
  if (written.kind === 'cancelled') return written.entryKind;
  return written.kind === 'call' ? kindOfCall(written) : written.kind;
}

function applyToJournal(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  attempt: AttemptEntry,
  { entry: written, openWait }: JournalWrite,
): JournalWriteResult {
  if (written.kind === 'publish') return publish(state, entry, job, written);
  if (written.kind === 'patch') return recordPatch(state, job, written);
  const found = findEntry(job.journal, written.name);
  // An interrupted step has no outcome, so new code may use its name for anything.
  const stored = found?.state === 'interrupted' ? undefined : found;
  if (written.kind === 'caught') return recordCatch(state, job, stored);
  if (written.kind === 'withdrawn') return withdrawWait(state, job, stored);
  if (written.kind === 'cancelled') return recordCancellation(state, entry, job, written, stored);
  const kind = written.kind === 'call' ? kindOfCall(written) : written.kind;
  if (stored !== undefined && stored.kind !== kind) {
    return refusedWrite(
      `"${written.name}" is ${KIND_TEXTS[stored.kind]} in the job's journal, but the handler now uses it for ${KIND_TEXTS[kind]}: give that a new name`,
    );
  }
  const foreign = written.kind === 'step' && written.valueRef && problemOfValues(state, job, [written.valueRef]);
  if (foreign) return refusedWrite(`the step "${written.name}" ${foreign}`);
  // The worker may not have learned of the cancellation yet. No wait that its attempt starts may delay the clean-up.
  if (phaseOf(job) === 'interrupting' && kind !== 'step') {
    return recordCancellation(state, entry, job, { name: written.name, entryKind: kind }, stored);
  }
  if (kind === 'start' || kind === 'select' || kind === 'cancelCall') makeRoomForCalls(state, job, written.name);
  const result = record(state, entry, job, attempt, written, stored);
  // A wait that begins beside a step says nothing about that step, and older code may have the same wait.
  if (stored === undefined && written.name !== openWait) settlePatches(state, job, written.name);
  if (phaseOf(job) === 'interrupting') cancelWaitingEntries(state, entry, job);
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
  written: Exclude<JournalWrite['entry'], { kind: 'caught' | 'cancelled' | 'publish' | 'patch' | 'withdrawn' }>,
  stored: JournalEntry | undefined,
): JournalWriteResult {
  switch (written.kind) {
    case 'step':
      return recordStep(state, entry, job, attempt, written, stored);
    case 'sleep':
      return stored === undefined ? beginSleep(state, entry, job, written) : WRITE_ACCEPTED;
    case 'signal':
      return beginSignalWait(state, entry, job, written, stored);
    case 'call':
      return beginCall(state, entry, job, written, stored);
    case 'receive':
      return receiveMessages(state, entry, job, written, stored);
    case 'select':
      return beginSelect(state, entry, job, written, stored);
    case 'cancelCall':
      return beginCancelCall(state, entry, job, written, stored);
    default:
      return unreachable(written);
  }
}

function recordCatch(state: JobsState, job: JobEntry, stored: JournalEntry | undefined): JournalWriteResult {
  if (stored?.state === 'failed' && !stored.caught) {
    replaceJournal(state, job, withEntry(job.journal, { ...stored, caught: true }));
  }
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
