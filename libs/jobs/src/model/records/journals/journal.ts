import { added, count, flag, integer, only, optional, text, texts, word } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since, sinceWords } from '../../../record-declarations/since.js';
import { signalRecord } from '../workflows/signal.js';
import { valueRef } from '../values/value-ref.js';
import type { WaitReason } from '../jobs/wait-reasons.js';
import { stoppedHandler } from '../workers/stopped-handler.js';

// Journals are available since feature level 13, and their `added` fields since level 14.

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
  /** The text by which the caller's worker recognizes the job in a replay. Users don't see it. */
  fingerprint: added(since(14, text), 'fingerprint'),
  /** Set if the result is in the value store. `result` is then empty. */
  resultRef: added(since(14, valueRef), 'resultRef'),
});
/** A job that a handler has called, as the caller's journal keeps it. */
export type CalledJob = ValueOf<typeof calledJob>;

const mailboxMessage = record({
  topic: text,
  /** JSON text. May be empty. */
  data: text,
  sentAtMs: count,
  /** Orders the messages of one journal by their arrival, so that a retry can return them to the mailbox in order. */
  order: count,
  /** Set if the message was sent to a unique key, and not to a job's id. */
  byKey: added(since(15, only(true)), 'byKey'),
  /** Set if the data is in the value store. `data` is then empty. */
  dataRef: added(since(15, valueRef), 'dataRef'),
  /** Set once a declared consumer has left the message unread, and has passed it on. */
  wasPassedOn: added(since(16, only(true)), 'wasPassedOn'),
});
/** A message for a job's handler. It is either in the job's mailbox, or in the entry that has received it. */
export type MailboxMessage = ValueOf<typeof mailboxMessage>;

const receiveSummary = record({
  /** The topics of the job's first `receive`. Absent means all topics. */
  topics: optional(texts),
  /** Whether any `receive` of the job has taken a message. */
  hasReceived: flag,
});
/** What a job's `receive` entries have done, as far as it decides whether the job passes unread messages on. */
export type ReceiveSummary = ValueOf<typeof receiveSummary>;

export const journalEntryKind = sinceWords(
  { receive: 14, start: 18, select: 18, cancelCall: 18 },
  word('step', 'sleep', 'signal', 'call', 'callAll', 'receive', 'start', 'select', 'cancelCall'),
);
/**
 * The method with which a handler has created an entry. Every kind but `step` and `start` is a wait. A `start` stays
 * `waiting` until a `select` or `cancelCall` has given its job's outcome to the handler.
 */
export type JournalEntryKind = ValueOf<typeof journalEntryKind>;

/**
 * A later attempt gets the value of a `succeeded` entry, and the error of a `failed` one. An `interrupted` step threw
 * an error that ended its attempt, and runs again.
 */
const journalEntryState = word('waiting', 'succeeded', 'failed', 'interrupted');

