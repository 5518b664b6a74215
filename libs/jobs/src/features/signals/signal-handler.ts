import { finishWait, finishWaitIfDue } from '../../life-cycle/journal-waits.js';
import { replaceJournal } from '../../life-cycle/replace-journal.js';
import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { SignalOutcome, StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/job.js';
import {
  findSignal,
  keptSignalBytes,
  MAX_HANDLER_SIGNAL_KEYS,
  MAX_KEPT_SIGNAL_BYTES,
  MAX_KEPT_SIGNALS,
} from '../../model/records/journal-signals.js';
import { journalBytes, MAX_JOURNAL_BYTES, utf8Length } from '../../model/records/journal-sizes.js';
import { EMPTY_JOURNAL, findEntry } from '../../model/records/journal.js';
import type { Journal, KeptSignal } from '../../model/records/journal.js';
import { isSameSignal } from '../../model/records/signal.js';
import type { SignalHandler } from '../../model/records/signal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import { refuseOverBudget } from '../backlog/limits.js';
import { refuseOverMemory } from '../backlog/memory-limits.js';
import { withSignal } from './handler-signals.js';

/** Gives a signal to a job's handler. Each name accepts one signal, until a retry removes it from the journal. */
export function signalHandler(
  state: JobsState,
  entry: EntryContext,
  { jobId, name, key, rejected, data, reason, sender }: SignalHandler,
  { principal, stampMs }: CommandEnvelope,
): StoredReply {
  const job = state.jobs.find(jobId);
  if (job === undefined || hasChildren(job) || job.spec.task.kind !== 'handler' || job.spec.mode === 'atMostOnce') {
    return { type: 'refused', refusal: { code: 'jobUnknown', jobId } };
  }
  if (key !== undefined && job.journal?.signalKeys?.includes(key)) return signalled(job, name, 'repeated');
  if (FINAL_JOB_STATES.has(job.state) || job.cancelRequested) return signalled(job, name, 'ended');
  const wait = findEntry(job.journal, name);
  // The timeout may have passed, although the leader has not fired its timer yet.
  if (wait?.kind === 'signal') finishWaitIfDue(state, entry, job, wait);

  // The state machine's time stands still while a restored cluster is held, so the command's timestamp may be later.
  const signal = { rejected, data, reason, sender, principal, atMs: Math.max(entry.timeMs, stampMs) };
  const journal = job.journal ?? EMPTY_JOURNAL;
  const outcome = outcomeOf(journal, { name, signal });
  if (outcome === 'kept') {
    const bytes = keptSignalBytes([{ name, signal }]);
    const refused = refuseOverBudget(state, bytes) ?? refuseOverMemory(state, bytes);
    if (refused !== undefined) return refused;
    replaceJournal(state, job, withKey({ ...journal, keptSignals: [...journal.keptSignals, { name, signal }] }, key));
  } else if (outcome === 'delivered' && wait !== undefined) {
    replaceJournal(state, job, withKey(journal, key));
    finishWait(state, entry, job, withSignal(wait, signal));
  }
  return signalled(job, name, outcome);
}

/** Decides what becomes of a signal for an unfinished job with this journal. */
function outcomeOf(journal: Journal, given: KeptSignal): SignalOutcome {
  const { name, signal } = given;
  const found = findEntry(journal, name);
  // An interrupted step has no outcome, so new code may use its name for a signal.
  const wait = found?.state === 'interrupted' ? undefined : found;
  if (wait !== undefined && wait.kind !== 'signal') return 'nameTaken';
  const earlier = findSignal(journal, name);
  if (earlier !== undefined) return isSameSignal(earlier, signal) ? 'repeated' : 'conflict';
  if (wait !== undefined && wait.state !== 'waiting') return 'ended';
  // A signal without data is never too large, so that a job with a full journal can still be approved or rejected.
  if (signal.data !== '' && journalBytes(journal) + utf8Length(signal.data) > MAX_JOURNAL_BYTES) return 'tooLarge';
  if (wait !== undefined) return 'delivered';
  const kept = [...journal.keptSignals, given];
  return kept.length > MAX_KEPT_SIGNALS || keptSignalBytes(kept) > MAX_KEPT_SIGNAL_BYTES ? 'noRoom' : 'kept';
}

function withKey(journal: Journal, key: string | undefined): Journal {
  if (key === undefined) return journal;
  return { ...journal, signalKeys: [...(journal.signalKeys ?? []), key].slice(-MAX_HANDLER_SIGNAL_KEYS) };
}

/** If the signal lies unused while the handler waits for another one, the reply names that one. */
function signalled({ journal }: JobEntry, name: string, outcome: SignalOutcome): StoredReply {
  const isKept = journal?.keptSignals.some((kept) => kept.name === name) ?? false;
  const last = journal?.entries.at(-1);
  const wait = journal?.waitsFor === undefined ? last : findEntry(journal, journal.waitsFor);
  const waitsForOther = isKept && wait?.kind === 'signal' && wait.state === 'waiting';
  return { type: 'jobSignalled', outcome, ...(waitsForOther && { waitsFor: wait.name }) };
}
