import type { CallContext } from '@synod/rpc';
import { isRelayed } from '../relayed.js';
import { expectReply, leaderWaitMs } from '../rpc-context.js';
import type { RpcContext } from '../rpc-context.js';
import { callerOf } from './caller.js';

/**
 * The longest `target` (what a request acts on) in an audit event. Longer ones are truncated. Any valid member id fits.
 */
const MAX_TARGET_CHARACTERS = 64;

/**
 * Adds an audit log event for a request that doesn't change the replicated state, such as a backup. The event is
 * proposed as a command. Applying that command also checks that the caller's token is still valid.
 */
export async function noteRequest(
  { view, propose }: Pick<RpcContext, 'view' | 'propose'>,
  call: CallContext,
  request: string,
  target = '',
): Promise<void> {
  // Another coordinator forwarded this call, and has already added the audit event.
  if (isRelayed(call)) return;
  const command = { type: 'noteRequest', request, target: target.slice(0, MAX_TARGET_CHARACTERS) } as const;
  const reply = propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
  if (view.access.mode() === 'tokens' || callerOf(call)?.needsToken) expectReply(await reply, 'requestNoted');
  // Access tokens aren't required, so the call doesn't depend on the token check in this command. Don't wait for the
  // reply: backups and leadership transfers must work even when the log can't be written.
  else reply.catch(() => undefined);
}

/** Adds an audit event for a request. This is {@link noteRequest} with its first argument already supplied. */
export type NoteRequest = (call: CallContext, request: string, target?: string) => Promise<void>;