const winner = record({
  kind: word('signal', 'call', 'message', 'timeout'),
  /** The name of the signal, or of the call's `start`. */
  name: optional(text),
});
/** What has ended a `select` or a `cancelCall`. */
export type Winner = ValueOf<typeof winner>;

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
  /** Set in the states `failed` and `interrupted`, and for a step that waits for its next try. */
  error: optional(journalError),
  /** When a sleep ends, a wait times out or a step is tried again. */
  untilMs: optional(count),
  /** The question to show to the person who gives the signal. */
  prompt: optional(text),
  /** The signal that was given. Its data is in `value` instead. */
  signal: optional(signalRecord),
  /** The jobs of a call, in the order in which the handler listed them. */
  children: optional(list(calledJob)),
  /** How many tries have ended. Set only for a step with its own retry policy or timeout. */
  tries: added(since(14, count), 'tries'),
  /** Set if the handler has gone on after this entry had failed, or may have. A plain retry keeps such a failure. */
  caught: added(since(14, only(true)), 'caught'),
  /** Set if the entry has failed because the job was cancelled. */
  cancelled: added(since(14, only(true)), 'cancelled'),
  /** The topics that a `receive` or `select` takes. Absent means all for a `receive`, and none for a `select`. */
  topics: added(since(14, texts), 'topics'),
  /** The messages that a `receive` or `select` has taken, oldest first. */
  messages: added(since(14, list(mailboxMessage)), 'messages'),
  /** When the back-off of a waiting step ended. It then takes the place of `untilMs`. */
  dueAtMs: added(since(14, count), 'dueAtMs'),
  /** Set if the step's result is in the value store. `value` is then empty. */
  valueRef: added(since(14, valueRef), 'valueRef'),
  /** How much of the data in `messages` doesn't count towards the journal's size. See `receiveMessages`. */
  exemptBytes: added(since(15, count), 'exemptBytes'),
  /** The names of the `start` entries that a `select` or `cancelCall` waits for. If one has won, only it stays. */
  calls: added(since(18, texts), 'calls'),
  /** The names of the signals that a `select` waits for. */
  signals: added(since(18, texts), 'signals'),
  winner: added(since(18, winner), 'winner'),
  /** Set for a `start` that `cancelCall` or the handler's return has cancelled. A retry doesn't resume its job. */
  abandoned: added(since(18, only(true)), 'abandoned'),
  /** Set for a wait that was open beside steps. A later entry then doesn't show that the handler has gone on from it. */
  raced: added(since(19, only(true)), 'raced'),
});
/** One durable step or wait of a handler. */
export type JournalEntry = ValueOf<typeof journalEntry>;

const keptSignal = record({ name: text, signal: signalRecord });
/** A signal that no `waitForSignal` has taken. It came early, or only selects have got it. */
export type KeptSignal = ValueOf<typeof keptSignal>;

const usedSignal = record({
  name: text,
  /** A hash of the signal's decision and data. */
  hash: text,
  /** As in `Signal`. */
  key: optional(text),
});
/** A signal that the handler has got before a restart. */
export type UsedSignal = ValueOf<typeof usedSignal>;

const cleanUp = record({
  state: sinceWords({ overlapped: 16 }, word('running', 'finished', 'failed', 'timedOut', 'aborted', 'overlapped')),
  deadlineMs: count,
  /** The number of the job's last attempt before the cancellation. Only later attempts clean up. */
  afterAttempt: count,
  /** Set if a failure has started the clean-up, and not a cancellation. The job then ends as failed. */
  failure: added(since(15, journalError), 'failure'),
  /** Set until the jobs of the cancelled calls have ended. `deadlineMs` doesn't apply before that, and is then set again. */
  awaitsCalledJobs: added(since(15, only(true)), 'awaitsCalledJobs'),
  /** Set if the clean-up has started at feature level 15 or later. See `journalLimits`. */
  hasExtraRoom: added(since(15, only(true)), 'hasExtraRoom'),
  /** Set while the clean-up waits for an attempt. `deadlineMs` doesn't apply meanwhile, and is then put off by the wait. */
  heldSinceMs: added(since(16, count), 'heldSinceMs'),
  /** How far waits may put off `deadlineMs`. Absent if the clean-up has started below feature level 16. */
  latestDeadlineMs: added(since(16, count), 'latestDeadlineMs'),
  /** Until when stopped handlers keep the clean-up from starting. It is removed at that time, or at the start. */
  awaitsHandlersUntilMs: added(since(16, count), 'awaitsHandlersUntilMs'),
  /** A handler whose work the clean-up undoes, and that was still running when the clean-up ran. */
  overtook: added(since(16, stoppedHandler), 'overtook'),
});
/** How far the handler of a cancelled or failed job has come with cleaning up. */
export type CleanUp = ValueOf<typeof cleanUp>;
export type CleanUpState = CleanUp['state'];

/** When a running clean-up times out, unless it gets an attempt or has to wait for one before that. */
export function cleanUpEndMs({ deadlineMs, heldSinceMs, latestDeadlineMs = deadlineMs }: CleanUp): number {
  return heldSinceMs === undefined ? deadlineMs : latestDeadlineMs;
}

