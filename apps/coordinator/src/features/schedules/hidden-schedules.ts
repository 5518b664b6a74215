// Keeps refusals about waits from naming schedules that the caller's token can't read.
import type { CommandRefusal, CommandReply, JobsView } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { maySeeSpec, queuesOf } from '../../api/access/caller.js';

/** Stands in a message for the name of such a schedule. */
export const HIDDEN_SCHEDULE = '(hidden from your token)';

export function mayReadSchedule(view: JobsView, call: CallContext, scheduleId: string): boolean {
  if (queuesOf(call).length === 0) return true;
  const job = view.schedule(scheduleId)?.spec.job;
  return job !== undefined && maySeeSpec(call, job);
}

/** The hidden schedules are still counted, because they are why the command is refused. */
export function withoutHiddenSchedules(
  refusal: CommandRefusal,
  mayName: (scheduleId: string) => boolean,
): CommandRefusal {
  if (refusal.code === 'upstreamInUse') return { ...refusal, dependentIds: refusal.dependentIds.filter(mayName) };
  if (refusal.code !== 'upstreamCycle') return refusal;
  // A cycle starts with the schedule that the caller is setting.
  const scheduleIds = refusal.scheduleIds.map((id, index) => (index === 0 || mayName(id) ? id : HIDDEN_SCHEDULE));
  return { ...refusal, scheduleIds };
}

/** Returns the reply to a command about a schedule, as the caller may see it. */
export function replyForCaller(view: JobsView, call: CallContext, reply: CommandReply): CommandReply {
  if (reply.type !== 'refused') return reply;
  return { ...reply, refusal: withoutHiddenSchedules(reply.refusal, (id) => mayReadSchedule(view, call, id)) };
}
