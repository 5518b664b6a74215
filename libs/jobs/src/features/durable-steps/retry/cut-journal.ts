import type { RetryJob } from '../../../model/commands/commands.js';
import {
  EMPTY_JOURNAL,
  hasResult,
  isOpenCall,
  withoutPendingPatches,
  withoutPublishPosition,
} from '../../../model/records/journals/journal.js';
import type { CleanUp, Journal, JournalEntry, KeptSignal } from '../../../model/records/journals/journal.js';
import { withMessagesOf } from '../../../model/records/journals/mailbox.js';
import { isOpenSelect, isOpenStart, winnersOf } from '../../../model/records/journals/selects.js';
import { FULL_CLEAN_UPS_LEVEL } from '../../../model/records/feature-levels.js';

/** The fields of a retry command that say how much of a journal to remove. */
export type JournalCut = Pick<RetryJob, 'fromEntry' | 'fresh'>;

export function cutsJournal({ fromEntry, fresh }: JournalCut): boolean {
  return fromEntry !== undefined || fresh === true;
}

/** Whether the steps that run after the retry get the same keys as before. */
export function keepsScope(hadSucceeded: boolean, cut: JournalCut): boolean {
  return !hadSucceeded && !cutsJournal(cut);
}

/** Whether the retry that gives the journal `after` would only repeat the end of a clean-up that has undone the work. */
export function isCleanedUp(after: Journal, cut: JournalCut): boolean {
  const state = after.cleanUp?.state;
  return (state === 'finished' || state === 'overlapped') && !cutsJournal(cut);
}

/** Whether a cut removes a clean-up's undos, but keeps steps or calls from before it. Those may have been undone. */
export function keepsUndoneWork(before: Journal | undefined, after: Journal, featureLevel: number): boolean {
  if (featureLevel < FULL_CLEAN_UPS_LEVEL || after.cleanUp !== undefined) return false;
  if (!before?.entries.some(isCaughtCancellation)) return false;
  return after.entries.some(({ kind, children }) => kind === 'step' || children !== undefined);
}

function isCaughtCancellation({ cancelled, caught }: JournalEntry): boolean {
  return cancelled === true && caught === true;
}

/**
 * Returns the entries, signals and messages with which a finished job runs again. The result has no scope, and its calls
 * still have the outcomes of their called jobs. It has a clean-up if the job can only go on with that.
 */
export function cutJournal(journal: Journal | undefined, hadSucceeded: boolean, cut: JournalCut): Journal {
  if (journal === undefined) return EMPTY_JOURNAL;
  const { fromEntry, fresh } = cut;
  // The signals' idempotency keys are always kept, so that a resent signal doesn't end a wait of the new run.
  const {
    entries,
    keptSignals,
    cleanUp,
    scope: _scope,
    waitsFor: _waitsFor,
    passedOn: _passedOn,
    sharesKey: _sharesKey,
    startedAtMs: _start,
    published,
    patches,
    needsV3,
    ...lasting
  } = withoutPublishPosition(journal);
  const empty = { ...EMPTY_JOURNAL, ...lasting };
  if (fresh) return withMessagesOf(empty, entries);
  if (hadSucceeded && fromEntry === undefined) return empty;
  const end = entries.findIndex(({ name }) => name === fromEntry);
  // A failed wait before the cut stays failed, because the handler has gone on after it.
  const uncut = end < 0 ? withLastWaitReopened(entries) : entries.slice(0, end);
  const hasBegunUndoing = cleanUp !== undefined && uncut.some(isCaughtCancellation);
  const kept = hasBegunUndoing ? uncut : withoutSelectsOfCancelledCalls(uncut).flatMap(withoutCancellation);
  const remaining = withoutSelectsOfRemovedCalls(kept)
    .filter((entry) => !startsOver(entry))
    .map(withNewTries);
  // The cut may remove the entries for which `patched` was false, so the handler asks again. The handler may also have
  // to repeat steps before it calls `patched`, and a pending patch would keep those steps from running.
  const keptPatches = end < 0 ? patches : withoutPendingPatches(journal).patches?.filter(({ isPatched }) => isPatched);
  return {
    ...withMessagesOf(empty, entries.slice(uncut.length)),
    entries: withStartsReopened(remaining, hadSucceeded),
    keptSignals: withoutUsedRejections(keptSignals, entries, remaining),
    ...(published && { published }),
    ...(keptPatches?.length && { patches: keptPatches }),
    ...(needsV3 && { needsV3 }),
    ...(hasBegunUndoing && { cleanUp: end < 0 ? cleanUp : withoutOvertaking(cleanUp) }),
  };
}

/** Running its undos again is the remedy for a clean-up that came too early. */
function withoutOvertaking({ overtook: _, ...cleanUp }: CleanUp): CleanUp {
  return cleanUp;
}

/** Without its entry, a signal, a message or a select is awaited again with a new timeout. */
function startsOver(entry: JournalEntry): boolean {
  const { kind, state } = entry;
  return isOpenSelect(entry) || (state === 'waiting' && (kind === 'signal' || kind === 'receive'));
}

