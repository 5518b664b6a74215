import type { Timers } from '@synod/base';
import type { WireAttemptEndInput, WireJournalAnswer, WireJournalEntry, WireJournalWriteInput } from '@synod/wire';
import type { SubmitMiddleware } from '../../middleware/submissions.js';
import type { Safeguard } from '../core/safeguard.js';
import type { Deferral } from '../handlers/snooze.js';
import type { AttemptStore } from '../stored-values/attempt-store.js';
import type { ReplayLog } from './replay-log.js';
import type { StepOwner } from './step-values.js';

/** A write to the journal of one attempt. */
export type EntryWrite = Omit<WireJournalWriteInput, 'sequence' | 'attempt'>;

/** Why an attempt ends without waiting for its handler to return or throw. */
export type Exit =
  | Deferral
  | { readonly kind: 'failed'; readonly error: Error }
  /** The attempt's outcome was decided elsewhere: it was told to stop, or has asked for a snooze or a retry. */
  | { readonly kind: 'stopped' };

/**
 * What a {@link DurableRun} needs from its attempt. Call {@link RunState.wake} whenever one of these methods may
 * return a different value.
 */
export interface DurableHost extends StepOwner {
  readonly journal: readonly WireJournalEntry[];
  /** The text from which the keys of the steps are derived. */
  readonly journalScope: string;
  /** From 4, the journal knows waits that begin beside steps. */
  readonly journalVersion: number;
  /** The stored answers of `patched`. */
  readonly patches: Readonly<Record<string, boolean>>;
  /** The names for which `patched` answered true, if no journal entry has followed that answer. */
  readonly pendingPatches: readonly string[];
  /** Whether an earlier attempt may have run a step after the journal's last entry. */
  readonly mayHaveUnrecordedStep: boolean;
  /** The position of the job's published value, or 0. */
  readonly publishedPosition: number;
  readonly payload: Uint8Array;
  /** The job's option, or 0 if it has none. */
  readonly cleanUpTimeoutMs: number;
  /** Whether this attempt cleans up after the job's cancellation or failure. */
  readonly cleansUp: boolean;
  readonly timers: Timers;
  /** Whether a step's next try starts without its delay, as in a test client. */
  readonly skipsDelays: boolean;
  readonly isAtMostOnce: boolean;
  readonly killGraceMs: number;
  readonly safeguards: readonly Safeguard[];
  readonly replayLog: ReplayLog | undefined;
  readonly submitMiddleware: readonly SubmitMiddleware[] | undefined;
  /** The limit key that called jobs inherit, if they do. */
  readonly inheritedLimitKey: string | undefined;
  signal(): AbortSignal;
  hasHandlerEnded(): boolean;
  /** Whether the attempt was told to stop, or has asked for a snooze or a retry. */
  isStopping(): boolean;
  /** Whether the attempt's outcome no longer depends on the handler. Answers to writes are then not awaited. */
  isGivenUp(): boolean;
  /** Whether the attempt is certainly still its job's current one. */
  confirmOwnership(): boolean;
  /** Whether the attempt was told to stop because of a cancellation. */
  isCancelled(): boolean;
  /** Whether another attempt cleans up if this attempt is cancelled. */
  leavesCleanUpToNextAttempt(): boolean;
  /** Whether earlier tries have failed, and this report's error ends the job. */
  endsLastRetry(end: WireAttemptEndInput): boolean;
  monotonicMs(): number;
  /** A lower bound for the cluster's time, in Unix milliseconds. Known only if the journal has entries. */
  clusterTimeMs(): number;
  /** Writes a line to the attempt's log. */
  log(message: string): void;
  warn(message: string): void;
  store(): AttemptStore;
  /** Runs a transfer that the handler waits for. Its time doesn't count towards the job's timeout. */
  transfer<Result>(start: (store: AttemptStore) => Promise<Result>): Promise<Result>;
  /** Sends a write, before any later report on the attempt. Calls `onAnswer` at most once. */
  write(write: EntryWrite, onAnswer: (answer: WireJournalAnswer) => void): void;
  /** Called at most once, when no step runs any more. The handler's pending calls never settle. */
  leave(exit: Exit): void;
}
