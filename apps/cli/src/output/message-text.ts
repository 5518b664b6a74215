import type { Job } from '@synod/client';
import { counted } from '../text/counted.js';
import { shortened } from '../text/shortened.js';
import { storedText } from '../values/value-text.js';
import { localTime } from './times.js';

type Messages = NonNullable<Job['journal']>['unreadMessages'];

const MAX_MESSAGES = 5;
const MAX_DATA_CHARACTERS = 100;

/** Formats a job's unread and passed-on messages for `job show`. Empty if there are none. */
export function mailboxText(job: Job): string {
  return unreadText(job) + passedOnText(job);
}

function passedOnText({ journal }: Job): string {
  if (!journal?.passedOnTo) return '';
  const count = counted(journal.passedOnCount ?? 0, 'unread message', 'unread messages');
  return `${count} passed on to ${journal.passedOnTo}, the next job of its unique key\n`;
}

function unreadText({ journal, state, finishedAtMs }: Job): string {
  if (!journal?.unreadCount) return '';
  const count = counted(journal.unreadCount, 'unread message', 'unread messages');
  const ending = state === 'succeeded' ? ', left when the handler returned' : ', kept for a retry';
  const fate = finishedAtMs === undefined ? '' : ending;
  const secrecy = journal.hidden ? ' (data is hidden, because the payload is secret)' : '';
  const lines = messageLines(journal.unreadMessages).map((line) => `  ${line}\n`);
  return `mailbox, ${count}${fate}${secrecy}:\n${lines.join('')}`;
}

/** Lists the oldest messages, and counts the others. */
export function messageLines(messages: Messages = []): string[] {
  const lines = messages
    .slice(0, MAX_MESSAGES)
    .map(({ sentAtMs, topic, data, dataRef }) =>
      `${localTime(sentAtMs)}  ${topic}  ${dataRef ? storedText(dataRef) : shortened(data, MAX_DATA_CHARACTERS)}`.trimEnd(),
    );
  const omitted = messages.length - lines.length;
  if (omitted > 0) lines.push(`… ${counted(omitted, 'more message', 'more messages')}; see --output json`);
  return lines;
}
