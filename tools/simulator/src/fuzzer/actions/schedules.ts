import { datesOf, dayTimesField, ScheduleTimes } from '@synod/coordinator';
import { ON_REQUEST_TIMING } from '@synod/jobs';
import type { DueSchedule, JobsView, ScheduleRecord } from '@synod/jobs';
import { DueSchedules } from '@synod/scheduling';
import type { Situation } from '../drawing/situation.js';
import { KEYS, PIPELINES, SCHEDULES } from '../world.js';
import { action, commandAction, rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { whileThereIsRoom } from './jobs.js';

/** A backfill reaches back over at most this many runs, so that the world stays small. */
const MAX_BACKFILL_RUNS = 6;

export const SCHEDULE_ACTIONS: ActionTypes = {
  setSchedule: rpcAction('setSchedule', ({ view }) => [20, 4][view.listSchedules('', 2).length] ?? 1),
  deleteSchedule: rpcAction('deleteSchedule', 0.2),
  pauseSchedule: rpcAction('pauseSchedule', 0.3),
  resumeSchedule: rpcAction('resumeSchedule', 0.8),
  triggerSchedule: rpcAction('triggerSchedule', whileThereIsRoom(5)),

  backfillSchedule: rpcAction('backfillSchedule', whileThereIsRoom(1), ({ dice, view, nowMs }, drawn) => {
    const schedule = view.schedule(drawn['scheduleId'] as string);
    const periodMs = schedule === undefined ? 1_000 : periodOf(view, schedule, nowMs);
    // A drawn `fromMs` is in 1970, and would apply if the request is sent again without its `from`.
    if (periodMs >= 86_400_000 && 'from' in drawn) return 'fromMs' in drawn ? { fromMs: nowMs - periodMs } : {};
    return { from: '', through: '', fromMs: nowMs - periodMs * dice.integer(1, MAX_BACKFILL_RUNS), toMs: nowMs };
  }),

  fireSchedules: action({
    weight: whileThereIsRoom(4),
    draw: ({ dice }) => ({ limit: dice.pick([1, 2, 6]) }),
    async run(cluster, { limit }) {
      const { machine, step } = cluster;
      const due = dueSchedules(machine, Math.max(step.atMs, machine.timeMs), limit);
      if (due.length > 0) await cluster.propose({ type: 'fireSchedules', due });
    },
  }),

  deliverWebhook: action({
    weight: (situation) => (withWebhooks(situation).length > 0 ? 3 : 0),
    draw: (situation) => ({
      scheduleId: situation.dice.pick(withWebhooks(situation)),
      deliveryId: situation.dice.pick(['', ...KEYS]),
    }),
    async run(cluster, { scheduleId, deliveryId }) {
      const schedule = cluster.machine.schedule(scheduleId);
      if (schedule?.spec.webhook === undefined) return;
      const date = datesOf(schedule, [cluster.step.atMs])[0] ?? '';
      await cluster.propose({
        type: 'deliverWebhook',
        scheduleId,
        revision: schedule.revision,
        fingerprints: deliveryId === '' ? [] : [deliveryId],
        delivery: { body: 'e30=', deliveryId, event: 'push', contentType: 'application/json' },
        date,
        ...dayTimesField(cluster.machine, timesOf(cluster.machine), schedule, [date]),
      });
    },
  }),

  recordRefusedDeliveries: commandAction(0.2, ({ dice, nowMs }) => {
    const deliveries = dice.list(1, 30, () => ({
      refusalId: `c1.1.${dice.integer(0, 10_000)}`,
      atMs: nowMs,
      code: dice.pick(['REQUEST_TOO_LARGE', 'SCHEDULE_PAUSED']),
      status: 409,
      deliveryId: dice.pick(KEYS),
      event: 'push',
      sizeBytes: 2,
    }));
    const batch = { deliveries, dropped: dice.integer(0, 2) };
    return { type: 'recordRefusedDeliveries', scheduleId: dice.pick(SCHEDULES), batch };
  }),
};

function withWebhooks({ view }: Situation): readonly string[] {
  return SCHEDULES.filter((scheduleId) => view.schedule(scheduleId)?.spec.webhook !== undefined);
}

const scheduleTimes = new WeakMap<JobsView, ScheduleTimes>();

function timesOf(view: JobsView): ScheduleTimes {
  const times = scheduleTimes.get(view) ?? new ScheduleTimes(view);
  scheduleTimes.set(view, times);
  return times;
}

/** Returns the time between the schedule's next two runs. */
function periodOf(view: JobsView, schedule: ScheduleRecord, nowMs: number): number {
  const times = timesOf(view).withDaysOff(schedule);
  const firstMs = times.next(nowMs) ?? nowMs;
  return (times.next(firstMs) ?? firstMs + 1_000) - firstMs;
}

/** Computes the runs that are due, as a new leader would. */
function dueSchedules(view: JobsView, nowMs: number, limit: number): DueSchedule[] {
  const times = timesOf(view);
  const due = new DueSchedules((record) =>
    record.spec.timing === ON_REQUEST_TIMING ? undefined : times.forTimer(record),
  );
  const scheduleIds = [...SCHEDULES, ...PIPELINES];
  for (const scheduleId of scheduleIds) due.changed(scheduleId);
  due.settle(view, scheduleIds.length);
  return due.take(view, nowMs, limit).map((runs) => {
    const record = view.schedule(runs.scheduleId) as ScheduleRecord;
    const dates = datesOf(record, runs.nominalMs);
    return { ...times.markDaysOff(record, runs, nowMs), dates, ...dayTimesField(view, times, record, dates) };
  });
}