const handlerPayload = record({
  /** The payload in base64. Empty if `payloadRef` is set. */
  payload: text,
  payloadRef: optional(valueRef),
});
/** A handler's payload, which is either inline or in the value store. */
export type HandlerPayload = ValueOf<typeof handlerPayload>;

const published = record({
  /** JSON text. */
  value: text,
  /** When the value last changed. */
  atMs: count,
  /** The attempt that wrote the value. */
  attempt: count,
  /** How far the handler had come, by the worker's count. It is 0 after a restart or a manual retry. */
  position: count,
});
/** The state that a handler has made readable. */
export type Published = ValueOf<typeof published>;

const patch = record({
  name: text,
  isPatched: flag,
  /** Set for a true answer until an entry follows it. Until then, nothing else shows that the new path may have begun. */
  isPending: added(since(19, only(true)), 'isPending'),
});

export const journal = record({
  /** The entries, in the order in which the handler gets their outcomes. No two have the same name. */
  entries: list(journalEntry),
  /** The early signals, in the order of their arrival. Their names and sizes are independent of the entries. */
  keptSignals: list(keptSignal),
  /** The text from which the keys of the job's steps are derived. See `journalScopeOf`. */
  scope: optional(text),
  /** The name of the entry that the job waits for. Set only while the job is suspended. */
  waitsFor: optional(text),
  /** The idempotency keys of the latest signals. They outlast a retry. For a step, its workflow keeps them instead. */
  signalKeys: optional(texts),
  /** The messages that the handler has not received, oldest first. Absent if there are none. */
  mailbox: added(since(14, list(mailboxMessage)), 'mailbox'),
  /** How many times the job has restarted without its entries. Absent means 0. */
  restarts: added(since(14, count), 'restarts'),
  /** For a step or an array task, the payload of its last restart, in base64. The job of a retry gets it too. */
  payload: added(since(14, text), 'payload'),
  /** Set if the job was cancelled or has failed, and its handler was given time to clean up. */
  cleanUp: added(since(14, cleanUp), 'cleanUp'),
  /** The last attempt that was checked for having gone on after a failed wait. See `withInferredCatches`. */
  checkedAttempt: added(since(14, count), 'checkedAttempt'),
  /** Set in place of `payload` if that payload is in the value store. */
  payloadRef: added(since(14, valueRef), 'payloadRef'),
  /** The payload that the job had before its first restart. Absent if that restart was below feature level 15. */
  submitted: added(since(15, handlerPayload), 'submitted'),
  /** When a job that has restarted first started. A manual retry removes it. */
  startedAtMs: added(since(15, integer), 'startedAtMs'),
  /** For a job with a unique key, the summary of the `receive` entries that its restarts have removed. */
  earlierReceives: added(since(15, receiveSummary), 'earlierReceives'),
  /** The job that got this job's unread messages when it succeeded, and their number. */
  passedOn: added(since(15, record({ jobId: text, count })), 'passedOn'),
  /** Set once a retry has made the job take turns with other jobs of its unique key. */
  sharesKey: added(since(15, only(true)), 'sharesKey'),
  /** The signals of earlier rounds, oldest first. Each stays until the handler waits for its name again. */
  usedSignals: added(since(15, list(usedSignal)), 'usedSignals'),
  published: added(since(18, published), 'published'),
  /** The answers that `patched` has given since the last restart. */
  patches: added(since(18, list(patch)), 'patches'),
  /** Set once the handler has used a method of feature level 18. It outlasts the entries, which a restart removes. */
  needsV3: added(since(18, only(true)), 'needsV3'),
  /** Set once the handler has started or selected a call at feature level 19 or later. See `journalLimits`. */
  hasRoomForCalls: added(since(19, only(true)), 'hasRoomForCalls'),
});
/** What a job's handler has done so far. A journal is immutable: each change produces a new one. */
export type Journal = ValueOf<typeof journal>;

