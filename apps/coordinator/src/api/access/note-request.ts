import type { CallContext } from '@synod/rpc';
import { isRelayed } from '../relayed.js';
import { expectReply, patienceMs } from '../rpc-context.js';
import type { RpcContext } from '../rpc-context.js';

/** Ids of members are shorter. */
const MAX_TARGET_CHARACTERS = 64;

/** Writes into the audit that somebody asks for something that is no command. Its way through the log also shows that their token still counts. */
export async function noteRequest(
  { view, propose }: Pick<RpcContext, 'view' | 'propose'>,
  call: CallContext,
  request: string,
  target = '',
): Promise<void> {
  // The coordinator that was asked first has done it.
  if (isRelayed(call)) return;
  const command = { type: 'noteRequest', request, target: target.slice(0, MAX_TARGET_CHARACTERS) } as const;
  const reply = propose(command, { sheddable: false, timeoutMs: patienceMs(call.remainingMs) }, call);
  if (view.access.mode() === 'tokens') expectReply(await reply, 'requestNoted');
  // An open cluster that can't write its log can still be backed up, or be given another leader.
  else reply.catch(() => undefined);
}

/** {@link noteRequest}, bound to a coordinator. */
export type NoteRequest = (call: CallContext, request: string, target?: string) => Promise<void>;
