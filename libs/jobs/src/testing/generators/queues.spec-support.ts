import type { QueueSettings, RateLimit } from '../../model/records/queues/queue.js';
import { QUEUES, seenRevision, uses } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

export const QUEUE_GENERATORS: Generators<'setQueue' | 'pauseQueue' | 'resetQueue' | 'redriveQueue'> = {
  setQueue: (situation) => ({
    type: 'setQueue',
    ...someQueue(situation),
    settings: someSettings(situation),
  }),

  pauseQueue: ({ dice }) => ({
    type: 'pauseQueue',
    queue: dice.pick(QUEUES),
    paused: dice.chance(0.3),
    reason: 'nöt now',
  }),

  resetQueue: (situation) => ({ type: 'resetQueue', ...someQueue(situation) }),

  redriveQueue: ({ dice }) => ({ type: 'redriveQueue', queue: dice.pick(QUEUES), limit: dice.integer(1, 3) }),
};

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
