import type { OverlapPolicy, ScheduleRecord, ScheduleSpec } from '../../model/records/schedules/schedule.js';
import type { DueSchedule } from '../../model/commands/commands.js';
import { aScheduleSpec } from '../machine.spec-support.js';
import { someSpec } from './job-specs.spec-support.js';
import { SCHEDULES, seenRevision, uses } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

const TODAY = '2023-11-14';

export const SCHEDULE_GENERATORS: Generators<
  'setSchedule' | 'deleteSchedule' | 'pauseSchedule' | 'triggerSchedule' | 'backfillSchedule' | 'fireSchedules'
> = {
  setSchedule: (situation) => {
    const { dice, view } = situation;
    const scheduleId = dice.pick(SCHEDULES);
    const known = view.schedule(scheduleId);
    return {
      type: 'setSchedule',
      scheduleId,
      spec: known !== undefined && dice.chance(0.2) ? known.spec : someScheduleSpec(situation),
      paused: dice.chance(0.1),
      ...(dice.chance(0.2) && { ifRevision: seenRevision(situation, known?.revision) }),
    };
  },

  deleteSchedule: (situation) => ({
    type: 'deleteSchedule',
    scheduleId: situation.dice.pick(SCHEDULES),
  }),

  pauseSchedule: ({ dice }) => ({
    type: 'pauseSchedule',
    scheduleId: dice.pick(SCHEDULES),
    paused: dice.chance(0.3),
    reason: 'nöt now',
  }),

  triggerSchedule: (situation) => {
    const { dice } = situation;
    const { scheduleId, revision } = someSchedule(situation);
    return {
      type: 'triggerSchedule',
      scheduleId,
      ...(dice.chance(0.5) && { overlap: someOverlap(situation) }),
      ...(uses(situation, 10, 0.3) && { idempotencyKey: dice.pick(['first', 'second']) }),
      ...(uses(situation, 10, 0.8) && { revision, today: TODAY }),
      ...(uses(situation, 10, 0.2) && { date: '2023-01-31' }),
    };
  },

  backfillSchedule: (situation) => {
    const { dice, nowMs } = situation;
    const { scheduleId, revision } = someSchedule(situation);
    const nominalMs = dice.list(1, 4, (index) => nowMs - 10_000 + 500 * index);
    return {
      type: 'backfillSchedule',
      scheduleId,
      revision,
      nominalMs,
      overlap: someOverlap(situation),
      ...datesOf(situation, nominalMs),
      ...(uses(situation, 13, 0.4) && { overlap: 'bufferAll', maxRunning: dice.integer(2, 3) }),
    };
  },

  fireSchedules: (situation) => ({ type: 'fireSchedules', due: situation.dice.list(1, 2, () => someDue(situation)) }),
};

function someScheduleSpec(situation: Situation): ScheduleSpec {
  const { dice, nowMs } = situation;
  const catchUp = dice.pick(['none', 'latest', 'all', 'window']);
  return aScheduleSpec({
    timing: `every ${dice.integer(1, 2)}`,
    job: someSpec(situation),
    overlap: someOverlap(situation),
    catchUp,
    catchUpWindowMs: catchUp === 'window' ? 20_000 : 0,
    jitterMs: dice.pick([0, 0, 10]),
    ...(dice.chance(0.2) && { startAtMs: nowMs }),
    ...(uses(situation, 13, 0.5) && { keepRuns: dice.integer(0, 3) }),
  });
}

function someOverlap({ dice }: Situation): OverlapPolicy {
  return dice.pick(['skip', 'bufferOne', 'bufferAll', 'cancelOther', 'terminateOther', 'allowAll']);
}

/** Picks a schedule, if possible one that exists and `suits`. */
function someSchedule(situation: Situation, suits: (schedule: ScheduleRecord) => boolean = () => true) {
  const { dice, view } = situation;
  const suitable = dice.chance(0.9) ? dice.pick(view.listSchedules('', 10).filter(suits)) : undefined;
  const scheduleId = suitable?.scheduleId ?? dice.pick(SCHEDULES);
  const known = view.schedule(scheduleId);
  return { scheduleId, revision: seenRevision(situation, known?.revision), known };
}

function someDue(situation: Situation): DueSchedule {
  const { dice } = situation;
  const { scheduleId, revision, known } = someSchedule(situation, ({ paused }) => !paused);
  const afterMs = seenRevision(situation, known?.decidedThroughMs);
  const nominalMs = dice.list(1, 3, (index) => afterMs + 10 * (index + 1));
  return { scheduleId, revision, afterMs, nominalMs, more: dice.chance(0.3), ...datesOf(situation, nominalMs) };
}

/** Returns the dates that the leader adds to scheduled times. */
function datesOf({ view }: Situation, nominalMs: readonly number[]) {
  return view.featureLevel >= 10 ? { dates: nominalMs.map(() => TODAY) } : {};
}
