import { count, only, optional, text, texts, word } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { signalRecord } from './signal.js';
import type { WaitReason } from './wait-reasons.js';

// Everything in this file is available since feature level 13.

export const journalError = record({
  /** The name of the error or of its class. */
  type: text,
  message: text,
  /** What the worker needs to throw a similar error again, as JSON text. May be empty. */
  details: text,
});
export type JournalError = ValueOf<typeof journalError>;

const calledJob = record({
  /** Absent if a retry of the caller has to create the job again. */
  jobId: optional(text),
  /** The job's final state. Absent until the job has finished. */
  state: optional(word('succeeded', 'failed', 'cancelled', 'expired')),
  /** What the job's handler returned, in base64. May be empty. */
  result: text,
  /** Set if the job didn't succeed, or if its result doesn't fit into the caller's journal. */
  error: optional(journalError),
  /** Set if the job's payload is secret. Its result and its error's message are then not shown to users. */
  secret: optional(only(true)),
});
/** A job that a handler has called, as the caller's journal keeps it. */
export type CalledJob = ValueOf<typeof calledJob>;

const journalEntryKind = word('step', 'sleep', 'signal', 'call', 'callAll');
/** The method with which a handler has created an entry. Every kind but `step` is a wait. */
export type JournalEntryKind = ValueOf<typeof journalEntryKind>;

const journalEntryState = word('waiting', 'succeeded', 'failed', 'interrupted');
/**
 * A later attempt gets the value of a `succeeded` entry, and the error of a `failed` one. An `interrupted` step threw
 * an error that ended its attempt, and runs again.
 */
export type JournalEntryState = ValueOf<typeof journalEntryState>;

const journalEntry = record({
  name: text,
  kind: journalEntryKind,
  state: journalEntryState,
  /** The number of the attempt that recorded the entry. */
  attempt: count,
  startedAtMs: count,
  finishedAtMs: optional(count),
  /** A step's result or a signal's data, as JSON text. Empty if there is none. */
  value: text,
  /** Set in the states `failed` and `interrupted`. */
  error: optional(journalError),
  /** When a sleep ends, or when the wait for a signal times out. */
  untilMs: optional(count),
  /** The question to show to the person who gives the signal. */
  prompt: optional(text),
  /** The signal that was given. Its data is in `value` instead. */
  signal: optional(signalRecord),
  /** The jobs of a call, in the order in which the handler listed them. */
  children: optional(list(calledJob)),
});
/** One durable step or wait of a handler. */
export type JournalEntry = ValueOf<typeof journalEntry>;

const keptSignal = record({ name: text, signal: signalRecord });
/** A signal that came before the handler waited for it. */
export type KeptSignal = ValueOf<typeof keptSignal>;

export const journal = record({
  /** The entries, in the order in which they were recorded. No two have the same name. */
  entries: list(journalEntry),
  /** The early signals, in the order of their arrival. Their names and sizes are independent of the entries. */
  keptSignals: list(keptSignal),
  /** The text from which the keys of the job's steps are derived. See `journalScopeOf`. */
  scope: optional(text),
  /** The name of the entry that the job waits for. Set only while the job is suspended. */
  waitsFor: optional(text),
  /** The idempotency keys of the latest signals. They outlast a retry. For a step, its workflow keeps them instead. */
  signalKeys: optional(texts),
});
/** What a job's handler has done so far. A journal is immutable: each change produces a new one. */
export type Journal = ValueOf<typeof journal>;

const callerPlace = record({
  /** The job id of the top-level workflow or array that contains the caller. */
  parent: text,
  /** The index of the caller's step in that workflow, or of its task in that array. */
  index: count,
  /** If that step runs once for each item of a list, the index of the caller's item. */
  item: optional(count),
});
/** The place of a caller in a workflow or array. A retry gives the caller a new job, but keeps its place. */
export type CallerPlace = ValueOf<typeof callerPlace>;

export const calledBy = record({
  /** The job whose handler made the call. */
  jobId: text,
  /** The name of the call in that job's journal. */
  name: text,
  /** The job's position in the call, from 0. */
  index: count,
  /** The number of calls between a submitted job and this job, at least 1. */
  depth: count,
  /** Set if the caller is part of a workflow or array. */
  place: optional(callerPlace),
});
/** Names the call that has created a job. */
export type CalledBy = ValueOf<typeof calledBy>;

export const EMPTY_JOURNAL: Journal = { entries: [], keptSignals: [] };

export function findEntry(journal: Journal | undefined, name: string): JournalEntry | undefined {
  return journal?.entries.findLast((entry) => entry.name === name);
}

/** Returns the entry that a suspended job waits for, or undefined if the job is not suspended. */
export function awaitedEntry(journal: Journal | undefined): JournalEntry | undefined {
  return journal?.waitsFor === undefined ? undefined : findEntry(journal, journal.waitsFor);
}

/** For each kind of wait, the reason with which a job waits while it is suspended on such a wait. */
export const SUSPENSION_REASONS = { sleep: 'sleep', signal: 'signal', call: 'call', callAll: 'call' } as const;

/** Whether a job's reason for waiting agrees with what its journal says that it waits for. */
export function isSuspensionConsistent(job: {
  readonly journal?: Journal | undefined;
  readonly waitReason?: WaitReason | undefined;
}): boolean {
  const { journal, waitReason } = job;
  if (journal?.waitsFor === undefined) return waitReason !== 'sleep' && waitReason !== 'call';
  const wait = awaitedEntry(journal);
  return wait?.state === 'waiting' && wait.kind !== 'step' && SUSPENSION_REASONS[wait.kind] === waitReason;
}

/** Whether the entry is a call that is not over. */
export function isOpenCall({ state, children }: JournalEntry): boolean {
  return state === 'waiting' && children !== undefined;
}

/** Whether a journal has no entries, kept signals or idempotency keys. It may still have a scope. */
export function isEmptyJournal({ entries, keptSignals, signalKeys }: Journal): boolean {
  return entries.length + keptSignals.length === 0 && signalKeys === undefined;
}

/** Whether the handler has recorded a step or a wait. Kept signals don't count. */
export function hasEntries(journal: Journal | undefined): boolean {
  return journal !== undefined && journal.entries.length > 0;
}

/**
 * Returns the journal with `entry` in place of the entry that has the same name. A new entry goes to the end, and so
 * does one that replaces an interrupted step.
 */
export function withEntry(journal: Journal | undefined, entry: JournalEntry): Journal {
  const before = journal ?? EMPTY_JOURNAL;
  const { entries } = before;
  const old = findEntry(before, entry.name);
  if (old === undefined) return { ...before, entries: [...entries, entry] };
  if (old.state === 'interrupted') return { ...before, entries: [...entries.filter((it) => it !== old), entry] };
  return { ...before, entries: entries.map((it) => (it === old ? entry : it)) };
}

export function withoutWaitsFor({ waitsFor: _, ...rest }: Journal): Journal {
  return rest;
}
