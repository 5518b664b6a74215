import { assert } from '@synod/base';
import { hasUniqueKey } from '@synod/jobs';
import type { JobId, JobRecord, MailboxMessage } from '@synod/jobs';
import type { CheckedEntry } from '../../fuzzer/checks/entry-checks.js';
import type { JobChange, LogEntry } from './job-changes.js';

// The fuzzer gives each message its own data, by which these checks recognize it. They ignore messages without data.

type Message = Pick<MailboxMessage, 'topic' | 'data'>;

const ONCE_OR_UNREAD = 'each accepted message is received once or is shown as unread';

/** Checks that an entry has neither repeated, lost nor reordered any message of a job. */
export function checkMessages(change: JobChange, entry: CheckedEntry): void {
  const { before, after } = change;
  const offered = [...unreadBy(before), ...sentTo(after.jobId, entry)];
  const heirs = heirsOf(after, entry);
  const passedOn = heirs.flatMap(unreadBy).filter((message) => includes(offered, message));
  checkReceivedOnce(change, passedOn, entry);
  checkNoneIsLost(
    change,
    offered.filter((message) => !includes(passedOn, message)),
    entry,
  );
  for (const job of [after, ...heirs]) checkOrder(job, offered);
  if (after.spec.consumer) checkConsumer(change, entry);
}

/** Checks that a declared consumer has left no message behind that a new job should get. Draining finds endless chains. */
function checkConsumer({ after, wasRetried }: JobChange, entry: CheckedEntry): void {
  const { jobId, state, cancelRequested, journal } = after;
  if (!entry.leftKeyFree.has(jobId) || state !== 'succeeded' || wasRetried || cancelRequested || journal?.cleanUp)
    return;
  const hasReceived = receivedBy(after).length > 0;
  const stranded = journal?.mailbox?.filter(({ byKey, wasPassedOn }) => byKey && (hasReceived || !wasPassedOn)) ?? [];
  assert(stranded.length === 0, 'a declared consumer passes its messages on', () => describe(after, stranded));
}

/** Lists the jobs to which a job may have passed messages in this entry. */
function heirsOf({ jobId, spec }: JobRecord, { applied, handlerJobs }: CheckedEntry): readonly JobRecord[] {
  const hasSucceeded = applied.events.some(
    (event) => event.type === 'jobFinished' && event.jobId === jobId && event.state === 'succeeded',
  );
  if (!hasSucceeded || !hasUniqueKey(spec)) return [];
  return handlerJobs
    .map(({ after }) => after)
    .filter((job) => job.jobId !== jobId && hasUniqueKey(job.spec) && job.spec.uniqueKey === spec.uniqueKey);
}

function checkReceivedOnce(
  { before, after, wasRetried }: JobChange,
  passedOn: readonly Message[],
  entry: LogEntry,
): void {
  const all = [...receivedBy(after), ...unreadBy(after), ...passedOn];
  const distinct = new Set(all.map(({ data }) => data));
  assert(distinct.size === all.length, ONCE_OR_UNREAD, () => describe(after, all));
  const withdrawn = withdrawnFrom(before, entry);
  const received = receivedBy(before).filter((message) => !includes(withdrawn, message));
  const returned = unreadBy(after).filter((message) => includes(received, message));
  assert(wasRetried || returned.length === 0, 'only a retry or a withdrawal returns a message', () =>
    describe(after, returned),
  );
}

function checkNoneIsLost({ before, after, wasRetried }: JobChange, offered: readonly Message[], entry: LogEntry): void {
  // A restart, or a retry after a success, drops the received messages, even those that the same entry has received.
  const hasNewRound = wasRetried || before?.journal?.restarts !== after.journal?.restarts;
  if (hasNewRound && hasReceive(after.jobId, entry)) return;
  const expected = hasNewRound ? offered : [...receivedBy(before), ...offered];
  const kept = [...receivedBy(after), ...unreadBy(after)];
  const lost = expected.filter((message) => !includes(kept, message));
  assert(lost.length === 0, ONCE_OR_UNREAD, () => describe(after, lost));
}

function checkOrder(job: JobRecord, offered: readonly Message[]): void {
  const unread = unreadBy(job);
  const isInOrder = (messages: readonly Message[]): boolean => {
    const actual = messages.filter((message) => includes(offered, message));
    const expected = offered.filter((message) => includes(messages, message));
    return actual.every(({ data }, index) => data === expected[index]?.data);
  };
  assert(isInOrder(unread), 'a mailbox keeps its order', () => describe(job, unread));
  for (const { topics, messages = [] } of job.journal?.entries ?? []) {
    const left = unread.filter(({ topic }) => topics?.includes(topic) ?? true);
    assert(isInOrder([...messages, ...left]), 'a receive takes the oldest messages', () => describe(job, messages));
  }
}

function sentTo(jobId: JobId, { commands, isResent, applied }: LogEntry): readonly Message[] {
  return commands.flatMap(({ body }, index) => {
    const reply = applied.replies[index];
    if (body.type !== 'sendMessage' || reply?.type !== 'messageSent' || reply.jobId !== jobId) return [];
    return isResent[index] || reply.replayed || !hasData(body) ? [] : [body];
  });
}

function hasReceive(jobId: JobId, entry: LogEntry): boolean {
  return writtenTo(jobId, entry).some(({ kind }) => kind === 'receive' || kind === 'select');
}

/** Returns the messages of the waits that the job's handler withdraws, and so leaves for a later wait. */
function withdrawnFrom(job: JobRecord | undefined, entry: LogEntry): readonly Message[] {
  if (job?.journal === undefined) return [];
  const names = writtenTo(job.jobId, entry).flatMap(({ kind, name }) => (kind === 'withdrawn' ? name : []));
  return job.journal.entries.flatMap(({ name, messages = [] }) => (names.includes(name) ? messages : []));
}

function writtenTo(jobId: JobId, { commands }: LogEntry) {
  const writes = commands.flatMap(({ body }) => (body.type === 'writeJournal' ? body.writes : []));
  return writes.filter((write) => write.jobId === jobId).map((write) => write.entry);
}

function unreadBy(job: JobRecord | undefined): readonly Message[] {
  return job?.journal?.mailbox?.filter(hasData) ?? [];
}

function receivedBy(job: JobRecord | undefined): readonly Message[] {
  return job?.journal?.entries.flatMap(({ messages = [] }) => messages.filter(hasData)) ?? [];
}

function hasData({ data }: Message): boolean {
  return data !== '';
}

function includes(messages: readonly Message[], { data }: Message): boolean {
  return messages.some((message) => message.data === data);
}

function describe({ jobId }: JobRecord, messages: readonly Message[]): string {
  return `${jobId}: ${messages.map(({ data }) => data).join(', ')}`;
}
