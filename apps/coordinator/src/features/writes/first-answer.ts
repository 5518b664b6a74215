import { firingOutcomes } from '@synod/contracts';
import type { CommandReply, WriteEffect } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { ENUM_NAMES } from '@synod/wire';
import { answerUnknown } from './fence.js';
import { setWriteCall } from './write-call.js';

/**
 * Returns the answer of the try that has had the effect. Unless that try has stored its answer, the handler runs again,
 * and gets the stored reply instead of proposing its command.
 */
export async function firstAnswer(
  effect: WriteEffect,
  call: CallContext,
  handle: () => Promise<object> | object,
): Promise<object> {
  const { execution, reply } = effect;
  if (execution.lacksAnswer) throw answerUnknown();
  if (execution.answer !== undefined) return { ...(JSON.parse(execution.answer) as object), ...answerOf(reply) };
  setWriteCall(call, { repeated: effect });
  try {
    return await handle();
  } catch {
    // The handler checks a state that has changed since the write succeeded. Its job may have been deleted, for example.
    return answerOf(reply);
  }
}

/** Converts a reply to the fields of a response. Most have the same names, and a response drops those that it lacks. */
function answerOf(reply: CommandReply): object {
  if (reply.type === 'jobsSubmitted') {
    return { ...reply, jobId: reply.jobIds[0], ...(reply.duplicates && { duplicate: true }) };
  }
  if (reply.type === 'jobSignalled') return { ...reply, outcome: ENUM_NAMES.SignalOutcome[reply.outcome as 'kept'] };
  if (reply.type === 'scheduleTriggered') return { ...reply, outcome: firingOutcomes.toWire[reply.outcome] };
  if (reply.type === 'scheduleChanged') return { ...reply, changed: reply.change !== 'unchanged' };
  if (reply.type === 'sessionsEnded') return { endedSessions: reply.count };
  return reply;
}