/**
 * Reopens each started call whose failure no remaining select has given to the handler. A call that the handler has
 * cancelled, also by returning, stays final.
 */
function withStartsReopened(entries: readonly JournalEntry[], hadSucceeded: boolean): readonly JournalEntry[] {
  const selected = winnersOf(entries, 'call');
  return entries.map((entry) => {
    if (hadSucceeded && isOpenStart(entry)) return { ...entry, abandoned: true };
    const isFailed = entry.kind === 'start' && entry.state === 'failed' && !entry.cancelled;
    return isFailed && !entry.abandoned && !selected.has(entry.name) ? reopened(entry) : entry;
  });
}

/** A signal stays given for selects. But a rejection goes with the selects that it has failed, so that it can be corrected. */
function withoutUsedRejections(
  signals: readonly KeptSignal[],
  before: readonly JournalEntry[],
  after: readonly JournalEntry[],
): readonly KeptSignal[] {
  const wasUsed = winnersOf(before, 'signal');
  const isUsed = winnersOf(after, 'signal');
  return signals.filter(({ name, signal }) => !wasUsed.has(name) || isUsed.has(name) || !signal.rejected);
}

/**
 * Reopens the last entry if it is a failed wait that has failed the job. Replaying it would only fail the job again. The
 * steps and starts that ran beside a raced wait may follow it.
 */
function withLastWaitReopened(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const last = entries.findLast(({ kind }) => kind !== 'step' && kind !== 'start');
  if (last?.state !== 'failed' || last.caught || last.cancelled) return entries;
  if (last !== entries.at(-1) && !last.raced) return entries;
  return [...entries.filter((entry) => entry !== last), reopened(last)];
}

function reopened({ error: _error, finishedAtMs: _at, cancelled: _cancelled, ...wait }: JournalEntry): JournalEntry {
  return { ...wait, state: 'waiting' };
}

/** A cancelled call goes on after the retry, so no select may keep the outcome that the cancellation gave it. */
function withoutSelectsOfCancelledCalls(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const cancelledNames = new Set(entries.filter(({ cancelled }) => cancelled).map(({ name }) => name));
  return entries.filter(({ winner }) => winner?.kind !== 'call' || !cancelledNames.has(winner.name ?? ''));
}

/** Changed code can add a call to a select that is recorded already, so a cut may remove a select's winner alone. */
function withoutSelectsOfRemovedCalls(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const names = new Set(entries.map(({ name }) => name));
  return entries.filter(({ winner }) => winner?.kind !== 'call' || names.has(winner.name ?? ''));
}

/** A sleep or call that had begun before the cancellation goes on. Any other cancelled entry starts over. */
function withoutCancellation(entry: JournalEntry): readonly JournalEntry[] {
  if (!entry.cancelled) return [entry];
  const hadBegun = entry.kind === 'sleep' ? entry.untilMs !== undefined : entry.children !== undefined;
  return hadBegun ? [reopened(entry)] : [];
}

/** Lets a step that has used up its tries run again, unless the handler has gone on after its failure. */
function withNewTries(entry: JournalEntry): JournalEntry {
  if (entry.tries === undefined || entry.state !== 'failed' || entry.caught || entry.cancelled) return entry;
  const { tries: _, ...step } = entry;
  return { ...step, state: 'interrupted' };
}

/** What a retry does with one journal. The API's message JournalRetry describes the fields. */
export interface JournalChanges {
  readonly kept: string[];
  readonly removed: string[];
  readonly keptFailures: string[];
  readonly resumedCalls: string[];
  readonly returnedMessages: number;
  readonly resumesCleanUp: boolean;
}

/** Whether a retry leaves the job of an open `start` alone. */
function isSettled({ kind, abandoned, children = [] }: JournalEntry): boolean {
  return kind === 'start' && (abandoned === true || children.every(hasResult));
}

/** Describes a cut. An entry counts as kept if its outcome still holds in the journal `after` the cut. */
export function compareJournals(before: Journal | undefined, after: Journal): JournalChanges {
  const kept = after.entries.filter(
    (entry) => entry.state !== 'interrupted' && (!isOpenCall(entry) || isSettled(entry)),
  );
  const keptNames = new Set(kept.map(({ name }) => name));
  const names = before?.entries.map(({ name }) => name) ?? [];
  return {
    kept: [...keptNames],
    removed: names.filter((name) => !keptNames.has(name)),
    keptFailures: kept.filter(({ state, cancelled }) => state === 'failed' && !cancelled).map(({ name }) => name),
    resumedCalls: after.entries.filter((entry) => isOpenStart(entry) && !isSettled(entry)).map(({ name }) => name),
    returnedMessages: (after.mailbox?.length ?? 0) - (before?.mailbox?.length ?? 0),
    resumesCleanUp: after.cleanUp !== undefined,
  };
}
