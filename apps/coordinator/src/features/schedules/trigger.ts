import { checkScheduleValues, CommandRefusedError } from '@synod/contracts';
import type { Command, CommandReply, JobsView, ScheduleRecord, TriggerSchedule } from '@synod/jobs';
import { dayTimesField } from './day-times.js';
import { datesOf } from './run-dates.js';
import { ScheduleTimes } from './schedule-times.js';

export interface TriggerModules {
  readonly view: Pick<JobsView, 'schedule' | 'workdaySet' | 'needsDayTimes'>;
  readonly wallMs: () => number;
  /** Resolves once `view` includes every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
  readonly propose: (command: Command) => Promise<CommandReply>;
  /** Throws if the caller may not trigger the schedule. It runs first, because other errors describe the schedule. */
  readonly authorize: (record: ScheduleRecord) => void;
}

/** How often a trigger is checked and proposed, if its schedule is edited each time in between. */
const MAX_TRIES = 5;

/**
 * Checks a trigger's values against the schedule's parameters, and proposes it. The command names the revision that it
 * was checked against, so an edit in between makes the state machine refuse it, and it is checked again. Rejects with
 * `invalidRequest` or `scheduleUnknown`.
 */
export async function trigger(modules: TriggerModules, command: TriggerSchedule): Promise<CommandReply> {
  for (let tries = 1; ; tries += 1) {
    await modules.readPoint();
    const reply = await modules.propose(checked(modules, command));
    const isOutdated = reply.type === 'refused' && reply.refusal.code === 'revisionMismatch';
    if (!isOutdated || tries === MAX_TRIES) return reply;
  }
}

function checked({ view, wallMs, authorize }: TriggerModules, command: TriggerSchedule): TriggerSchedule {
  const { scheduleId } = command;
  const record = view.schedule(scheduleId);
  if (record === undefined) throw new CommandRefusedError({ code: 'scheduleUnknown', scheduleId });
  authorize(record);
  checkScheduleValues(record.spec, command.params);
  const [today = ''] = datesOf(record, [wallMs()]);
  const dayTimes = dayTimesField(view, new ScheduleTimes(view), record, [command.date ?? today]);
  return { ...command, revision: record.revision, today, ...dayTimes };
}
