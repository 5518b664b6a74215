import { ON_REQUEST_TIMING } from '../../model/records/schedules/schedule.js';
import type { OverlapPolicy, ScheduleRecord, ScheduleSpec } from '../../model/records/schedules/schedule.js';
import type { DueSchedule } from '../../model/commands/commands.js';
import { aScheduleSpec, aSpec } from '../machine.spec-support.js';
import { PARAMETERS, someSpec } from './job-specs.spec-support.js';
import { SCHEDULES, seenRevision, someApplyTerms, someSource, uses, WORKDAY_SETS } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';
import type { JobSpec } from '../../model/records/jobs/job.js';

const TODAY = '2023-11-14';

export const SCHEDULE_GENERATORS: Generators<
  | 'setSchedule'
  | 'deleteSchedule'
  | 'pauseSchedule'
  | 'triggerSchedule'
  | 'backfillSchedule'
  | 'fireSchedules'
  | 'deliverWebhook'
  | 'recordRefusedDeliveries'
  | 'setWorkdays'
  | 'deleteWorkdays'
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
      ...someSource(situation),
      ...someApplyTerms(situation),
      ...(view.featureLevel >= 13 && known?.paused === true && { judged: { upstreams: [], isUnfit: true } }),
    };
  },

  deleteSchedule: (situation) => ({
    type: 'deleteSchedule',
    scheduleId: situation.dice.pick(SCHEDULES),
    ...someApplyTerms(situation),
  }),

  pauseSchedule: ({ dice }) => ({
    type: 'pauseSchedule',
    scheduleId: dice.pick(SCHEDULES),
    paused: dice.chance(0.3),
    reason: 'nöt now',
  }),

  triggerSchedule: (situation) => {
    const { dice } = situation;
    const { scheduleId, revision, known } = someSchedule(situation);
    return {
      type: 'triggerSchedule',
      scheduleId,
      ...(dice.chance(0.5) && { overlap: someOverlap(situation) }),
      ...(uses(situation, 10, 0.3) && { idempotencyKey: dice.pick(['first', 'second']) }),
      ...(uses(situation, 10, 0.8) && { revision, today: TODAY, ...someParams(situation, known) }),
      ...(uses(situation, 10, 0.2) && { date: '2023-01-31' }),
    };
  },

  backfillSchedule: (situation) => {
    const { dice, nowMs } = situation;
    const { scheduleId, revision, known } = someSchedule(situation);
    const nominalMs = dice.list(1, 4, (index) => nowMs - 10_000 + 500 * index);
    return {
      type: 'backfillSchedule',
      scheduleId,
      revision,
      nominalMs,
      overlap: someOverlap(situation),
      ...daysOf(situation, known, nominalMs),
      ...someParams(situation, known),
      ...(uses(situation, 13, 0.4) && { overlap: 'bufferAll', maxRunning: dice.integer(2, 3) }),
    };
  },

  fireSchedules: (situation) => ({ type: 'fireSchedules', due: situation.dice.list(1, 2, () => someDue(situation)) }),

  deliverWebhook: (situation) => {
    const { dice } = situation;
    const { scheduleId, revision } = someSchedule(situation, ({ spec }) => spec.webhook !== undefined);
    const deliveryId = dice.pick(['', 'first', 'second', 'third']);
    return {
      type: 'deliverWebhook',
      scheduleId,
      revision,
      fingerprints: deliveryId === '' ? [] : [deliveryId],
      delivery: { body: 'e30=', deliveryId, event: 'push', contentType: 'application/json' },
      date: TODAY,
    };
  },

  recordRefusedDeliveries: (situation) => {
    const { dice, nowMs } = situation;
    const { scheduleId } = someSchedule(situation, ({ spec }) => spec.webhook !== undefined);
    const deliveries = dice.list(1, 30, () => ({
      refusalId: `c1.1.${dice.integer(0, 10_000)}`,
      atMs: nowMs,
      code: dice.pick(['REQUEST_TOO_LARGE', 'SCHEDULE_PAUSED']),
      status: 409,
      deliveryId: '',
      event: 'push',
      sizeBytes: 2,
    }));
    return { type: 'recordRefusedDeliveries', scheduleId, batch: { deliveries, dropped: dice.integer(0, 2) } };
  },

  setWorkdays: (situation) => {
    const { dice } = situation;
    const days = { weekdays: ['mon', ...dice.subset(['tue'])], except: dice.subset(['2023-12-25']), also: [] };
    return { type: 'setWorkdays', name: dice.pick(WORKDAY_SETS), days, ...someApplyTerms(situation) };
  },

  deleteWorkdays: (situation) => ({
    type: 'deleteWorkdays',
    name: situation.dice.pick(situation.view.workdaySets())?.name ?? WORKDAY_SETS[0],
    ...someApplyTerms(situation),
  }),
};

