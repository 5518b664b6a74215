import { count, flag, only, optional, text, word } from '../../record-declarations/cells.js';
import { choice, list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { fencingToken, jobSpec } from '../records/job.js';
import { journalError } from '../records/journal.js';

// Everything in this file is available since feature level 13.

const stepWrite = record({
  kind: only('step'),
  name: text,
  durationMs: count,
  /** The step's result, as JSON text. Empty if there is none. */
  value: text,
  /** Set if the step threw an error. */
  error: optional(journalError),
  /** True if the handler has gone on after the error, so that later attempts must get the same error. */
  isCaught: flag,
});
/** Records how a step has ended. */
export type StepWrite = ValueOf<typeof stepWrite>;

const sleepWrite = record({ kind: only('sleep'), name: text, sleepMs: count });
export type SleepWrite = ValueOf<typeof sleepWrite>;

const signalWrite = record({
  kind: only('signal'),
  name: text,
  /** How long to wait. 0 means no limit. */
  timeoutMs: count,
  /** The question to show to the person who gives the signal. May be empty. */
  prompt: text,
});
/** Starts the wait for a signal. */
export type SignalWrite = ValueOf<typeof signalWrite>;

const callWrite = record({
  kind: only('call'),
  name: text,
  specs: list(jobSpec),
  /** True for `callAll`. Otherwise there is exactly one spec. */
  isList: flag,
});
/** Creates child jobs, and starts the wait until all of them have finished. */
export type CallWrite = ValueOf<typeof callWrite>;

const journalWrite = record({
  jobId: text,
  attempt: count,
  fencingToken,
  entry: choice('kind', { step: stepWrite, sleep: sleepWrite, signal: signalWrite, call: callWrite }),
});
/** One step or wait that an attempt records in its job's journal. */
export type JournalWrite = ValueOf<typeof journalWrite>;

export const writeJournalCommand = record({
  type: only('writeJournal'),
  workerId: text,
  incarnation: count,
  writes: list(journalWrite),
});
/**
 * Applies a worker's journal writes in order. Each is accepted or refused by itself, and repeating one changes nothing.
 */
export type WriteJournal = ValueOf<typeof writeJournalCommand>;

export const journalWriteResult = record({
  outcome: word('accepted', 'stale', 'refused', 'noRoom'),
  /** Why the write was refused or had no room, and what to do about it. It is stored, so it must be short. */
  message: optional(text),
});
/**
 * What became of a journal write. It is `stale` if its attempt is not the job's active one. With `noRoom`, the cluster
 * can't take the jobs of a call for now.
 */
export type JournalWriteResult = ValueOf<typeof journalWriteResult>;

export const WRITE_ACCEPTED: JournalWriteResult = { outcome: 'accepted' };

export function refusedWrite(message: string): JournalWriteResult {
  return { outcome: 'refused', message };
}
