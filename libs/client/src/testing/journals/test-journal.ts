import { randomUUID } from 'node:crypto';
import { ALWAYS_INLINE_BYTES, JOURNAL_MAX_BYTES, JOURNAL_MAX_ENTRIES, MAILBOX_MAX_BYTES } from '@synod/wire';
import type {
  WireCalledJob,
  WireJobSpec,
  WireJournalEntry,
  WireJournalError,
  WireJournalInput,
  WireMailboxMessage,
  WirePublish,
  WirePublished,
  WireWinner,
} from '@synod/wire';
import { testTime } from '../test-time.js';

/** The room that a cluster reserves for a called job's outcome, and for the error of a call. */
export const CALLED_JOB_RESERVE_BYTES = 128;
export const CALL_RESERVE_BYTES = 512;
/** What a received message takes of a journal besides its topic and its data. */
const MESSAGE_OVERHEAD_BYTES = 32;
/** How many answers of `patched` a cluster stores for one job. */
const MAX_PATCHES = 100;

export type TestMessage = WireMailboxMessage & {
  readonly byKey?: boolean;
  readonly isSecret?: boolean;
  /** Whether a declared consumer has passed the message on. */
  readonly wasPassedOn?: boolean;
};

/** The journal of one job of a test client. */
export class TestJournal {
  /** The text from which the keys of steps are derived. */
  scope: string = randomUUID();
  entries: WireJournalEntry[] = [];
  /** The signals that no `waitForSignal` has taken. They came early, or only selects have got them. */
  readonly keptSignals = new Map<string, WireJournalEntry>();
  /** The unread messages, oldest first. */
  mailbox: TestMessage[] = [];
  /** The job's first `receive`, and whether any has taken a message. Both outlast a restart. */
  firstReceive: WireJournalEntry | undefined;
  hasReceived = false;
  /** The job that got the unread messages when this one succeeded, and their number. */
  passedOn: { readonly jobId: string; readonly count: number } | undefined;
  restarts = 0;
  /** The handler task that the job had before its first restart. */
  submitted: WireJobSpec['handler'] | undefined;
  /** The signals of earlier rounds. Each stays until the handler waits for its name again. */
  readonly usedSignals = new Map<string, WireJournalEntry>();
  /** The name of the entry that the job is suspended on. */
  waitsFor: string | undefined;
  /** Multiplies the journal's limits. It is more than 1 during a clean-up. */
  roomFactor = 1;
  published: WirePublished | undefined;
  /** The position of the published value. It is 0 after a restart or a manual retry. */
  publishedPosition = '0';
  /** The answers that `patched` has given since the last restart. */
  readonly patches = new Map<string, boolean>();
  /** The names for which `patched` answered true, if no journal entry has followed that answer. */
  readonly pendingPatches = new Set<string>();
  /** Whether an attempt may have run a step after the last entry. */
  mayHaveUnrecordedStep = false;
  /** The started jobs that `cancelCall` or the handler's return has cancelled. A retry doesn't resume them. */
  readonly abandonedJobIds = new Set<string>();

  get awaited(): WireJournalEntry | undefined {
    return this.waitsFor === undefined ? undefined : this.find(this.waitsFor);
  }

  get maxBytes(): number {
    return this.maxBytesWith(this.entries);
  }

  get hasReceivedInRound(): boolean {
    return this.entries.some(({ messages }) => messages.length > 0);
  }

  get bytes(): number {
    return journalBytes(this.entries);
  }

  /** The entries that the next attempt gets. Interrupted steps are left out, because they are only for display. */
  get binding(): WireJournalEntry[] {
    return this.entries.filter(({ state }) => state !== 'JOURNAL_ENTRY_STATE_INTERRUPTED');
  }

  find(name: string): WireJournalEntry | undefined {
    return this.entries.find((entry) => entry.name === name && entry.state !== 'JOURNAL_ENTRY_STATE_INTERRUPTED');
  }

  /** Returns the entry that holds the signal with this name, whether the signal is kept or was delivered. */
  findSignal(name: string): WireJournalEntry | undefined {
    const wait = this.find(name);
    return wait?.kind === 'JOURNAL_ENTRY_KIND_SIGNAL' && wait.signal ? wait : this.keptSignals.get(name);
  }

  /** Appends an entry, in place of any entry with its name. Returns why it doesn't fit, if it doesn't. */
  add(entry: WireJournalEntry): string | undefined {
    const entries = [...this.entries.filter(({ name }) => name !== entry.name), entry];
    const maxEntries = JOURNAL_MAX_ENTRIES * this.roomFactor;
    if (entries.filter((it) => !isStart(it)).length > maxEntries) {
      return `"${entry.name}" doesn't fit into the job's journal, which holds at most ${maxEntries} steps and waits: do more in each step, or call restart`;
    }
    const bytes = journalBytes(entries);
    const maxBytes = this.maxBytesWith(entries);
    if (bytes > maxBytes) {
      return `with "${entry.name}", the job's journal would take ${bytes} bytes, and the limit is ${maxBytes}: keep large data in a store, and return its address`;
    }
    this.entries = entries;
    if (entry.state === 'JOURNAL_ENTRY_STATE_INTERRUPTED') this.mayHaveUnrecordedStep = true;
    else if (entry.kind === 'JOURNAL_ENTRY_KIND_STEP') this.settlePath();
    return undefined;
  }

