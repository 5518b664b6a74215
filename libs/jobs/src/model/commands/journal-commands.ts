import { added, count, flag, only, optional, text, texts, word } from '../../record-declarations/cells.js';
import { choice, list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { since } from '../../record-declarations/since.js';
import { fencingToken, jobSpec } from '../records/jobs/job.js';
import { journalEntryKind, journalError } from '../records/journals/journal.js';
import { valueRef } from '../records/values/value-ref.js';

// Everything in this file is available since feature level 13, unless it declares a later level.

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
  /** For a step with its own retry policy or timeout, the number of the try that has ended, from 1. */
  tries: added(since(14, count), 'tries'),
  /** With `tries` and `error`, the delay before the next try. Without it, the error is final. */
  retryInMs: added(since(14, count), 'retryInMs'),
  /** Set if the step's result is in the value store. `value` is then empty. */
  valueRef: added(since(14, valueRef), 'valueRef'),
  /** Set if the step is recorded although its prefetched attempt has not started. */
  beforeStart: added(since(17, only(true)), 'beforeStart'),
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
  /** For each spec, the text by which the worker recognizes the job in a replay. */
  fingerprints: added(since(14, texts), 'fingerprints'),
  /** Set for `start`, after which the handler goes on without waiting. */
  isStart: added(since(18, only(true)), 'isStart'),
});
/** Creates child jobs, and starts the wait until all of them have finished. */
export type CallWrite = ValueOf<typeof callWrite>;

const receiveWrite = record({
  kind: only('receive'),
  name: text,
  /** Empty means all topics. */
  topics: texts,
  /** The most messages to take, at least 1. */
  max: count,
  /** How long to wait. Absent means no limit. */
  timeoutMs: optional(count),
});
/** Takes the oldest messages of some topics from the job's mailbox, or starts the wait for one. */
export type ReceiveWrite = ValueOf<typeof receiveWrite>;

const selectWrite = record({
  kind: only('select'),
  name: text,
  /** The names of `start` entries. */
  calls: texts,
  /** Empty means that the select takes no message. */
  topics: texts,
  signals: texts,
  /** How long to wait. Absent means no limit. */
  timeoutMs: optional(count),
});
/** Starts the wait for the first of some started calls, signals and messages. */
export type SelectWrite = ValueOf<typeof selectWrite>;

const cancelCallWrite = record({ kind: only('cancelCall'), name: text, call: text });
/** Cancels the job of the `start` entry `call`, and starts the wait for that job's outcome. */
export type CancelCallWrite = ValueOf<typeof cancelCallWrite>;

const publishWrite = record({
  kind: only('publish'),
  /** Empty, because a job has only one published value. */
  name: text,
  /** JSON text. */
  value: text,
  /** Grows with each `publish` of an attempt. */
  position: count,
});
/** Replaces the state that the handler has made readable. */
export type PublishWrite = ValueOf<typeof publishWrite>;

const patchWrite = record({ kind: only('patch'), name: text, isPatched: flag });
/** Stores an answer of `patched`. */
export type PatchWrite = ValueOf<typeof patchWrite>;

/** Records that the handler goes on after the failed entry `name`. */
const caughtWrite = record({ kind: only('caught'), name: text });

/** Takes back a raced wait whose outcome the handler will never get. */
const withdrawnWrite = record({ kind: only('withdrawn'), name: text });

const cancelledWrite = record({ kind: only('cancelled'), name: text, entryKind: journalEntryKind });
/** Records that the job's cancellation has hit a step or wait. */
export type CancelledWrite = ValueOf<typeof cancelledWrite>;

const journalWrite = record({
  jobId: text,
  attempt: count,
  fencingToken,
  entry: choice('kind', {
    step: stepWrite,
    sleep: sleepWrite,
    signal: signalWrite,
    call: callWrite,
    receive: since(14, receiveWrite),
    caught: since(14, caughtWrite),
    cancelled: since(14, cancelledWrite),
    select: since(18, selectWrite),
    cancelCall: since(18, cancelCallWrite),
    publish: since(18, publishWrite),
    patch: since(18, patchWrite),
    withdrawn: since(19, withdrawnWrite),
  }),
  /** The wait that is open beside steps, and whose outcome the handler has not got. */
  openWait: added(since(19, text), 'openWait'),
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
