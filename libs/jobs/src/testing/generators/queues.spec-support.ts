import type { QueueKeyCommand } from '../../model/commands/queue-key-commands.js';
import type { QueueSettings, RateLimit } from '../../model/records/queues/queue.js';
import { QUEUES, seenRevision, someApplyTerms, uses } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

const LIMIT = 'customer';

export const QUEUE_GENERATORS: Generators<
  | 'setQueue'
  | 'pauseQueue'
  | 'resetQueue'
  | 'redriveQueue'
  | QueueKeyCommand['type']
  | 'setLimit'
  | 'pauseLimitKey'
  | 'deleteLimit'
> = {
  setQueue: (situation) => ({
    type: 'setQueue',
    ...someQueue(situation),
    settings: someSettings(situation),
    ...someApplyTerms(situation),
  }),

  pauseQueue: ({ dice }) => ({
    type: 'pauseQueue',
    queue: dice.pick(QUEUES),
    paused: dice.chance(0.3),
    reason: 'nöt now',
  }),

  resetQueue: (situation) => ({ type: 'resetQueue', ...someQueue(situation), ...someApplyTerms(situation) }),

  redriveQueue: ({ dice }) => ({ type: 'redriveQueue', queue: dice.pick(QUEUES), limit: dice.integer(1, 3) }),

  setQueueKey: (situation) => ({
    type: 'setQueueKey',
    ...someKey(situation),
    limits: {
      ...(situation.dice.chance(0.6) && { maxRunning: situation.dice.integer(1, 3) }),
      ...(situation.dice.chance(0.5) && { rate: someRate(situation) }),
    },
    ...(situation.dice.chance(0.1) && { ifRevision: 0 }),
  }),

  pauseQueueKey: (situation) => ({
    type: 'pauseQueueKey',
    ...someKey(situation),
    paused: situation.dice.chance(0.6),
    reason: 'nöt now',
    ...(situation.dice.chance(0.6) && { forMs: situation.dice.pick([0, 10, 200]) }),
  }),

  resetQueueKey: (situation) => ({ type: 'resetQueueKey', ...someKey(situation) }),

  setLimit: (situation) => ({
    type: 'setLimit',
    name: LIMIT,
    settings: {
      queues: situation.dice.chance(0.6) ? QUEUES.toSorted() : [situation.dice.pick(QUEUES)],
      maxRunning: situation.dice.pick([0, 3]),
      maxRunningPerKey: situation.dice.integer(0, 2),
      ...(situation.dice.chance(0.3) && { rate: someRate(situation) }),
      ...(situation.dice.chance(0.3) && { ratePerKey: someRate(situation) }),
    },
  }),

  pauseLimitKey: (situation) => ({
    type: 'pauseLimitKey',
    name: LIMIT,
    limitKey: someKey(situation).limitKey,
    paused: situation.dice.chance(0.6),
    reason: 'nöt now',
    ...(situation.dice.chance(0.6) && { forMs: 200 }),
  }),

  deleteLimit: ({ dice }) => ({ type: 'deleteLimit', name: LIMIT, force: dice.chance(0.5) }),
};

function someKey({ dice }: Situation): { readonly queue: string; readonly limitKey: string } {
  return { queue: dice.pick(QUEUES), limitKey: dice.pick(['k', 'l']) };
}

function someQueue(situation: Situation): { readonly queue: string; readonly ifRevision: number | undefined } {
  const { dice, view } = situation;
  const queue = dice.pick(QUEUES);
  return { queue, ifRevision: dice.chance(0.2) ? seenRevision(situation, view.queue(queue)?.revision) : undefined };
}

function someSettings(situation: Situation): QueueSettings {
  const { dice } = situation;
  return {
    maxRunning: dice.integer(0, 3),
    maxRunningPerKey: dice.integer(0, 2),
    rate: dice.chance(0.3) ? someRate(situation) : undefined,
    placement: dice.chance(0.2) ? { policy: 'roundRobin' } : undefined,
    lostAfterMs: dice.pick([0, 5_000]),
    ...(uses(situation, 11, 0.2) && { weight: dice.integer(1, 3) }),
    ...(uses(situation, 11, 0.4) && { fair: true }),
    ...(uses(situation, 11, 0.3) && { ratePerKey: someRate(situation) }),
    ...(uses(situation, 11, 0.2) && { maxUnfinished: dice.integer(2, 20) }),
    ...(uses(situation, 11, 0.3) && { maxPriority: dice.integer(-1, 1) }),
    ...(uses(situation, 13, 0.3) && { keepSucceededMs: dice.pick([0, 40_000]) }),
    ...(uses(situation, 13, 0.3) && { keepFailedMs: dice.pick([0, 40_000]) }),
  };
}

function someRate({ dice }: Situation): RateLimit {
  return { tokens: 1, perMs: dice.pick([10, 200]), burst: dice.integer(1, 4) };
}