  /** Call this when the entries show all steps that count: a step was recorded, or the job waits or starts over. */
  settlePath(): void {
    this.pendingPatches.clear();
    this.mayHaveUnrecordedStep = false;
  }

  /** As in a cluster, the limit grows by what started calls take besides their outcomes. */
  private maxBytesWith(entries: readonly WireJournalEntry[]): number {
    const limit = JOURNAL_MAX_BYTES * this.roomFactor;
    return entries.filter(isStart).reduce((sum, start) => sum + roomForStart(start), limit);
  }

  moveToEnd(entry: WireJournalEntry): void {
    this.entries = [...this.entries.filter((other) => other !== entry), entry];
  }

  /** Removes a wait whose outcome the handler will never get, and leaves its signal or messages for a later wait. */
  withdraw(wait: WireJournalEntry): void {
    if (wait.signal === null && wait.messages.length === 0) return;
    this.entries = this.entries.filter((other) => other !== wait);
    this.mailbox.unshift(...wait.messages);
    if (wait.kind !== 'JOURNAL_ENTRY_KIND_SIGNAL') return;
    this.keptSignals.set(wait.name, { ...wait, state: 'JOURNAL_ENTRY_STATE_KEPT', error: null });
  }

  publish({ value, position }: WirePublish): void {
    if (value !== this.published?.value) this.published = { value, atMs: String(testTime.wallMs()) };
    this.publishedPosition = position;
  }

  /** Stores an answer of `patched`, unless the name has one. Returns why it doesn't fit, if it doesn't. */
  addPatch(name: string, isPatched: boolean): string | undefined {
    if (this.patches.has(name)) return undefined;
    if (this.patches.size >= MAX_PATCHES) {
      return `patched("${name}") would give the job more than ${MAX_PATCHES} patches: use one fixed name for each change of the code`;
    }
    this.patches.set(name, isPatched);
    if (isPatched) this.pendingPatches.add(name);
    return undefined;
  }

  restart(): void {
    for (const entry of this.entries) if (entry.signal) this.usedSignals.set(entry.winner?.name ?? entry.name, entry);
    for (const name of winnersOf(this.entries, 'WINNER_KIND_SIGNAL')) this.keptSignals.delete(name);
    this.patches.clear();
    this.settlePath();
    this.publishedPosition = '0';
    this.entries = [];
    this.scope = randomUUID();
    this.restarts += 1;
  }

  /** Returns the journal as a job's record shows it, or null if it is empty. */
  shown(hidden: boolean): WireJournalInput | null {
    const entries = [...this.entries.map(withoutFingerprints), ...this.keptSignals.values()];
    const { mailbox, restarts, published, patches } = this;
    if (entries.length + mailbox.length + restarts + patches.size === 0 && published === undefined) return null;
    return {
      entries: hidden ? entries.map(withoutValues) : entries,
      waitsFor: this.waitsFor,
      hidden,
      unreadMessages: hidden ? mailbox.map(withoutData) : mailbox,
      passedOnTo: this.passedOn?.jobId,
      passedOnCount: this.passedOn?.count,
      unreadCount: mailbox.length || undefined,
      restarts: restarts || undefined,
      published: published && hidden ? { ...published, value: '' } : published,
      patches: Object.fromEntries(patches),
    };
  }
}

/** Creates an entry that starts now. By default, it is waiting. */
export function newEntry(
  fields: Pick<WireJournalEntry, 'name' | 'kind' | 'attempt'> & Partial<WireJournalEntry>,
): WireJournalEntry {
  return {
    state: 'JOURNAL_ENTRY_STATE_WAITING',
    startedAtMs: String(testTime.wallMs()),
    value: '',
    valueRef: null,
    error: null,
    prompt: '',
    signal: null,
    children: [],
    topics: [],
    messages: [],
    calls: [],
    signals: [],
    winner: null,
    ...fields,
  };
}

export function isWaiting({ state }: WireJournalEntry): boolean {
  return state === 'JOURNAL_ENTRY_STATE_WAITING';
}

/** Whether the entry is a `start` that has created its job. */
export function isStart({ kind, children }: WireJournalEntry): boolean {
  return kind === 'JOURNAL_ENTRY_KIND_START' && children.length > 0;
}

/** Whether the entry is a sleep or a step's back-off, which only time ends. */
export function isDelay({ kind }: WireJournalEntry): boolean {
  return kind === 'JOURNAL_ENTRY_KIND_SLEEP' || kind === 'JOURNAL_ENTRY_KIND_STEP';
}

