import type { Clock } from '@synod/base';
import { CommandRefusedError } from '@synod/contracts';
import type { Command, SsoUsers } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { WireNewSessionInput } from '@synod/wire';
import { callerOf, setCaller } from '../../api/access/caller.js';
import { userName } from '../../api/access/judge.js';
import { digestOf, newSecret } from '../../api/access/token-secrets.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { Admission } from './admission.js';

export interface SsoModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'> {
  readonly clock: Clock;
}

export async function startSession(
  modules: SsoModules,
  admission: Admission,
  users: SsoUsers,
  call: CallContext,
): Promise<WireNewSessionInput> {
  const { name, grant, signIn } = admission;
  const secret = newSecret();
  const expiresAtMs = modules.clock.wallMs() + grant.ttlMs;
  const token = { ...digestOf(secret), name, role: grant.role, queues: grant.queues, expiresAtMs };
  await proposeAs(modules, admission, { type: 'startSession', token, signIn, for: users }, call);
  return { token: secret, id: token.tokenId, ttlMs: grant.ttlMs };
}

/** The replica must be up to date, so that it knows the session. */
export async function renewSession(
  modules: SsoModules,
  admission: Admission,
  secret: string,
  call: CallContext,
): Promise<WireNewSessionInput> {
  const { grant, signIn } = admission;
  const { tokenId, hash } = digestOf(secret);
  if (modules.view.access.token(tokenId)?.hash !== hash) throw new CommandRefusedError({ code: 'sessionEnded' });
  const expiresAtMs = modules.clock.wallMs() + grant.ttlMs;
  await proposeAs(modules, admission, { type: 'renewSession', tokenId, signIn, expiresAtMs }, call);
  return { token: secret, id: tokenId, ttlMs: grant.ttlMs };
}

/** Proposes a command in the name of the verified user, who needs no access token for it. */
async function proposeAs(
  { propose }: SsoModules,
  { name, signIn }: Admission,
  command: Command,
  call: CallContext,
): Promise<void> {
  const caller = callerOf(call);
  if (caller !== undefined) setCaller(call, { ...caller, principal: userName(name, signIn), trusted: true });
  const reply = await propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
  expectReply(reply, 'accessChanged');
}
