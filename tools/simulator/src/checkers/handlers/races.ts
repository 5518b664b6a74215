import { isDeepStrictEqual } from 'node:util';
import type { JobRecord, JournalEntry } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { JobChange, ObservedEntry } from '../observed-entry.js';
import { withdrawnWaits } from './messages.js';

/** Checks that an entry has changed no decision of a select, and has lost nothing that a handler could still select. */
export function checkRaces(entry: ObservedEntry): void {
  for (const change of entry.handlerJobs) checkJob(change, entry);
}

function checkJob(change: JobChange, entry: ObservedEntry): void {
  const { before, after, wasRetried } = change;
  for (const select of entriesOf(after)) checkWinner(after, select);
  if (!before?.journal?.needsV3) return;
  const hasRestarted = before.journal.restarts !== after.journal?.restarts;
  if (hasRestarted) return;
  checkSignalsStay(change);
  checkAbandonedCalls(change, entry);
  if (wasRetried) return;
  checkDecisionsStay(change, entry);
  checkPublished(change);
}

function checkWinner(job: JobRecord, { name, winner, calls = [], signals = [], messages = [] }: JournalEntry): void {
  if (winner === undefined) return;
  const detail = () => `${job.jobId} ${name}: ${JSON.stringify(winner)}`;
  expectThat(messages.length === (winner.kind === 'message' ? 1 : 0), 'only the winner of a select is taken', detail);
  if (winner.name === undefined) return;
  const sources = winner.kind === 'call' ? calls : signals;
  expectThat(sources.includes(winner.name), 'the winner of a select is one of its sources', detail);
  if (winner.kind !== 'call') return;
  const start = entryOf(job, winner.name);
  const hasOutcome = start?.state !== 'waiting' && start?.children?.[0]?.state !== undefined;
  expectThat(hasOutcome, 'a call that has won a select keeps its outcome', detail);
}

function checkDecisionsStay({ before, after }: JobChange, entry: ObservedEntry): void {
  // A handler withdraws a select whose winner it has not taken, because a step beside it has finished first.
  const withdrawn = withdrawnWaits(after.jobId, entry);
  for (const { name, winner, topics } of entriesOf(before)) {
    // A consumer that returns after a timeout goes on at that select if a message has come meanwhile.
    if (winner === undefined || (winner.kind === 'timeout' && topics !== undefined)) continue;
    const isKept = withdrawn.includes(name) || isDeepStrictEqual(entryOf(after, name)?.winner, winner);
    expectThat(isKept, 'a select has one winner', () => `${after.jobId} ${name}`);
  }
  for (const patch of before?.journal?.patches ?? []) {
    const isKept =
      after.journal?.patches?.some(({ name, isPatched }) => name === patch.name && isPatched === patch.isPatched) ===
      true;
    expectThat(isKept, 'the answer of patched never changes', () => `${after.jobId} ${patch.name}`);
  }
}

/** A retry keeps a signal that has won a select, unless the signal is a rejection or the retry starts the job over. */
function checkSignalsStay({ before, after, wasRetried }: JobChange): void {
  if (wasRetried && !after.journal?.needsV3) return;
  for (const { name, signal } of before?.journal?.keptSignals ?? []) {
    if (wasRetried && signal.rejected) continue;
    const isKept = after.journal?.keptSignals.some((kept) => kept.name === name) || entryOf(after, name)?.signal;
    expectThat(Boolean(isKept), 'a signal stays given', () => `${after.jobId} ${name}`);
  }
}

function checkAbandonedCalls({ after, wasRetried }: JobChange, { events, commands }: ObservedEntry): void {
  if (!wasRetried) return;
  for (const { name, abandoned, children } of entriesOf(after)) {
    const jobId = abandoned && children?.[0]?.jobId;
    const isReopened = events.some((event) => event.type === 'jobReopened' && event.jobId === jobId);
    const isAskedFor = commands.some(({ body }) => body.type === 'retryJob' && body.jobId === jobId);
    expectThat(!isReopened || isAskedFor, 'no retry resumes a cancelled call', () => `${after.jobId} ${name}`);
  }
}

function checkPublished({ before, after }: JobChange): void {
  const earlier = before?.journal?.published;
  if (earlier === undefined) return;
  const { attempt = 0, position = 0 } = after.journal?.published ?? {};
  const isForward = attempt === earlier.attempt ? position >= earlier.position : attempt > earlier.attempt;
  expectThat(isForward, 'a published value never moves backwards', () => after.jobId);
}

function entriesOf(job: JobRecord | undefined): readonly JournalEntry[] {
  return job?.journal?.entries ?? [];
}

function entryOf(job: JobRecord, name: string): JournalEntry | undefined {
  return entriesOf(job).find((entry) => entry.name === name);
}
