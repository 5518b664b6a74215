import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CommandRefusedError, RequestRefusedError } from '@synod/contracts';
import { isEffect } from '@synod/jobs';
import type { CommandReply, CommandType, Execution, WriteEffect, WriteTry } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { ProposeFor } from '../../api/rpc-context.js';

/** What is known about a call while its handler runs. */
export interface WriteCall {
  /** Undefined if the caller has given the write no identity. */
  write?: WriteTry | undefined;
  /** Set while the handler runs only to put together the answer of an earlier try. */
  readonly repeated?: WriteEffect;
  /** Set if the call goes on where earlier tries of a bulk action have stopped. */
  readonly resumed?: WriteEffect;
  hasProposed?: boolean;
  hasEffect?: boolean;
}

/** The longest answer that is stored for a repeat, in UTF-16 code units of JSON. */
export const MAX_ANSWER_UNITS = 8 * 1024;

/** A handler may propose these commands on the way to its write. They are not the write's effect. */
const PREPARATIONS: ReadonlySet<CommandType> = new Set(['beginValueUpload', 'commitValue', 'createToken']);

/** Node's HTTP/2 server has been seen to take three turns of the event loop to report a cancellation that has arrived. */
const TURNS_TO_READ_CANCELLATION = 5;

const writeCalls = new WeakMap<CallContext, WriteCall>();

export function setWriteCall(call: CallContext, writeCall: WriteCall): void {
  writeCalls.set(call, writeCall);
}

/** Wraps `propose`, so that the commands of a write carry its identity. The commands of other calls pass unchanged. */
export function proposeForWrites(propose: ProposeFor): ProposeFor {
  const proposeForWrite = async (writeCall: WriteCall, ...[command, options, call]: Parameters<ProposeFor>) => {
    if (writeCall.repeated !== undefined) return writeCall.repeated.reply;
    const { write } = writeCall;
    if (!writeCall.hasProposed) {
      if (write === undefined) await readPendingCancellations();
      if (call.cancelled) throw new RequestRefusedError({ code: 'deadlineExceeded' });
      writeCall.hasProposed = true;
    }
    if (write === undefined) return propose(command, options, call);
    const { selectedJobId } = options;
    const isRemembered = write.execution?.isResumable === true && selectedJobId !== undefined;
    const reply = await propose(
      command,
      { ...options, write: isRemembered ? { ...write, selectedJobId } : write },
      call,
    );
    throwIfTryIsRefused(reply);
    writeCall.hasEffect ||= isEffect(reply);
    return reply;
  };
  return (command, options, call) => {
    const writeCall = writeCalls.get(call);
    if (writeCall === undefined || PREPARATIONS.has(command.type)) return propose(command, options, call);
    return proposeForWrite(writeCall, command, options, call);
  };
}

/** After a freeze, a request and its cancellation arrive together, but the request is delivered first. */
async function readPendingCancellations(): Promise<void> {
  for (let turn = 0; turn < TURNS_TO_READ_CANCELLATION; turn++) await nextTurn();
}

/** These refusals concern the whole call, so no handler may take them for the outcome of one command. */
function throwIfTryIsRefused(reply: CommandReply): void {
  if (reply.type !== 'refused') return;
  const { refusal } = reply;
  if (refusal.code === 'writeSuperseded' || refusal.code === 'writeExpired') throw new CommandRefusedError(refusal);
}

/**
 * Stores the answer for a repeat of the write, which then doesn't run the handler. Call it before proposing, if the
 * answer rests on state that the command changes. Leave out what the command's reply says, and anything secret.
 */
export function storeAnswer(call: CallContext, answer: object): void {
  const json = JSON.stringify(answer);
  amendExecution(call, json.length > MAX_ANSWER_UNITS ? { lacksAnswer: true } : { answer: json });
}

/** Declares that the write takes several commands, so that the first one's effect doesn't show how the write ended. */
export function expectSeveralCommands(call: CallContext): void {
  amendExecution(call, { lacksAnswer: true });
}

/** Returns what earlier tries of a bulk action have done, if they have had an effect. */
export function earlierEffectOf(call: CallContext): WriteEffect | undefined {
  return writeCalls.get(call)?.resumed;
}

/** Lets a repeat of the write recognize a random key that the command stores, and that only this answer shows. */
export function noteGeneratedKey(call: CallContext, key: string | undefined): void {
  if (key) amendExecution(call, { generatedKeyHash: hashOf(key) });
}

/** Returns `storedKey` if the call repeats the write that has generated that key. */
export function keyOfFirstAnswer(call: CallContext, storedKey: string | undefined): string | undefined {
  const hash = writeCalls.get(call)?.repeated?.execution.generatedKeyHash;
  return storedKey !== undefined && hash === hashOf(storedKey) ? storedKey : undefined;
}

function hashOf(key: string): string {
  return createHash('sha256').update(key).digest('base64url');
}

function amendExecution(call: CallContext, fields: Partial<Execution>): void {
  const writeCall = writeCalls.get(call);
  if (writeCall?.write?.execution === undefined) return;
  writeCall.write = { ...writeCall.write, execution: { ...writeCall.write.execution, ...fields } };
}
