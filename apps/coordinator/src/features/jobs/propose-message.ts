// A message is proposed before its data is stored. The state machine then recognizes a repeated message, checks the
// recipient, and answers `valueNotUploaded` if the data has to go to the value store (ADR 0090).
import { createHash } from 'node:crypto';
import { CommandRefusedError, RequestRefusedError } from '@synod/contracts';
import { withStoredData } from '@synod/jobs';
import type { CommandRefusal, CommandReply, SendMessage, ValueRef } from '@synod/jobs';
import { invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { JOURNAL_VALUE_MAX_BYTES } from '@synod/wire';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

export interface MessageModules extends RpcContext {
  /** Uploads a value in the caller's name. Absent in simulations, which have no value store. */
  readonly storeValue?: ((bytes: Uint8Array, call: CallContext) => Promise<ValueRef>) | undefined;
}

const NEEDS_STORE = 'unless the coordinators have a --value-store';

/** Proposes a message, and stores its data if that is large or if its job is short of room. */
export async function proposeMessage(
  modules: MessageModules,
  message: SendMessage,
  call: CallContext,
): Promise<CommandReply> {
  const sizeBytes = message.dataRef?.sizeBytes ?? Buffer.byteLength(message.data);
  if (sizeBytes <= JOURNAL_VALUE_MAX_BYTES) return proposeSmall(modules, message, call);

  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  const reply = await (message.dataRef ? propose(modules, message, call) : proposeLarge(modules, message, call));
  const refusal = refusalOf(reply);
  if (refusal?.code === 'messageUndeliverable' && refusal.cause === 'secretPayload') {
    throw tooLarge(sizeBytes, 'because the job has a secret payload');
  }
  if (refusal !== undefined && modules.view.values.store() === undefined) throw tooLarge(sizeBytes, NEEDS_STORE);
  return reply;
}

async function proposeSmall(modules: MessageModules, message: SendMessage, call: CallContext): Promise<CommandReply> {
  const { view, storeValue } = modules;
  if (storeValue === undefined || view.values.store() === undefined) return propose(modules, message, call);
  const reply = await propose(modules, { ...message, storable: true }, call);
  if (!asksForUpload(reply, '')) return reply;

  let dataRef: ValueRef;
  try {
    dataRef = await storeValue(Buffer.from(message.data), call);
  } catch (error) {
    // An overload or an election soon passes, and the sender then tries again.
    if (error instanceof RequestRefusedError || call.cancelled) throw error;
    // While the store is down or full, a mailbox takes as much as it does without a store.
    const inline = await propose(modules, message, call);
    if (refusalOf(inline)?.code === 'mailboxFull') throw error;
    return inline;
  }
  return propose(modules, withStoredData(message, dataRef), call);
}

async function proposeLarge(modules: MessageModules, message: SendMessage, call: CallContext): Promise<CommandReply> {
  const { view, storeValue } = modules;
  const bytes = Buffer.from(message.data);
  if (storeValue === undefined) throw tooLarge(bytes.length, NEEDS_STORE);
  const sha256 = createHash('sha256').update(bytes).digest('hex');
  const stored = { ...message, data: '', dataRef: { sha256, sizeBytes: bytes.length } };
  // Known data would be accepted without an upload, but only an upload repairs an object that the store has lost.
  if (view.values.find(sha256) === undefined) {
    const reply = await propose(modules, stored, call);
    if (!asksForUpload(reply, sha256)) return reply;
  }
  try {
    await storeValue(bytes, call);
  } catch (error) {
    if (error instanceof CommandRefusedError && error.facts.code === 'noValueStore')
      throw tooLarge(bytes.length, NEEDS_STORE);
    // A repeated message must be recognized even while the store is down or full.
    if (view.values.find(sha256) === undefined) throw error;
    const reply = await propose(modules, stored, call);
    if (asksForUpload(reply, sha256)) throw error;
    return reply;
  }
  return propose(modules, stored, call);
}

function propose(modules: MessageModules, command: SendMessage, call: CallContext): Promise<CommandReply> {
  return modules.propose(command, { sheddable: true, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
}

/** `sha256` is empty for inline data. Any other hash would be that of the payload of the job to create. */
function asksForUpload(reply: CommandReply, sha256: string): boolean {
  const refusal = refusalOf(reply);
  return refusal?.code === 'valueNotUploaded' && refusal.sha256 === sha256;
}

function refusalOf(reply: CommandReply): CommandRefusal | undefined {
  return reply.type === 'refused' ? reply.refusal : undefined;
}

function tooLarge(sizeBytes: number, why: string): Error {
  const description = `takes ${sizeBytes} bytes; at most ${JOURNAL_VALUE_MAX_BYTES} are allowed, ${why}`;
  return invalidArgument([{ field: 'data', description }]);
}
