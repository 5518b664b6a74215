import { createJob, beginJob } from '../../../life-cycle/create-job.js';
import { scopeOfSuccessor } from '../../../life-cycle/journal-scope.js';
import { wakeJob } from '../../../life-cycle/journal-waits.js';
import { replaceJournal } from '../../../life-cycle/replace-journal.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { FINAL_RETURNS_LEVEL } from '../../../model/records/feature-levels.js';
import { hidesJournal } from '../../../model/records/journals/hidden-journals.js';
import { awaitedEntry, EMPTY_JOURNAL } from '../../../model/records/journals/journal.js';
import type { Journal, MailboxMessage } from '../../../model/records/journals/journal.js';
import {
  hasMessageFor,
  lastOrder,
  mailboxBytes,
  MAX_MAILBOX_BYTES,
  MAX_MAILBOX_MESSAGES,
  obstacleToMessages,
  summarizeReceives,
  takesTopic,
  withMailbox,
} from '../../../model/records/journals/mailbox.js';
import { submittedSpec } from '../../../model/records/jobs/rounds.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { handlerOf } from '../../unique-jobs/handler-conflict.js';
import { reservedFor } from '../../../life-cycle/reserved-keys.js';

/**
 * Messages that are passed on may overfill a mailbox, but the job's record must still fit into a log entry. Only many
 * retried consumers of one key can gather this many full mailboxes in one job.
 */
const MAX_MERGED_MAILBOXES = 8;

/** An older job can't pass messages on. It doesn't know which were sent to its key, or which payload it began with. */
export function predatesFinalReturns({ featureLevel, lastSlotOfLevel14 = 0 }: JobsState, job: JobEntry): boolean {
  return featureLevel < FINAL_RETURNS_LEVEL || job.slot <= lastSlotOfLevel14;
}

/**
 * Moves the unread messages that were sent to a job's unique key to that key's next job, just before the job succeeds.
 * A new job takes the place of this one, so the limits of the backlog and the queue don't apply.
 */
export function passMessagesOn(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (predatesFinalReturns(state, job)) return;
  const journal = job.journal ?? EMPTY_JOURNAL;
  const { mailbox = [] } = journal;
  const unread = mailbox.filter(({ byKey }) => byKey);
  if (!needsNextJob(job, journal, unread)) return;
  const passed = job.terms.consumer ? unread.map((message) => ({ wasPassedOn: true as const, ...message })) : unread;
  const existing = state.jobs.unique.successorOf(job);
  if (existing !== undefined && !canTakeOver(existing, job, passed)) return;
  if (existing === undefined && reservedFor(state, job.terms) !== undefined) return;

  const next = existing ?? createSuccessor(state, entry, job);
  const kept = mailbox.filter(({ byKey }) => !byKey);
  replaceJournal(state, job, { ...withMailbox(journal, kept), passedOn: { jobId: next.jobId, count: passed.length } });
  const own = next.journal?.mailbox ?? [];
  refillMailbox(state, entry, next, job.jobId < next.jobId ? [...passed, ...own] : [...own, ...passed]);
}

/** Whether the unread messages for a job's key go on. The rules keep jobs from following each other for ever. */
function needsNextJob({ terms }: JobEntry, journal: Journal, unread: readonly MailboxMessage[]): boolean {
  const receives = summarizeReceives(journal);
  // Each job in a chain of declared consumers has received a message, or is the first to leave one unread.
  if (terms.consumer) return unread.some(({ wasPassedOn }) => receives?.hasReceived || !wasPassedOn);
  // Without that declaration, the next job has to take a message at its start.
  return receives?.hasReceived === true && unread.some(({ topic }) => takesTopic(receives, topic));
}

/** A job without a secret payload would reveal the messages of a job that has one. */
function canTakeOver(next: JobEntry, job: JobEntry, passed: readonly MailboxMessage[]): boolean {
  const spec = next.specWithoutPackedPayload;
  if (handlerOf(spec) !== handlerOf(job.spec) || obstacleToMessages(spec) !== undefined) return false;
  if (hidesJournal(job.spec) && !hidesJournal(spec)) return false;
  const merged = [...passed, ...(next.journal?.mailbox ?? [])];
  return (
    merged.length <= MAX_MERGED_MAILBOXES * MAX_MAILBOX_MESSAGES &&
    mailboxBytes(merged) <= MAX_MERGED_MAILBOXES * MAX_MAILBOX_BYTES
  );
}

/** Creates a new job from the submitted spec. `runAtMs`, `expiresAtMs` and `alias` applied only to the original job. */
function createSuccessor(state: JobsState, entry: EntryContext, job: JobEntry): JobEntry {
  const { runAtMs: _runAtMs, expiresAtMs: _expiresAtMs, alias: _alias, ...spec } = submittedSpec(job);
  const { principal, source } = job.submittedBy;
  const next = createJob(state, entry, state.specs.share(spec), state.jobs.origins.of(principal, source));
  replaceJournal(state, next, { ...EMPTY_JOURNAL, scope: scopeOfSuccessor(job) });
  beginJob(state, entry, next);
  return next;
}

function refillMailbox(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  messages: readonly MailboxMessage[],
): void {
  const journal = job.journal ?? EMPTY_JOURNAL;
  const firstOrder = lastOrder(journal) + 1;
  const mailbox = messages.map((message, index) => ({ ...message, order: firstOrder + index }));
  replaceJournal(state, job, withMailbox(journal, mailbox));
  const wait = awaitedEntry(journal);
  if (wait !== undefined && hasMessageFor(job.journal, wait)) wakeJob(state, entry, job);
}