function someScheduleSpec(situation: Situation): ScheduleSpec {
  const { dice, view, nowMs } = situation;
  const catchUp = dice.pick(['none', 'latest', 'all', 'window']);
  const workdays = dice.pick(WORKDAY_SETS);
  return aScheduleSpec({
    timing: uses(situation, 10, 0.1) ? ON_REQUEST_TIMING : `every ${dice.integer(1, 2)}`,
    job: withRunWaits(situation, someSpec(situation)),
    overlap: someOverlap(situation),
    catchUp,
    catchUpWindowMs: catchUp === 'window' ? 20_000 : 0,
    jitterMs: dice.pick([0, 0, 10]),
    ...(dice.chance(0.2) && { startAtMs: nowMs }),
    ...(uses(situation, 8, 0.4) && { lateMs: 100 }),
    ...(uses(situation, 10, view.workdaySet(workdays) === undefined ? 0.05 : 0.5) && { workdays }),
    ...(uses(situation, 10, 0.3) && { params: PARAMETERS }),
    ...(uses(situation, 13, 0.5) && { keepRuns: dice.integer(0, 3) }),
    ...(view.featureLevel >= 19 && catchUp === 'all' && { description: '每晚汇总' }),
    ...(view.featureLevel >= 17 && catchUp === 'window' && { maxRuns: 3 }),
    ...(view.featureLevel >= 13 && catchUp === 'latest' && { onDayOff: 'next' }),
    ...(view.featureLevel >= 13 && catchUp === 'none' && { timeZone: 'Asia/Tokyo' }),
    ...(uses(situation, 10, 0.5) && { webhook: { verify: 'token', key: dice.pick(['old', 'new']), keyGraceMs: 500 } }),
    ...(view.featureLevel >= 13 &&
      catchUp === 'all' && { webhook: { verify: 'stripe', key: 'new', onSkip: 'refuse' } }),
  });
}

/** Sometimes makes a workflow's steps that need no other step wait for the run of a schedule. */
function withRunWaits(situation: Situation, spec: JobSpec): JobSpec {
  const { dice, view } = situation;
  if (spec.task.kind !== 'workflow' || !uses(situation, 13, 0.5)) return spec;
  const steps = spec.task.steps.map((step) => {
    if (Object.keys(step.needs).length > 0) return step;
    const schedule = dice.pick([...view.scheduleIds()].sort()) ?? SCHEDULES[0];
    const timeoutMs = dice.pick([0, 300]);
    const task = { kind: 'wait', prompt: '', timeoutMs, schedule, ...(dice.chance(0.5) && { daysBefore: 1 }) } as const;
    return { name: step.name, needs: step.needs, job: { ...aSpec(), task } };
  });
  return { ...spec, task: { kind: 'workflow', steps } };
}

function someOverlap({ dice, view }: Situation): OverlapPolicy {
  const newest = view.featureLevel >= 17 ? (['skipIfPending'] as const) : [];
  return dice.pick(['skip', 'bufferOne', 'bufferAll', 'cancelOther', 'terminateOther', 'allowAll', ...newest]);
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
  return { scheduleId, revision, afterMs, nominalMs, more: dice.chance(0.3), ...daysOf(situation, known, nominalMs) };
}

/** Returns what the leader adds to scheduled times: their dates, and which of them fall on days off. */
function daysOf(situation: Situation, schedule: ScheduleRecord | undefined, nominalMs: readonly number[]) {
  return {
    ...(schedule?.spec.workdays !== undefined && { dayOffMs: situation.dice.subset(nominalMs) }),
    ...(uses(situation, 10, 1) && { dates: nominalMs.map(() => TODAY) }),
    ...(schedule?.spec.onDayOff !== undefined && { originalDates: nominalMs.map(() => '2023-11-12') }),
  };
}

function someParams({ dice }: Situation, schedule: ScheduleRecord | undefined) {
  return schedule?.spec.params !== undefined && dice.chance(0.5) ? { params: { region: 'us' } } : {};
}
