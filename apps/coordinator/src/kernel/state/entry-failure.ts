import { TypedError } from '@synod/base';
import type { Slot } from '@synod/consensus';
import type { CommandEnvelope, Interruption } from '@synod/jobs';

/** The most characters of the original error's message that are repeated in the one line for the operator. */
const MAX_CAUSE_LENGTH = 300;

/**
 * Thrown when a log entry can't be decoded or applied. All members run the same code on the same entry, so all of them
 * may stop there. The message names the slot, the command and its caller, and `cause` is the original error.
 */
export class EntryFailure extends TypedError<{ readonly code: 'entryFailed'; readonly slot: Slot }> {}

export interface FailedEntry extends Interruption {
  readonly slot: Slot;
  readonly commandCount: number;
  /** The entry's commands, as far as they could be decoded. */
  readonly envelopes: readonly CommandEnvelope[];
}

export function entryFailure(failed: FailedEntry, cause: unknown): EntryFailure {
  const { slot } = failed;
  const problem = (cause instanceof Error ? cause.message : String(cause)).slice(0, MAX_CAUSE_LENGTH);
  const message = `the log entry in slot ${slot} can't be applied: ${culpritOf(failed)} failed (${problem})`;
  // Names and messages may come from users, so keep them from breaking the line or controlling a terminal.
  return new EntryFailure({ code: 'entryFailed', slot }, message.replace(/\p{Cc}+/gu, ' '), { cause });
}

/** Whether the error means that the log is intact but holds an entry that only a newer version can apply. */
export function needsNewerVersion(error: unknown): boolean {
  return error instanceof TypedError && (error.code === 'featureLevelUnsupported' || error.code === 'unknownCommand');
}

/** Says who sent a command, such as `anna at 10.0.0.7 with token t1, through c2`. */
export function callerOf({ principal, caller, origin, body }: CommandEnvelope): string {
  if (caller === undefined) {
    if (body.type === 'openAgentSession') return `worker ${body.worker.workerId}, through ${origin.nodeId}`;
    if (body.type === 'reportAttempts' || body.type === 'writeJournal')
      return `worker ${body.workerId}, through ${origin.nodeId}`;
    return principal === '' ? `coordinator ${origin.nodeId}` : `${principal}, through ${origin.nodeId}`;
  }
  const address = caller.address === '' ? '' : ` at ${caller.address}`;
  const token = caller.tokenId === '' ? '' : ` with token ${caller.tokenId}`;
  return `${principal || 'a client'}${address}${token}, through ${origin.nodeId}`;
}

function culpritOf({ commandIndex, commandCount, envelopes, subject }: FailedEntry): string {
  if (commandIndex === undefined) {
    const [first] = envelopes;
    if (first === undefined) return 'an entry without commands';
    const others = commandCount === 1 ? '' : `, and ${commandCount - 1} more`;
    return `the work after its commands (${first.body.type} from ${callerOf(first)}${others})`;
  }
  const place = `command ${commandIndex + 1} of ${commandCount}`;
  const envelope = envelopes[commandIndex];
  if (envelope === undefined) return `decoding ${place}`;
  return `${place}, ${envelope.body.type} from ${callerOf(envelope)},${subject === undefined ? '' : ` working on ${subject},`}`;
}
