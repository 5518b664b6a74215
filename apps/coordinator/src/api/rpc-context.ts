import { neededFeatureLevel } from '@synod/jobs';
import type { Command, CommandReply, JobId, JobRecord, JobsView, SetSchedule, SubmitJobs } from '@synod/jobs';
import { CommandRefusedError } from '@synod/contracts';
import type { CallContext } from '@synod/rpc';
import type { ProposeOptions } from '../kernel/commands/gateway-options.js';
import type { ReadGate } from '../kernel/leadership/read-gate.js';

/** What the services of a coordinator share. */
export interface RpcContext {
  readonly coordinatorId: string;
  readonly clusterId: string;
  readonly view: JobsView;
  readonly reads: ReadGate;
  /** In the name of whoever makes this call. */
  readonly propose: (command: Command, options: ProposeOptions, call: CallContext) => Promise<CommandReply>;
  /** The job as this replica knows it, in the active state or in history. */
  readonly findJob: (jobId: JobId) => Promise<JobRecord | undefined>;
}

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
