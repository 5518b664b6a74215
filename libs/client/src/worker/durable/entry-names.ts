import { CLEAN_UP_ROOM_FACTOR, JOURNAL_MAX_ENTRIES, JOURNAL_NAME_MAX_CHARACTERS } from '@synod/wire';
import type { WireJournalEntry, WireJournalEntryKind } from '@synod/wire';
import { DurableStepError } from './errors.js';
import type { DurableMethods } from './methods.js';
import type { RaceMethods } from './race-methods.js';
import { detailsOf } from './step-errors.js';

const MAX_LISTED_NAMES = 5;
/** How much of a repeated name is kept, in code points, so that its number fits too. */
const NUMBERED_NAME_CHARACTERS = 56;

/** The durable methods that record an entry. */
export type Method = keyof DurableMethods | keyof RaceMethods | 'receive';

export const ENTRY_KINDS: Readonly<Record<Method, WireJournalEntryKind>> = {
  step: 'JOURNAL_ENTRY_KIND_STEP',
  sleep: 'JOURNAL_ENTRY_KIND_SLEEP',
  waitForSignal: 'JOURNAL_ENTRY_KIND_SIGNAL',
  receive: 'JOURNAL_ENTRY_KIND_RECEIVE',
  call: 'JOURNAL_ENTRY_KIND_CALL',
  callAll: 'JOURNAL_ENTRY_KIND_CALL_ALL',
  start: 'JOURNAL_ENTRY_KIND_START',
  select: 'JOURNAL_ENTRY_KIND_SELECT',
  cancelCall: 'JOURNAL_ENTRY_KIND_CANCEL_CALL',
};

/** An entry that an earlier attempt has recorded. */
export interface StoredEntry {
  readonly entry: WireJournalEntry;
  /** Sorts the entries in the order in which the handler got their outcomes. */
  readonly position: number;
}

/** Matches the names that one attempt's handler uses with the entries of its journal. */
export class EntryNames {
  private readonly stored = new Map<string, StoredEntry>();
  private readonly used = new Set<string>();
  private readonly maxEntries: number;
  /** Starts don't count, because the number of called jobs has its own limit. */
  private entryCount: number;

  constructor(journal: readonly WireJournalEntry[], cleansUp: boolean) {
    this.maxEntries = JOURNAL_MAX_ENTRIES * (cleansUp ? CLEAN_UP_ROOM_FACTOR : 1);
    for (const [index, entry] of journal.entries()) {
      this.stored.set(entry.name, { entry, position: this.positionOf(entry, index, journal.length) });
    }
    this.entryCount = journal.filter(({ kind }) => kind !== ENTRY_KINDS.start).length;
  }

  /** The names of the stored entries that the handler has not asked for. */
  get unused(): string[] {
    return [...this.stored.keys()].filter((name) => !this.used.has(name));
  }

  get hasUnused(): boolean {
    return this.unused.length > 0;
  }

  /**
   * Returns the name under which a clean-up records a call. A misused name may be what has failed the job, and must not
   * fail its clean-up too. So a repeated name gets a number, and so does an invalid one of a call that is cancelled.
   */
  nameInCleanUp(method: Method, name: string, isCancelled: boolean): string {
    if (nameProblem(method, name) !== undefined) return isCancelled ? this.numbered('invalid-name', 1) : name;
    // Nobody would send a signal to another name.
    if (!this.used.has(name) || (method === 'waitForSignal' && !isCancelled)) return name;
    return this.numbered(Array.from(name).slice(0, NUMBERED_NAME_CHARACTERS).join(''), 2);
  }

  private numbered(name: string, first: number): string {
    let number = first;
    while (this.used.has(`${name}--${number}`)) number += 1;
    return `${name}--${number}`;
  }

  /**
   * Marks a name as used, and returns its entry if the journal has one.
   * @throws DurableStepError
   */
  claim(method: Method, name: string): StoredEntry | undefined {
    checkName(method, name);
    if (this.used.has(name)) {
      throw new DurableStepError(
        `the name "${name}" is used twice: give each step and wait its own name, in a loop for example with the item's id`,
      );
    }
    this.used.add(name);
    const stored = this.stored.get(name);
    if (stored !== undefined) checkKind(method, stored.entry);
    return stored;
  }

  /**
   * Returns an entry's place in the replay order. An error is stored only once it counts as caught, so the journal may
   * list it after results that the handler got later. The error's `after` names the result that really preceded it.
   */
  private positionOf({ error }: WireJournalEntry, index: number, entryCount: number): number {
    const after = error ? detailsOf(error).after : undefined;
    const previous = after === '' ? -1 : this.stored.get(after ?? '')?.position;
    // The fraction keeps the order of several errors that follow the same result.
    return previous === undefined ? index : previous + (index + 1) / (entryCount + 1);
  }

  /** @throws DurableStepError if the journal is full */
  countNewEntry(name: string): void {
    this.entryCount += 1;
    if (this.entryCount <= this.maxEntries) return;
    throw new DurableStepError(
      `the journal has no room for "${name}", because a job has at most ${this.maxEntries} steps and waits: call restart(payload) in a long loop, or move some into called jobs`,
    );
  }
}

export function isOver({ state }: WireJournalEntry): boolean {
  return state === 'JOURNAL_ENTRY_STATE_SUCCEEDED' || state === 'JOURNAL_ENTRY_STATE_FAILED';
}

/** Quotes the first few names for a message, and counts the others. */
export function listNames(names: readonly string[]): string {
  const listed = names.slice(0, MAX_LISTED_NAMES).map((name) => `"${name}"`);
  const others = names.length > listed.length ? ` and ${names.length - listed.length} more` : '';
  return listed.join(', ') + others;
}

export function isSignalName(name: string): boolean {
  return /^[\w-]{1,64}$/.test(name);
}

/** @throws DurableStepError */
export function checkName(method: Method | 'patched', name: string): void {
  const problem = nameProblem(method, name);
  if (problem !== undefined) throw new DurableStepError(problem);
}

function nameProblem(method: Method | 'patched', name: unknown): string | undefined {
  if (typeof name !== 'string') return `the first argument of ${method} must be a name`;
  const shown = JSON.stringify(name.slice(0, JOURNAL_NAME_MAX_CHARACTERS));
  if (method === 'waitForSignal' && !isSignalName(name)) {
    return `the name of a signal must have 1 to 64 ASCII letters, digits, "_" and "-", unlike ${shown}`;
  }
  if (name === '' || name.length > JOURNAL_NAME_MAX_CHARACTERS || /[\p{Cc}\p{Surrogate}]/u.test(name)) {
    return `the name of a ${method === 'patched' ? 'patch' : method} must have 1 to ${JOURNAL_NAME_MAX_CHARACTERS} printable characters, unlike ${shown}`;
  }
  return undefined;
}

function checkKind(method: Method, { name, kind }: WireJournalEntry): void {
  if (kind === ENTRY_KINDS[method]) return;
  const [recorded = 'another method'] = Object.entries(ENTRY_KINDS).find(([, other]) => other === kind) ?? [];
  throw new DurableStepError(
    `"${name}" was recorded by ${recorded}, but the handler now passes it to ${method}: give the ${method} a new name`,
  );
}
