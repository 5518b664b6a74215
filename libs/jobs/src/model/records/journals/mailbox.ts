import { isParent } from '../jobs/is-parent.js';
import type { JobSpec } from '../jobs/job.js';
import { unreadBytes } from './journal-sizes.js';
import type { Journal, JournalEntry, MailboxMessage, ReceiveSummary } from './journal.js';
import { EMPTY_JOURNAL } from './journal.js';

// These limits decide what a command does, so changing one needs a new feature level.

export const MAX_MAILBOX_MESSAGES = 1_000;
/** The most that the topics and data of one job's unread messages may take together, unless data can be stored. */
export const MAX_MAILBOX_BYTES = 256 * 1024;

/** Whether a `receive` takes messages of this topic. */
export function takesTopic({ topics }: Pick<JournalEntry, 'topics'>, topic: string): boolean {
  return topics === undefined || topics.includes(topic);
}

/** Whether the entry is a `receive`, or a `select` with topics, which counts as one wherever messages are concerned. */
export function isReceive({ kind, topics }: JournalEntry): boolean {
  return kind === 'receive' || (kind === 'select' && topics !== undefined);
}

/** Whether the entry is a `receive`, and the mailbox has a message of its topics. */
export function hasMessageFor(journal: Journal | undefined, entry: JournalEntry): boolean {
  return isReceive(entry) && journal?.mailbox?.some(({ topic }) => takesTopic(entry, topic)) === true;
}

/** Whether the handler has received a message since its last restart. */
export function hasReceivedInRound({ entries }: Journal): boolean {
  return entries.some(({ messages }) => messages !== undefined);
}

/** Summarizes the `receive` entries of all of a job's rounds. Undefined if there was none. */
export function summarizeReceives(journal: Journal): ReceiveSummary | undefined {
  const { earlierReceives, entries } = journal;
  const first = earlierReceives ?? entries.find(isReceive);
  if (first === undefined) return undefined;
  const hasReceived = earlierReceives?.hasReceived === true || hasReceivedInRound(journal);
  return { ...(first.topics && { topics: first.topics }), hasReceived };
}

/** Returns the highest `order` among a journal's messages, or 0. */
export function lastOrder({ entries, mailbox }: Journal): number {
  const ofUnread = mailbox?.at(-1)?.order ?? 0;
  return entries.reduce((last, { messages }) => Math.max(last, messages?.at(-1)?.order ?? 0), ofUnread);
}

export function withMailbox({ mailbox: _, ...journal }: Journal, mailbox: readonly MailboxMessage[]): Journal {
  return mailbox.length === 0 ? journal : { ...journal, mailbox };
}

/** Each new message needs the size of its mailbox, which would otherwise mean reading all unread messages again. */
const rememberedBytes = new WeakMap<readonly MailboxMessage[], number>();

/** Returns the size that counts towards {@link MAX_MAILBOX_BYTES}. */
export function mailboxBytes(mailbox: readonly MailboxMessage[]): number {
  if (mailbox.length === 0) return 0;
  const bytes = rememberedBytes.get(mailbox) ?? mailbox.reduce((sum, message) => sum + unreadBytes(message), 0);
  rememberedBytes.set(mailbox, bytes);
  return bytes;
}

/** Returns how much data of received messages a journal holds beside its own limit, at most {@link MAX_MAILBOX_BYTES}. */
export function exemptBytesOf({ entries }: Journal): number {
  return entries.reduce((sum, { exemptBytes = 0 }) => sum + exemptBytes, 0);
}

/** Returns the journal with one more unread message. */
export function withMessage(journal: Journal, message: MailboxMessage): Journal {
  const earlier = journal.mailbox ?? [];
  const mailbox = [...earlier, message];
  rememberedBytes.set(mailbox, mailboxBytes(earlier) + unreadBytes(message));
  return withMailbox(journal, mailbox);
}

/** Returns a journal with nothing but the unread messages of this one, or undefined if there are none. */
export function onlyMailbox(journal: Journal | undefined): Journal | undefined {
  return journal?.mailbox && { ...EMPTY_JOURNAL, mailbox: journal.mailbox };
}

/** Returns why a job with this spec can never receive a message, or undefined if it can. */
export function obstacleToMessages(spec: JobSpec): 'noHandler' | 'atMostOnce' | undefined {
  if (spec.task.kind !== 'handler' || isParent(spec)) return 'noHandler';
  return spec.mode === 'atMostOnce' ? 'atMostOnce' : undefined;
}

/** Returns the messages of removed entries to the mailbox, which may then exceed its limits until they are received. */
export function withMessagesOf(journal: Journal, removed: readonly JournalEntry[]): Journal {
  const mailbox = [...removed.flatMap(({ messages = [] }) => messages), ...(journal.mailbox ?? [])];
  mailbox.sort((left, right) => left.order - right.order);
  return withMailbox(journal, mailbox);
}