const callerPlace = record({
  /** The job id of the top-level workflow or array that contains the caller. */
  parent: text,
  /** The index of the caller's step in that workflow, or of its task in that array. */
  index: count,
  /** If that step has child jobs, the index of the one that is or contains the caller. */
  item: optional(count),
  /** The further indexes on the way to a caller inside a nested workflow. Available since feature level 18. */
  deeper: added(list(count), 'deeper'),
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
export const SUSPENSION_REASONS = {
  step: 'stepBackOff',
  sleep: 'sleep',
  signal: 'signal',
  call: 'call',
  callAll: 'call',
  receive: 'message',
  start: 'call',
  select: 'select',
  cancelCall: 'call',
} as const;

/** The reasons for which only a suspended job waits. A `wait` step waits for a signal too. */
const HANDLER_REASONS = new Set<WaitReason | undefined>(['stepBackOff', 'sleep', 'call', 'message', 'select']);

/** Whether a job's reason for waiting agrees with what its journal says that it waits for. */
export function isSuspensionConsistent(job: {
  readonly journal?: Journal | undefined;
  readonly waitReason?: WaitReason | undefined;
}): boolean {
  const { journal, waitReason } = job;
  if (journal?.waitsFor === undefined) return !HANDLER_REASONS.has(waitReason);
  const wait = awaitedEntry(journal);
  if (journal.cleanUp?.awaitsCalledJobs) return wait !== undefined && isStoppingCall(wait) && waitReason === 'call';
  return wait?.state === 'waiting' && SUSPENSION_REASONS[wait.kind] === waitReason;
}

/** Whether the entry is a call that is not over. */
export function isOpenCall({ state, children }: JournalEntry): boolean {
  return state === 'waiting' && children !== undefined;
}

export function hasResult({ state, error }: CalledJob): boolean {
  return state === 'succeeded' && error === undefined;
}

/** Whether the entry is a cancelled call that lacks the outcome of one of its jobs. */
export function isStoppingCall({ cancelled, children = [] }: JournalEntry): boolean {
  return cancelled === true && children.some(({ state }) => state === undefined);
}

/** Whether a journal holds nothing that a retry needs. It may still have a scope. */
export function isEmptyJournal({ entries, keptSignals, signalKeys, mailbox, restarts, needsV3 }: Journal): boolean {
  return entries.length + keptSignals.length === 0 && (signalKeys ?? mailbox ?? restarts ?? needsV3) === undefined;
}

/** Whether the handler has recorded a step or a wait. Kept signals don't count. */
export function hasEntries(journal: Journal | undefined): boolean {
  return journal !== undefined && journal.entries.length > 0;
}

/**
 * Returns the journal with `entry` in place of the entry that has the same name. A new entry goes to the end, and so
 * does one that replaces an interrupted step, or ends a step that has waited for its next try.
 */
export function withEntry(journal: Journal | undefined, entry: JournalEntry): Journal {
  const before = journal ?? EMPTY_JOURNAL;
  const { entries } = before;
  const old = findEntry(before, entry.name);
  if (old === undefined) return { ...before, entries: [...entries, entry] };
  const endsTries = old.kind === 'step' && old.state === 'waiting' && entry.state !== 'waiting';
  if (old.state === 'interrupted' || endsTries)
    return { ...before, entries: [...entries.filter((it) => it !== old), entry] };
  return { ...before, entries: entries.map((it) => (it === old ? entry : it)) };
}

/** Returns the journal for a run whose `publish` calls are all new. The last value stays readable until then. */
export function withoutPublishPosition(journal: Journal): Journal {
  const { published } = journal;
  return published === undefined ? journal : { ...journal, published: { ...published, position: 0 } };
}

/** Returns the journal itself unless it has a pending patch. */
export function withoutPendingPatches(journal: Journal): Journal {
  const { patches } = journal;
  if (!patches?.some(({ isPending }) => isPending)) return journal;
  return { ...journal, patches: patches.map(({ name, isPatched }) => ({ name, isPatched })) };
}

export function withoutWaitsFor({ waitsFor: _, ...rest }: Journal): Journal {
  return rest;
}
