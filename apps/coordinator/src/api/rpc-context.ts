import { CommandRefusedError } from '@synod/contracts';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { ProposeOptions } from '../kernel/commands/gateway-options.js';
import type { ReadGate } from '../kernel/leadership/read-gate.js';
import type { Patience } from '../kernel/memory/room.js';
import type { FindJob } from '../kernel/state/job-lookup.js';

/** Proposes a command to the replicated log on behalf of the user or process that made the RPC `call`. */
export type ProposeFor = (command: Command, options: ProposeForOptions, call: CallContext) => Promise<CommandReply>;

interface ProposeForOptions extends ProposeOptions {
  /** In a bulk action, the selected job that the command acts on. */
  readonly selectedJobId?: string | undefined;
}

/** The dependencies that most RPC handlers need. Each group of handlers picks the fields that it uses. */
export interface RpcContext {
  readonly view: JobsView;
  readonly reads: Pick<ReadGate, 'pass'>;
  readonly propose: ProposeFor;
  readonly findJob: FindJob;
}

/** How long an operation waits for a leader if it has no client deadline to go by. A backup is one example. */
export const READ_WAIT_MS = 10_000;

/** The longest time that a call waits for a leader, even if it has a later deadline or none. */
const DEFAULT_WAIT_MS = 30_000;

/**
 * How long a call may wait for a leader. This is a little less than the client's deadline, so that the client still
 * receives the reason for a failure.
 */
export function leaderWaitMs(remainingMs: number): number {
  return Math.max(1, Math.min(DEFAULT_WAIT_MS, remainingMs - 100));
}

/** How long a call may wait for working memory: as long as for a leader. */
export function patienceOf({ signal, remainingMs }: CallContext): Patience {
  return { signal, timeoutMs: leaderWaitMs(remainingMs) };
}

/** Returns the reply, narrowed to the expected type. Throws if the command was refused. */
export function expectReply<Type extends CommandReply['type']>(
  reply: CommandReply,
  type: Type,
): Extract<CommandReply, { type: Type }> {
  if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
  if (reply.type !== type) throw new TypeError(`reply ${reply.type} to a command that is answered by ${type}`);
  return reply as Extract<CommandReply, { type: Type }>;
}
