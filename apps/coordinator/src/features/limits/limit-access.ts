import { CommandRefusedError } from '@synod/contracts';
import type { Command, LimitRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { maySee } from '../../api/access/caller.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

/** A limit's counts and keys tell about all of its queues, so the caller must be allowed to see each of them. */
export function maySeeLimit(call: CallContext, { settings }: LimitRecord): boolean {
  return settings.queues.every((queue) => maySee(call, queue));
}

/** Reads the up-to-date limit. Throws `limitUnknown`, or `limitNotCovered` if the caller may not see it. */
export async function readLimit(
  { view, reads }: Pick<RpcContext, 'view' | 'reads'>,
  name: string,
  call: CallContext,
): Promise<LimitRecord> {
  await reads.pass(leaderWaitMs(call.remainingMs));
  const limit = view.limits.get(name);
  if (limit === undefined) throw new CommandRefusedError({ code: 'limitUnknown', name });
  if (!maySeeLimit(call, limit)) throw new CommandRefusedError({ code: 'limitNotCovered', name });
  return limit;
}

/** Proposes a change of a limit or of one of its keys. The state machine checks the caller's queues. */
export async function changeLimit({ propose }: Pick<RpcContext, 'propose'>, command: Command, call: CallContext) {
  const reply = await propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
  return { revision: expectReply(reply, 'queueChanged').revision };
}
