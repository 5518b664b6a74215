import type { DefinitionKind } from '@synod/jobs';
import type { Message } from '../drawing/draw-message.js';
import { LIMITS, NOTIFICATIONS, QUEUES, SCHEDULES, WORKDAY_SETS } from '../world.js';
import { rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';

const NAMES: Readonly<Record<DefinitionKind, readonly string[]>> = {
  schedule: SCHEDULES,
  queue: QUEUES,
  limit: LIMITS,
  workdays: WORKDAY_SETS,
  notification: NOTIFICATIONS,
};

export const DEFINITION_ACTIONS: ActionTypes = {
  setQueue: rpcAction('setQueue', 1.5),
  pauseQueue: rpcAction('pauseQueue', 0.3),
  resumeQueue: rpcAction('resumeQueue', ({ view }) => (view.queues().some(({ paused }) => paused) ? 3 : 0.1)),
  resetQueue: rpcAction('resetQueue', 0.5),
  redriveQueue: rpcAction('redriveQueue', 1),
  setWorkdays: rpcAction('setWorkdays', 0.5),
  deleteWorkdays: rpcAction('deleteWorkdays', 0.1),
  setNotification: rpcAction('setNotification', 0.5),
  deleteNotification: rpcAction('deleteNotification', 0.2),
  redriveNotification: rpcAction('redriveNotification', 0.2),

  applyDefinition: rpcAction('applyDefinition', 1.5, ({ dice }, drawn) => {
    const definition = drawn['definition'] as Message;
    const [, names] = Object.entries(NAMES).find(([kind]) => kind in definition) ?? [];
    return { definition: { ...definition, name: dice.pick(names ?? SCHEDULES) } };
  }),

  pruneDefinition: rpcAction('pruneDefinition', 0.4, ({ dice }, { kind }) => ({
    name: dice.pick(NAMES[kind as DefinitionKind]),
  })),
};
