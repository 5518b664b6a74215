import { finishWait, finishWaitIfDue } from '../../../life-cycle/journal-waits.js';
import type { CommandEnvelope } from '../../../model/commands/commands.js';
import type { SignalOutcome, StoredReply } from '../../../model/commands/replies.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import {
  findSignal,
  keptSignalBytes,
  MAX_KEPT_SIGNAL_BYTES,
  MAX_KEPT_SIGNALS,
  signalsOf,
} from '../../../model/records/journals/journal-signals.js';
import { utf8Length } from '../../../model/records/journals/journal-sizes.js';
import { findEntry } from '../../../model/records/journals/journal.js';
import type { Journal, KeptSignal } from '../../../model/records/journals/journal.js';
import { isSameSignal } from '../../../model/records/workflows/signal.js';
import type { SignalHandler } from '../../../model/records/workflows/signal.js';
import { findUsedSignal } from '../../../model/records/journals/used-signals.js';
import { refuseOverBudget } from '../../backlog/limits.js';
import { refuseOverMemory } from '../../backlog/memory-limits.js';
import { isOpenSelect, winnersOf } from '../../../model/records/journals/selects.js';
import { innerKeyOf, isKnownInnerKey, rememberInnerKey } from '../../signals/inner-signal-keys.js';
import { settleSelects } from '../outcomes/choose-winner.js';
import { withSignal } from '../outcomes/signal-outcome.js';
import { findRecipient, hasRoomFor, journalOf, keysOf, rememberKey, storeJournal, takesSignals } from './recipient.js';
import type { Recipient } from './recipient.js';
import { lastingKeyOf, makeRoomForLastingKey, rememberLastingKey } from './lasting-keys.js';
import { freeJournalBytes } from '../../../model/records/journals/journal-limits.js';

/** Gives a signal to a job's handler. Each name accepts one signal, until a retry removes it from the journal. */
export function signalHandler(
  state: JobsState,
  entry: EntryContext,
  command: SignalHandler,
  { principal, stampMs }: CommandEnvelope,
): StoredReply {
  const { jobId, part, name, key, hasUserKey, rejected, data, reason, sender } = command;
  const recipient = findRecipient(state, jobId, part);
  if (recipient === undefined) return { type: 'refused', refusal: { code: 'jobUnknown', jobId } };
  if (key !== undefined && keysOf(recipient).includes(key)) return replyOf(recipient, name, 'repeated');
  const { job, place } = recipient;
  // A handler may get any number of signals, so generated keys would crowd the users' keys out. The note of an outer
  // step keeps its handler's keys through every retry.
  const isOuterStep = place !== undefined && place.parent.part === undefined && place.parent.parts.steps.length > 0;
  const innerKey = place && hasUserKey && !isOuterStep ? innerKeyOf(state, place.parent, place.index, key) : undefined;
  if (isKnownInnerKey(innerKey)) return replyOf(recipient, name, 'repeated');
  const lastingKey = lastingKeyOf(state, recipient, command);
  if (lastingKey && state.keys.has(lastingKey.key, state.timeMs)) return replyOf(recipient, name, 'repeated');
  if (!takesSignals(recipient)) return { type: 'jobSignalled', outcome: 'ended' };
  const keyRefusal = lastingKey && makeRoomForLastingKey(state, lastingKey);
  if (keyRefusal !== undefined) return keyRefusal;
  const wait = findEntry(job?.journal, name);
  // The timeout may have passed, although the leader has not fired its timer yet.
  if (job !== undefined && wait?.kind === 'signal') finishWaitIfDue(state, entry, job, wait);

  // The state machine's time stands still while a restored cluster is held, so the command's timestamp may be later.
  const atMs = Math.max(entry.timeMs, stampMs);
  const signal = { rejected, data, reason, sender, principal, atMs, ...(hasUserKey && key !== undefined && { key }) };
  const obstacle = obstacleOf(journalOf(recipient), { name, signal });
  // If this request came again after a restart, its key would otherwise pass for a new one.
  if (obstacle === 'repeated') rememberKey(state, recipient, signal.key);
  if (obstacle === 'repeated' && lastingKey) rememberLastingKey(state, entry.slot, lastingKey);
  if (obstacle !== undefined) return replyOf(recipient, name, obstacle);
  if (job !== undefined && wait?.kind === 'signal' && wait.state === 'waiting') {
    finishWait(state, entry, job, withSignal(wait, signal));
  } else {
    const refusal = keepSignal(state, recipient, { name, signal });
    if (refusal !== undefined) return refusal;
  }
  rememberKey(state, recipient, key);
  rememberInnerKey(state, innerKey);
  if (lastingKey) rememberLastingKey(state, entry.slot, lastingKey);
  if (job !== undefined) settleSelects(state, entry, job);
  const journal = journalOf(recipient);
  const isKept =
    journal.keptSignals.some((kept) => kept.name === name) && !winnersOf(journal.entries, 'signal').has(name);
  return replyOf(recipient, name, isKept ? 'kept' : 'delivered');
}

