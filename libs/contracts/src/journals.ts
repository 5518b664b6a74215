import { awaitedEntry, hidesJournal, journalWithoutValues, withoutSecretResults } from '@synod/jobs';
import type { JobRecord, Journal, JournalEntry, JournalWriteResult, KeptSignal } from '@synod/jobs';
import { ENUM_NAMES } from '@synod/wire';
import type { WireJournalAnswerInput, WireJournalEntryInput, WireJournalInput } from '@synod/wire';
import { bytesFromBase64 } from './base64.js';
import { jobStates } from './enums.js';

/** Converts a job's journal for API responses. Returns undefined if the journal has nothing to show. */
export function journalToWire({ spec, journal }: Pick<JobRecord, 'spec' | 'journal'>): WireJournalInput | undefined {
  if (journal === undefined || journal.entries.length + journal.keptSignals.length === 0) return undefined;
  const hidden = hidesJournal(spec);
  const { entries, keptSignals, waitsFor } = hidden ? journalWithoutValues(journal) : withoutSecretResults(journal);
  return { entries: [...entries.map(journalEntryToWire), ...keptSignals.map(keptSignalToWire)], waitsFor, hidden };
}

/** Reduces a journal to what a table shows: the entry that the job waits for, without its children. */
export function journalSummary(journal: Journal): Journal {
  const awaited = awaitedEntry(journal);
  if (awaited === undefined) return { entries: [], keptSignals: [] };
  const { children: _, ...entry } = awaited;
  return { entries: [entry], keptSignals: [], waitsFor: entry.name };
}

/** Converts the entries that an attempt gets with its assignment. Interrupted steps are left out, and so run again. */
export function replayedEntriesToWire({ entries }: Journal): WireJournalEntryInput[] {
  return entries.filter(({ state }) => state !== 'interrupted').map(journalEntryToWire);
}

export function journalEntryToWire(entry: JournalEntry): WireJournalEntryInput {
  return {
    name: entry.name,
    kind: ENUM_NAMES.JournalEntryKind[entry.kind],
    state: ENUM_NAMES.JournalEntryState[entry.state],
    attempt: entry.attempt,
    startedAtMs: entry.startedAtMs,
    finishedAtMs: entry.finishedAtMs,
    value: entry.value,
    error: entry.error,
    untilMs: entry.untilMs,
    prompt: entry.prompt,
    signal: entry.signal,
    children: entry.children?.map(({ jobId, state, result, error }) => ({
      jobId,
      state: state && jobStates.toWire[state],
      result: bytesFromBase64(result),
      error,
    })),
  };
}

function keptSignalToWire({ name, signal }: KeptSignal): WireJournalEntryInput {
  return {
    name,
    kind: ENUM_NAMES.JournalEntryKind.signal,
    state: ENUM_NAMES.JournalEntryState.kept,
    startedAtMs: signal.atMs,
    value: signal.data,
    signal: { ...signal, data: '' },
  };
}

export function journalAnswerToWire(sequence: string, result: JournalWriteResult): WireJournalAnswerInput {
  return { sequence, outcome: ENUM_NAMES.JournalOutcome[result.outcome], message: result.message };
}
