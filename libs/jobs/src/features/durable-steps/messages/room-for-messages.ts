// Decides whether a message stays inline, goes to the value store or is refused. Only the state machine can decide that,
// because concurrent senders compete for the room.
import type { SendMessage } from '../../../model/commands/commands.js';
import type { CommandRefusal } from '../../../model/commands/replies.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { hidesJournal } from '../../../model/records/journals/hidden-journals.js';
import { hasStoredMessages } from '../../../model/records/journals/journal-needs.js';
import { unreadBytes, utf8Length, VALUE_REF_BYTES } from '../../../model/records/journals/journal-sizes.js';
import { EMPTY_JOURNAL } from '../../../model/records/journals/journal.js';
import {
  exemptBytesOf,
  mailboxBytes,
  MAX_MAILBOX_BYTES,
  MAX_MAILBOX_MESSAGES,
} from '../../../model/records/journals/mailbox.js';
import type { CommandCaller } from '../../../model/records/cluster/tokens.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { supportsFeature } from '../../../services/placement/worker-features.js';
import { isUploadedBy } from '../../../services/values/uploaders.js';

/**
 * Refuses a message for which the job has no room. If data can be stored, the unread and the received messages share
 * the room of one mailbox, so that all of them can be received however full the journal gets.
 */
export function refusalOfRoom(state: JobsState, job: JobEntry, command: SendMessage): CommandRefusal | undefined {
  const journal = job.journal ?? EMPTY_JOURNAL;
  const { mailbox = [] } = journal;
  const bytes = mailboxBytes(mailbox);
  const full = { code: 'mailboxFull', jobId: job.jobId, messages: mailbox.length, bytes } as const;
  if (mailbox.length >= MAX_MAILBOX_MESSAGES) return full;
  if (command.dataRef !== undefined) return undefined;

  const freeBytes = MAX_MAILBOX_BYTES - bytes - unreadBytes(command);
  const isShortOfRoom = freeBytes < exemptBytesOf(journal);
  if (isShortOfRoom && command.storable && !isSecret(job, command) && readsStoredMessages(state, job)) {
    return utf8Length(command.data) <= VALUE_REF_BYTES ? undefined : { code: 'valueNotUploaded', sha256: '' };
  }
  return freeBytes < 0 ? full : undefined;
}

/** Refuses stored data that is secret, or that the sender has not uploaded. `job` is undefined if it is yet to be created. */
export function refusalOfStoredData(
  state: JobsState,
  job: JobEntry | undefined,
  command: SendMessage,
  caller: CommandCaller | undefined,
): CommandRefusal | undefined {
  const { dataRef } = command;
  if (dataRef === undefined) return undefined;
  if (isSecret(job, command)) return { code: 'messageUndeliverable', jobId: job?.jobId ?? '', cause: 'secretPayload' };
  if (isUploadedBy(state, dataRef, { tokenId: caller?.tokenId })) return undefined;
  return { code: 'valueNotUploaded', sha256: dataRef.sha256 };
}

function isSecret(job: JobEntry | undefined, command: SendMessage): boolean {
  return [job?.specWithoutPackedPayload, command.job].some((spec) => spec !== undefined && hidesJournal(spec));
}

/** False for a job of older workers. A stored message would hold it up, whereas a full mailbox only slows its senders. */
function readsStoredMessages({ workers }: JobsState, job: JobEntry): boolean {
  const { entries, mailbox = [] } = job.journal ?? EMPTY_JOURNAL;
  if (mailbox.some(({ dataRef }) => dataRef !== undefined) || entries.some(hasStoredMessages)) return true;
  const last = workers.get(job.attempts.at(-1)?.workerId ?? '');
  if (last !== undefined && supportsFeature(last.description.labels, 'storedMessages')) return true;
  if (last?.state === 'online') return false;

  const { task } = job.specWithoutPackedPayload;
  const known = workers.records().filter(({ handlers }) => task.kind === 'handler' && handlers.includes(task.handler));
  return known.length === 0 || known.some(({ labels }) => supportsFeature(labels, 'storedMessages'));
}
