import { CommandRefusedError } from '@synod/contracts';
import { neededFeatureLevel } from '@synod/jobs';
import type { Command, CommandReply, JobsView, SetSchedule, SubmitJobs } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { ProposeOptions } from '../kernel/commands/gateway-options.js';
import type { ReadGate } from '../kernel/leadership/read-gate.js';
import type { FindJob } from '../kernel/state/job-lookup.js';

/** Proposes a command in the name of whoever makes the call. */
export type ProposeFor = (command: Command, options: ProposeOptions, call: CallContext) => Promise<CommandReply>;

/** What most handlers need. Each table of RPCs picks the members that it uses. */
export interface RpcContext {
  readonly view: JobsView;
  readonly reads: Pick<ReadGate, 'pass'>;
  readonly propose: ProposeFor;
  readonly findJob: FindJob;
}

/** How long work without a caller's deadline, such as a backup, waits for a leader. */
export const READ_PATIENCE_MS = 10_000;

/** A caller without a deadline waits so long for a leader. */
const DEFAULT_WAIT_MS = 30_000;

/** How long a call may wait for a leader: a little less than its client does, so that the client still hears why. */
export function patienceMs(remainingMs: number): number {
  return Math.max(1, Math.min(DEFAULT_WAIT_MS, remainingMs - 100));
}

/** The reply of this type; a refusal is thrown. */
export function expectReply<Type extends CommandReply['type']>(
  reply: CommandReply,
  type: Type,
): Extract<CommandReply, { type: Type }> {
  if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
  if (reply.type !== type) throw new TypeError(`reply ${reply.type} to a command that is answered by ${type}`);
  return reply as Extract<CommandReply, { type: Type }>;
}

/** Where jobs come from is left out while a member of the group can't read it. */
export function readableBy<Given extends SubmitJobs | SetSchedule>(
  { featureLevel }: Pick<JobsView, 'featureLevel'>,
  command: Given,
): Given {
  if (command.source === undefined || featureLevel >= neededFeatureLevel(command)) return command;
  const { source: _, ...readable } = command;
  return readable as Given;
}
