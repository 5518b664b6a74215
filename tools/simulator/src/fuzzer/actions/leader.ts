import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Situation } from '../drawing/situation.js';
import { COORDINATORS } from '../world.js';
import { commandAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';

const NODES = ['n1', 'n1/2', 'n2', 'n3'] as const;
const COMPONENTS = ['c1/history', 'c1/events'] as const;

/** The commands of the leader's own loops. */
export const LEADER_ACTIONS: ActionTypes = {
  advanceTime: commandAction(
    ({ view, nowMs }) => ((view.nextDueMs ?? Infinity) <= nowMs ? 15 : 1),
    () => ({ type: 'advanceTime' }),
  ),

  // A delayed command may name a level that the cluster has passed.
  setFeatureLevel: commandAction(
    ({ view, maxFeatureLevel }) => 0.05 + 0.6 * Math.sqrt(maxFeatureLevel - view.featureLevel),
    ({ dice, maxFeatureLevel }) => ({
      type: 'setFeatureLevel',
      level: dice.chance(0.2) ? MIN_SERVING_LEVEL : maxFeatureLevel,
    }),
  ),

  setMemoryLimits: commandAction(0.5, (situation) => {
    const limits = COORDINATORS.map((memberId) => ({
      memberId,
      totalBytes: someLimitBytes(situation),
      heapBytes: someLimitBytes(situation),
    }));
    return { type: 'setMemoryLimits', limits };
  }),

  confirmPurge: commandAction(0.4, (situation) => ({
    type: 'confirmPurge',
    memberId: situation.dice.pick(COORDINATORS),
    throughOrder: someDeletion(situation),
  })),

  forgetDeletions: commandAction(0.5, (situation) => ({
    type: 'forgetDeletions',
    throughOrder: someDeletion(situation),
  })),

  reviewIncidents: commandAction(0.7, ({ dice, view, nowMs }) => {
    const late = dice.subset(view.listSchedules('', 10));
    const degraded = dice.subset(COMPONENTS).map((id) => ({ id, reason: 'it threw' }));
    return {
      type: 'reviewIncidents',
      late: late.map(({ scheduleId, revision }) => ({ scheduleId, revision, nominalMs: nowMs - 100 })),
      membersAway: dice.subset(COORDINATORS),
      membersBack: dice.subset(COORDINATORS),
      membersRemoved: dice.chance(0.2) ? dice.subset(COORDINATORS) : [],
      ...(dice.chance(0.3) && { components: { degraded, recovered: dice.subset(COMPONENTS) } }),
      ...(dice.chance(0.3) && { clock: { warnings: dice.subset(['Cluster time is a year ahead.']) } }),
      ...(dice.chance(0.3) && { backlog: { warnings: dice.subset(['The backlog is nearly full.']) } }),
    };
  }),

  reportMessage: commandAction(
    ({ view }) => (view.notifications.outbox().length > 0 ? 2 : 0.05),
    ({ dice, view }) => {
      const error = dice.pick(['', 'connection refused']);
      return {
        type: 'reportMessage',
        order: dice.pickIfAny(view.notifications.outbox())?.order ?? 1,
        error,
        isRefused: error !== '' && dice.chance(0.3),
        ...(error !== '' && dice.chance(0.3) && { retryAfterMs: 1_000 }),
      };
    },
  ),

  registerNode: commandAction(0.3, ({ dice }) => ({
    type: 'registerNode',
    node: {
      nodeId: dice.pick(NODES),
      kind: dice.pick(['coordinator', 'registry', 'worker'] as const),
      address: 'host:7400',
      incarnation: dice.integer(0, 3),
      labels: { zone: dice.pick(['a', 'b']) },
      capacity: dice.integer(0, 2),
      version: '0.4.0',
      ttlMs: 10_000,
    },
  })),

  deregisterNode: commandAction(0.2, ({ dice }) => ({
    type: 'deregisterNode',
    nodeId: dice.pick(NODES),
    incarnation: dice.integer(0, 3),
    cause: dice.pick(['asked', 'expired'] as const),
  })),
};

/** Picks a limit for the backlog. If it often left no room, a log would have few jobs. */
export function someLimitBytes({ dice, view }: Situation): number {
  return view.backlog().usedBytes + (dice.chance(0.04) ? dice.pick([1, 20_000, 2 ** 20]) : 2 ** 32);
}

function someDeletion({ dice, view }: Situation): number {
  return dice.pickIfAny(view.deletions.after(0))?.order ?? 0;
}
