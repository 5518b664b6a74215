import { CLIENT_SESSION_WINDOW } from '@synod/jobs';
import type { AssignedJob, Omission } from '@synod/jobs';
import type { Situation } from '../drawing/situation.js';
import { COORDINATORS, SCHEDULES } from '../world.js';
import { action, commandAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';

/** How far the log of a new group starts above that of the old one. */
const SLOTS_BETWEEN_GROUPS = 10;
/** A release is refused for the longest `lostAfterMs`, which is a minute here. Most of that is over, so that logs go on. */
const RESTORED_AGO_MS = 59_900;

/** What happens to coordinators: restarts, repeated commands, new members, restores, recoveries and wrong clocks. */
export const REPLICA_ACTIONS: ActionTypes = {
  writeCheckpoint: action({ weight: 0.8, draw: () => ({}), run: ({ twin }) => twin.writeCheckpoint() }),

  restartTwin: action({ weight: 0.5, draw: () => ({}), run: (cluster) => cluster.restartTwin() }),

  resendCommand: action({
    weight: 2,
    draw: ({ dice }) => ({ age: dice.pick([0, 1, 2, 15]) }),
    run: (cluster, { age }) => cluster.resend(age),
  }),

  restartCoordinator: action({
    weight: 0.4,
    draw: ({ dice }) => ({ nodeId: dice.pick(COORDINATORS) }),
    run: ({ sessions }, { nodeId }) => sessions.restart(nodeId),
  }),

  loseCommands: action({
    weight: 0.4,
    draw: ({ dice }) => ({ nodeId: dice.pick(COORDINATORS), count: dice.pick([1, CLIENT_SESSION_WINDOW - 2]) }),
    run: ({ sessions }, { nodeId, count }) => sessions.skip(nodeId, count),
  }),

  // The state machine ignores a membership whose version is not the next one.
  changeMembers: action({
    weight: 0.2,
    draw: ({ dice, view }) => ({
      members: {
        version: (view.members?.version ?? 0) + dice.pick([0, 1, 1, 1]),
        members: COORDINATORS.map((nodeId) => ({ nodeId, address: nodeId, storageId: '', votes: dice.chance(0.8) })),
      },
    }),
    run: (cluster, { members }) => cluster.changeMembers(members),
  }),

  restoreBackup: action({
    weight: 0.04,
    draw: ({ dice }) => ({ isHeld: dice.chance(0.8) }),
    async run(cluster, { isHeld }) {
      await cluster.endGroup();
      const base = cluster.machine.appliedSlot + SLOTS_BETWEEN_GROUPS;
      cluster.beginNewGroup(base, isHeld ? cluster.step.atMs - RESTORED_AGO_MS : undefined);
    },
  }),

  recoverBeforeSlot: action({
    weight: 0.04,
    draw: someOmission,
    async run(cluster, omission) {
      await cluster.endGroup();
      const { appliedSlot } = cluster.machine;
      cluster.beginNewGroup(appliedSlot + SLOTS_BETWEEN_GROUPS, cluster.step.atMs - RESTORED_AGO_MS, {
        ...omission,
        beforeSlot: appliedSlot + 1,
      });
    },
  }),

  // The step's clock may be far behind the state machine's time: see `drawPauseMs`.
  resetTime: commandAction(
    ({ view, nowMs }) => (view.timeMs > nowMs + 1_000 ? 8 : 0.2),
    () => ({ type: 'resetTime' }),
  ),

  release: commandAction(
    ({ view }) => (view.hold === undefined ? 0.05 : 25),
    ({ nowMs }) => ({ type: 'release', decidedAtMs: nowMs }),
  ),
};

/** Describes entries that a recovery has left out. They may have assigned any job, child job or run of a schedule. */
function someOmission({ dice, jobs, nowMs }: Situation): Omit<Omission, 'beforeSlot'> {
  if (dice.chance(0.35)) return { lostAfterMs: undefined };
  const assigned = dice
    .subset(jobs)
    .map(({ jobId, parts }): AssignedJob =>
      parts === undefined ? { jobId } : { jobId, part: dice.integer(0, Math.max(0, parts.size - 1)) },
    );
  const runs = dice
    .subset(SCHEDULES)
    .map((scheduleId) => ({ scheduleId, nominalMs: Math.ceil(nowMs / 1_000) * 1_000 }));
  return { assigned: { jobs: assigned, runs }, lostAfterMs: dice.pick([0, 10_000]) };
}
