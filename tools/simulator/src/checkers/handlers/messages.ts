import { hasUniqueKey } from '@synod/jobs';
import type { JobId, JobRecord, MailboxMessage } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { ReservedKeyChecker } from '../keys/reserved-keys.js';
import type { LogChecker } from '../log-checker.js';
import type { JobChange, ObservedCommand, ObservedEntry } from '../observed-entry.js';

type Message = Pick<MailboxMessage, 'topic' | 'data'>;

const ONCE_OR_UNREAD = 'each accepted message is received once or is shown as unread';

/** Checks that no message is repeated, lost or reordered. It knows a message by its data, and ignores those without. */
export class MessageChecker implements LogChecker {
  /** The data that each recipient has been sent. */
  private readonly sent = new Set<string>();
  /** The recipients that were sent the same data twice, and can't be checked. */
  private readonly ambiguous = new Set<string>();

  constructor(private readonly keys: Pick<ReservedKeyChecker, 'leftKeyFree'>) {}

  learnCommand({ body, reply }: ObservedCommand, { findJob }: ObservedEntry): void {
    if (body.type !== 'sendMessage' || reply.type !== 'messageSent' || reply.replayed || !hasData(body)) return;
    const job = findJob(reply.jobId);
    if (job === undefined) return;
    const message = `${recipientOf(job)} ${body.data}`;
    if (this.sent.has(message)) this.ambiguous.add(recipientOf(job));
    this.sent.add(message);
  }

  learn(entry: ObservedEntry): void {
    for (const change of entry.handlerJobs) {
      const { after } = change;
      if (!this.ambiguous.has(recipientOf(after))) checkMessages(change, entry);
      if (after.spec.consumer && this.keys.leftKeyFree.has(after.jobId)) checkConsumer(change);
    }
  }
}

/** The jobs of one unique key pass messages on to each other. */
function recipientOf({ jobId, spec }: JobRecord): string {
  return spec.uniqueKey ?? jobId;
}

function checkMessages(change: JobChange, entry: ObservedEntry): void {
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
}

/** Checks that a declared consumer has left no message behind that a new job should get. Draining finds endless chains. */
function checkConsumer({ after, wasRetried }: JobChange): void {
  const { state, cancelRequested, journal } = after;
  if (state !== 'succeeded' || wasRetried || cancelRequested || journal?.cleanUp) return;
  const hasReceived = receivedBy(after).length > 0;
  const stranded = journal?.mailbox?.filter(({ byKey, wasPassedOn }) => byKey && (hasReceived || !wasPassedOn)) ?? [];
  expectThat(stranded.length === 0, 'a declared consumer passes its messages on', () => describe(after, stranded));
}

/** Lists the jobs to which a job may have passed messages in this entry. */
function heirsOf({ jobId, spec }: JobRecord, { events, handlerJobs }: ObservedEntry): readonly JobRecord[] {
  const hasSucceeded = events.some(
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
  entry: ObservedEntry,
): void {
  const all = [...receivedBy(after), ...unreadBy(after), ...passedOn];
  const distinct = new Set(all.map(({ data }) => data));
  expectThat(distinct.size === all.length, ONCE_OR_UNREAD, () => describe(after, all));
  const withdrawn = withdrawnFrom(before, entry);
  const received = receivedBy(before).filter((message) => !includes(withdrawn, message));
  const returned = unreadBy(after).filter((message) => includes(received, message));
  expectThat(wasRetried || returned.length === 0, 'only a retry or a withdrawal returns a message', () =>
    describe(after, returned),
  );
}

function checkNoneIsLost(
  { before, after, wasRetried }: JobChange,
  offered: readonly Message[],
  entry: ObservedEntry,
): void {
  // A restart, or a retry after a success, drops the received messages, even those that the same entry has received.
  const hasNewRound = wasRetried || before?.journal?.restarts !== after.journal?.restarts;
  if (hasNewRound && hasReceive(after.jobId, entry)) return;
  const expected = hasNewRound ? offered : [...receivedBy(before), ...offered];
  const kept = [...receivedBy(after), ...unreadBy(after)];
  const lost = expected.filter((message) => !includes(kept, message));
  expectThat(lost.length === 0, ONCE_OR_UNREAD, () => describe(after, lost));
}

function checkOrder(job: JobRecord, offered: readonly Message[]): void {
  const unread = unreadBy(job);
  const isInOrder = (messages: readonly Message[]): boolean => {
    const actual = messages.filter((message) => includes(offered, message));
    const expected = offered.filter((message) => includes(messages, message));
    return actual.every(({ data }, index) => data === expected[index]?.data);
  };
  expectThat(isInOrder(unread), 'a mailbox keeps its order', () => describe(job, unread));
  for (const { topics, messages = [] } of job.journal?.entries ?? []) {
    const left = unread.filter(({ topic }) => topics?.includes(topic) ?? true);
    expectThat(isInOrder([...messages, ...left]), 'a receive takes the oldest messages', () => describe(job, messages));
  }
}

function sentTo(jobId: JobId, { commands }: ObservedEntry): readonly Message[] {
  return commands.flatMap(({ body, reply }) => {
    if (body.type !== 'sendMessage' || reply.type !== 'messageSent' || reply.jobId !== jobId) return [];
    return reply.replayed || !hasData(body) ? [] : [body];
  });
}

function hasReceive(jobId: JobId, entry: ObservedEntry): boolean {
  return writtenTo(jobId, entry).some(({ kind }) => kind === 'receive' || kind === 'select');
}

/** Returns the messages of the waits that the job's handler withdraws, and so leaves for a later wait. */
function withdrawnFrom(job: JobRecord | undefined, entry: ObservedEntry): readonly Message[] {
  if (job?.journal === undefined) return [];
  const names = withdrawnWaits(job.jobId, entry);
  return job.journal.entries.flatMap(({ name, messages = [] }) => (names.includes(name) ? messages : []));
}

/** Returns the names of the waits that the job's handler withdraws in this entry. */
export function withdrawnWaits(jobId: JobId, entry: ObservedEntry): string[] {
  return writtenTo(jobId, entry).flatMap(({ kind, name }) => (kind === 'withdrawn' ? name : []));
}

function writtenTo(jobId: JobId, { commands }: ObservedEntry) {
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