/** Returns the names of the signals or calls that have ended one of these entries. */
export function winnersOf(entries: readonly WireJournalEntry[], kind: WireWinner['kind']): Set<string> {
  return new Set(entries.flatMap(({ winner }) => (winner?.kind === kind ? [winner.name] : [])));
}

/** Returns a copy that later outcomes don't change. */
export function copyOfEntry(entry: WireJournalEntry): WireJournalEntry {
  return { ...entry, children: [...entry.children] };
}

/** Gives a wait its outcome: a failure if there is an error. */
export function finishEntry(entry: WireJournalEntry, error: WireJournalError | null = null): void {
  entry.state = error === null ? 'JOURNAL_ENTRY_STATE_SUCCEEDED' : 'JOURNAL_ENTRY_STATE_FAILED';
  entry.error = error;
  entry.finishedAtMs = String(testTime.wallMs());
}

/** Ends a wait with the signal that another entry holds. */
export function deliverSignal(wait: WireJournalEntry, { name, value, signal }: WireJournalEntry): void {
  Object.assign(wait, { value, signal });
  if (!signal?.rejected) return finishEntry(wait);
  const reason = signal.reason === '' ? '' : `: ${signal.reason}`;
  finishEntry(wait, journalError('SignalRejected', `the signal "${name}" was rejected${reason}`));
}

export function journalError(type: string, message: string): WireJournalError {
  return { type, message, details: '' };
}

/** Records that the job's cancellation has hit a step or a wait. */
export function cancelEntry(entry: WireJournalEntry): void {
  finishEntry(entry, journalError('JobCancelled', 'the job was cancelled'));
  entry.cancelled = true;
}

export function bytesOfMessages(messages: readonly WireMailboxMessage[]): number {
  return messages.reduce((sum, { topic, data }) => sum + Buffer.byteLength(topic) + Buffer.byteLength(data), 0);
}

/** A cluster exempts as much data of messages as one mailbox holds, and stores the rest unless it is secret. */
function journalBytes(entries: readonly WireJournalEntry[]): number {
  const received: readonly TestMessage[] = entries.flatMap(({ messages }) => messages);
  const secretBytes = received.reduce((sum, { data, isSecret }) => sum + (isSecret ? Buffer.byteLength(data) : 0), 0);
  return entries.reduce((sum, entry) => sum + entryBytes(entry), Math.max(0, secretBytes - MAILBOX_MAX_BYTES));
}

function roomForStart({ name, state }: WireJournalEntry): number {
  const errors = state === 'JOURNAL_ENTRY_STATE_SUCCEEDED' ? 0 : state === 'JOURNAL_ENTRY_STATE_FAILED' ? 2 : 1;
  return errors * CALL_RESERVE_BYTES + 3 * Buffer.byteLength(name);
}

function receivedBytes(messages: readonly WireMailboxMessage[]): number {
  return messages.reduce((sum, { topic }) => sum + Buffer.byteLength(topic) + MESSAGE_OVERHEAD_BYTES, 0);
}

function entryBytes(entry: WireJournalEntry): number {
  const { name, value, valueRef, state, error, prompt, signal, children, messages, calls, topics, signals } = entry;
  const mayFailAsCall = children.length + calls.length > 0 && state !== 'JOURNAL_ENTRY_STATE_SUCCEEDED';
  const reserveBytes = mayFailAsCall ? CALL_RESERVE_BYTES : 0;
  const texts = [name, value, prompt, signal?.reason ?? '', ...calls, ...topics, ...signals];
  const textBytes = Buffer.byteLength(texts.join('')) + (valueRef ? ALWAYS_INLINE_BYTES : 0);
  const ownBytes = textBytes + receivedBytes(messages) + Math.max(reserveBytes, errorBytes(error));
  return children.reduce((sum, child) => sum + calledJobBytes(child), ownBytes);
}

function calledJobBytes({ state, result, resultRef, error }: WireCalledJob): number {
  if (state === 'JOB_STATE_SUCCEEDED' && error === null) return resultRef ? ALWAYS_INLINE_BYTES : result.length;
  return Math.max(CALLED_JOB_RESERVE_BYTES, errorBytes(error));
}

function errorBytes(error: WireJournalError | null): number {
  return error === null ? 0 : Buffer.byteLength(error.type + error.message + error.details);
}

function withoutValues(entry: WireJournalEntry): WireJournalEntry {
  const typeOnly = (error: WireJournalError | null) => error && journalError(error.type, '');
  const children = entry.children.map((child) => ({
    ...child,
    result: Buffer.alloc(0),
    resultRef: null,
    error: typeOnly(child.error),
  }));
  return {
    ...entry,
    value: '',
    valueRef: null,
    error: typeOnly(entry.error),
    children,
    messages: entry.messages.map(withoutData),
  };
}

function withoutData(message: WireMailboxMessage): WireMailboxMessage {
  return { ...message, data: '' };
}

function withoutFingerprints(entry: WireJournalEntry): WireJournalEntry {
  return { ...entry, children: entry.children.map(({ fingerprint: _, ...child }) => child) };
}
