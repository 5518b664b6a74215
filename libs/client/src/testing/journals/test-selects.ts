import type { WireJournalEntry, WireJournalEntryKind, WireSelect, WireWinner } from '@synod/wire';
import type { TestJob } from '../test-job.js';
import { failureOfCall, isPending } from './test-calls.js';
import { deliverSignal, finishEntry, isStart, isWaiting, newEntry, type TestJournal } from './test-journal.js';
import { messagesFor, takeMessages } from './test-mailbox.js';

const SELECT = 'JOURNAL_ENTRY_KIND_SELECT';
const CANCEL_CALL = 'JOURNAL_ENTRY_KIND_CANCEL_CALL';

/** Begins or repeats a select, which ends at once if one of its sources is there. Returns why it is refused, if it is. */
export function recordSelect(
  { job, journal }: TestJob,
  name: string,
  { timeoutMs, calls, topics, signals }: WireSelect,
  kind: WireJournalEntryKind = SELECT,
): string | undefined {
  const stored = journal.find(name);
  const select = stored ?? newEntry({ name, kind, attempt: job.attempts.length, calls, topics, signals });
  if (stored === undefined) {
    for (const earlier of journal.entries) if (earlier.winner && !winningCall(journal, earlier)) earlier.calls = [];
    if (timeoutMs !== undefined) select.untilMs = String(Number(select.startedAtMs) + Number(timeoutMs));
    const refusal = problemOfSignals(journal, select) ?? journal.add(select);
    if (refusal !== undefined) return refusal;
    for (const signalName of signals) journal.usedSignals.delete(signalName);
    if (topics.length > 0) journal.firstReceive ??= select;
    // A signal or a call would have ended a stored select, had it come before the message.
    if (finishBySignalOrCall(journal, select)) return undefined;
  }
  const refusal = takeMessages(journal, select, 1);
  if (refusal !== undefined) return refusal;
  if (select.messages.length > 0) finishSelect(select, 'WINNER_KIND_MESSAGE');
  else if (timeoutMs === '0') finishSelect(select, 'WINNER_KIND_TIMEOUT');
  return undefined;
}

/** Begins the wait of a `cancelCall`, which is a select of one call. Returns why it is refused, if it is. */
export function recordCancelCall(found: TestJob, name: string, callName: string): string | undefined {
  return recordSelect(found, name, { calls: [callName], topics: [], signals: [] }, CANCEL_CALL);
}

/** Lets a signal or an outcome that has just arrived end the select that waits for it, unless a message came first. */
export function settleSelects(journal: TestJournal): void {
  for (const select of journal.entries.filter(isOpenSelect)) {
    if (messagesFor(journal, select).length === 0) finishBySignalOrCall(journal, select);
  }
}

export function finishSelect(select: WireJournalEntry, kind: WireWinner['kind']): void {
  select.winner = { kind, name: '' };
  finishEntry(select);
}

/** Returns the `start` entry of the call that has ended a select. */
export function winningCall(journal: TestJournal, { winner }: WireJournalEntry): WireJournalEntry | undefined {
  return winner?.kind === 'WINNER_KIND_CALL' ? journal.find(winner.name) : undefined;
}

function isOpenSelect(entry: WireJournalEntry): boolean {
  return isWaiting(entry) && (entry.kind === SELECT || entry.kind === CANCEL_CALL);
}

/** Ends a select with the first of its signals that was given, or else its first finished call. False if it has neither. */
function finishBySignalOrCall(journal: TestJournal, select: WireJournalEntry): boolean {
  for (const name of select.signals) {
    const signal = journal.findSignal(name);
    if (signal === undefined) continue;
    select.winner = { kind: 'WINNER_KIND_SIGNAL', name };
    deliverSignal(select, signal);
    return true;
  }
  const calls = select.calls.flatMap((name) => journal.find(name) ?? []);
  const call = calls.find((entry) => isStart(entry) && !entry.children.some(isPending));
  if (call === undefined) return false;
  const failure = failureOfCall(call);
  if (isWaiting(call)) finishEntry(call, failure);
  select.calls = [call.name];
  select.winner = { kind: 'WINNER_KIND_CALL', name: call.name };
  finishEntry(select, select.kind === SELECT ? failure : null);
  return true;
}

function problemOfSignals(journal: TestJournal, { name, signals }: WireJournalEntry): string | undefined {
  const missed = signals.find((signalName) => {
    const wait = journal.find(signalName);
    return wait?.kind === 'JOURNAL_ENTRY_KIND_SIGNAL' && !isWaiting(wait) && wait.signal === null;
  });
  if (missed === undefined) return undefined;
  return `"${name}" names the signal "${missed}", whose own wait has ended without it: use a new name, or only selects for that signal`;
}
