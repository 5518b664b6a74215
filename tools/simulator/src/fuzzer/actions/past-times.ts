import { datesOf, dayTimesField, ScheduleTimes } from '@synod/coordinator';
import { WHOLE_BACKFILLS_LEVEL } from '@synod/jobs';
import type { BackfillSchedule } from '@synod/jobs';
import type { Cluster } from '../cluster/cluster.js';
import { callRpc } from '../cluster/rpcs.js';
import { QUEUES, SCHEDULES } from '../world.js';
import { action } from './action-type.js';
import type { ActionTypes } from './action-type.js';

const [SCHEDULE] = SCHEDULES;
const [QUEUE] = QUEUES;
const PERIOD_MS = 1_000;
const JOB = { queue: QUEUE, exec: { command: 'true' } };

/**
 * Random schedules seldom miss several times, and random backfills are too short to take several commands. These actions
 * occur only in logs about past times.
 */
export const PAST_TIME_ACTIONS: ActionTypes = {
  /** Sets a schedule that is due so often that the timer falls behind. */
  setFrequentSchedule: action({
    weight: 0,
    draw: ({ dice }) => ({
      overlap: `OVERLAP_POLICY_${dice.pick(['SKIP', 'SKIP', 'BUFFER_ONE', 'SKIP_IF_PENDING', 'BUFFER_ALL'])}`,
      ...dice.pick([
        { catchUp: 'CATCH_UP_POLICY_ALL' },
        { catchUp: 'CATCH_UP_POLICY_WINDOW', catchUpWindowMs: 20_000 },
      ]),
    }),
    run: ({ rpcs }, rules) =>
      callRpc(rpcs, 'setSchedule', { scheduleId: SCHEDULE, spec: { ...rules, everyMs: PERIOD_MS, job: JOB } }),
  }),

  backfillFrequentSchedule: action({
    weight: 0,
    draw: ({ dice, nowMs }) => ({
      request: {
        scheduleId: SCHEDULE,
        fromMs: nowMs - dice.integer(1, 4) * PERIOD_MS,
        toMs: nowMs,
        overlap: `OVERLAP_POLICY_${dice.pick(['UNSPECIFIED', 'ALLOW_ALL', 'SKIP', 'BUFFER_ONE', 'CANCEL_OTHER'])}`,
        missing: dice.chance(0.3),
      },
    }),
    run: ({ rpcs }, { request }) => callRpc(rpcs, 'backfillSchedule', request),
  }),

  /** Sends a backfill in two commands, like a long one. Between them, the cap of the queue changes. */
  backfillInTwoCommands: action({
    weight: 0,
    draw: ({ dice }) => ({ runs: dice.integer(2, 4), maxUnfinished: dice.pick([0, 1, 8]) }),
    async run(cluster, { runs, maxUnfinished }) {
      const lastMs = cluster.step.atMs - (cluster.step.atMs % PERIOD_MS);
      const times = Array.from({ length: runs }, (_, index) => lastMs - (runs - index) * PERIOD_MS);
      const isAccepted = await backfill(cluster, times.slice(0, 1), { admits: [{ scheduleId: SCHEDULE, runs }] });
      await callRpc(cluster.rpcs, 'setQueue', { queue: QUEUE, settings: { maxUnfinished } });
      if (isAccepted) await backfill(cluster, times.slice(1), { isAdmitted: true });
    },
  }),
};

/** Proposes one command of a backfill of the frequent schedule. Returns whether it has fired. */
async function backfill(
  cluster: Cluster,
  nominalMs: readonly number[],
  admission: Pick<BackfillSchedule, 'admits' | 'isAdmitted'>,
): Promise<boolean> {
  const { machine } = cluster;
  const schedule = machine.schedule(SCHEDULE);
  if (schedule === undefined || machine.featureLevel < WHOLE_BACKFILLS_LEVEL) return false;
  const dates = datesOf(schedule, nominalMs);
  const reply = await cluster.propose({
    type: 'backfillSchedule',
    scheduleId: SCHEDULE,
    revision: schedule.revision,
    overlap: 'bufferAll',
    nominalMs,
    dates,
    ...dayTimesField(machine, new ScheduleTimes(machine), schedule, dates),
    ...admission,
  });
  return reply.type === 'scheduleBackfilled';
}
