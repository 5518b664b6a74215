import { CommandRefusedError } from '@synod/contracts';
import { definitionIdOf } from '@synod/jobs';
import type { DefinitionCommand, DefinitionKind, JobsView } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import type { CallContext, RpcError } from '@synod/rpc';
import { callerOf, checkQueue, checkSpec, queuesOf } from '../../api/access/caller.js';
import { OPERATE, OPERATE_QUEUE, SUBMIT, SUBMIT_TO_ALL_QUEUES } from '../../api/access/permissions.js';
import type { Permission } from '../../api/access/permissions.js';
import { maySeeLimit } from '../limits/index.js';
import { checkMayReadUpstreams } from '../schedules/index.js';

/** The permissions of the RPCs that set each kind of definition directly. */
const PERMISSIONS: Readonly<Record<DefinitionKind, Permission>> = {
  workdays: SUBMIT_TO_ALL_QUEUES,
  queue: OPERATE_QUEUE,
  limit: OPERATE_QUEUE,
  notification: OPERATE,
  schedule: SUBMIT,
};

/** Returns why the caller may not change definitions of this kind, or undefined if the caller may. */
export function denialOf(call: CallContext, kind: DefinitionKind): RpcError | undefined {
  const { roles, byQueue } = PERMISSIONS[kind];
  if (byQueue !== true && queuesOf(call).length > 0) return needsAllQueues(kind);
  const role = callerOf(call)?.token?.role;
  if (role === undefined || roles.includes(role)) return undefined;
  const message = `Changing this ${kind} is for the role ${roles.join(' or ')}, and the caller has the role ${role}.`;
  return apiError('WRONG_ROLE', message);
}

/** Throws unless the caller may change this kind of definition. The queues are checked when the command is proposed. */
export function checkMayChange(call: CallContext, command: DefinitionCommand): void {
  const denial = denialOf(call, definitionIdOf(command).kind);
  if (denial !== undefined) throw denial;
}

/** Throws unless the caller's token covers the queues of both the stored definition and the command's. */
export function checkMaySee(view: JobsView, call: CallContext, command: DefinitionCommand): void {
  if (queuesOf(call).length === 0) return;
  const { kind, name } = definitionIdOf(command);
  if (kind === 'notification') throw needsAllQueues(kind);
  if (kind === 'queue') checkQueue(call, name);
  const limit = kind === 'limit' ? view.limits.get(name) : undefined;
  if (limit !== undefined && !maySeeLimit(call, limit))
    throw new CommandRefusedError({ code: 'limitNotCovered', name });
  if (command.type === 'setLimit') for (const queue of command.settings.queues) checkQueue(call, queue);
  const stored = kind === 'schedule' ? view.schedule(name) : undefined;
  if (stored !== undefined) checkSpec(call, stored.spec.job);
  if (command.type !== 'setSchedule') return;
  checkSpec(call, command.spec.job);
  checkMayReadUpstreams(view, command.spec.job, call);
}

function needsAllQueues(kind: DefinitionKind): RpcError {
  const what = kind === 'workdays' ? 'Working days' : 'Notifications';
  const message = `${what} concern all queues, and the caller's token is limited to some: use a token without --queues.`;
  return apiError('WRONG_QUEUE', message);
}