/** Returns why a handler with this journal can't be given the signal, or undefined if it can. */
function obstacleOf(journal: Journal, { name, signal }: KeptSignal): SignalOutcome | undefined {
  const found = findEntry(journal, name);
  const wait = found?.kind === 'signal' ? found : undefined;
  // An interrupted step has no outcome, so new code may use its name for a signal. A select needs no entry of that name.
  const isOtherEntry = found !== wait && found?.state !== 'interrupted';
  if (isOtherEntry && !journal.entries.some(({ signals }) => signals?.includes(name))) return 'nameTaken';
  const earlier = findSignal(journal, name);
  if (earlier !== undefined) return isSameSignal(earlier, signal) ? 'repeated' : 'conflict';
  if (wait !== undefined && wait.state !== 'waiting') return 'ended';
  const used = findUsedSignal(journal, { name, signal });
  if (used !== undefined && signal.key === undefined) return 'usedBefore';
  if (used !== undefined && signal.key === used.key) return 'repeated';
  // A signal without data is never too large, so that a job with a full journal can still be approved or rejected.
  if (signal.data !== '' && utf8Length(signal.data) > freeJournalBytes(journal)) return 'tooLarge';
  return undefined;
}

/**
 * Adds a signal to the kept ones, or returns why there is no room for it. A full backlog refuses it unless a select waits
 * for it, because an early signal doesn't help a job to finish.
 */
function keepSignal(state: JobsState, recipient: Recipient, given: KeptSignal): StoredReply | undefined {
  const before = journalOf(recipient);
  const keptSignals = [...before.keptSignals, given];
  const journal = { ...before, keptSignals };
  const isWithinLimits =
    keptSignals.length <= MAX_KEPT_SIGNALS && keptSignalBytes(keptSignals) <= MAX_KEPT_SIGNAL_BYTES;
  if (!isWithinLimits || !hasRoomFor(recipient, journal)) return { type: 'jobSignalled', outcome: 'noRoom' };
  const bytes = keptSignalBytes([given]);
  const isAwaited = before.entries.some((it) => isOpenSelect(it) && it.signals?.includes(given.name));
  const refusal = isAwaited ? undefined : (refuseOverBudget(state, bytes) ?? refuseOverMemory(state, bytes));
  if (refusal === undefined) storeJournal(state, recipient, journal);
  return refusal;
}

/** If the signal is kept while the handler waits for another signal, the reply names the awaited signal. */
function replyOf(recipient: Recipient, name: string, outcome: SignalOutcome): StoredReply {
  const journal = journalOf(recipient);
  const isKept = journal.keptSignals.some((kept) => kept.name === name);
  // A handler that has just come to its wait is not suspended yet.
  const wait = journal.waitsFor === undefined ? journal.entries.at(-1) : findEntry(journal, journal.waitsFor);
  const awaited = wait?.state === 'waiting' ? signalsOf(wait) : [];
  const waitsFor = isKept && !awaited.includes(name) ? awaited[0] : undefined;
  return { type: 'jobSignalled', outcome, ...(waitsFor !== undefined && { waitsFor }) };
}
