import type { Situation } from '../drawing/situation.js';
import { hasRoom, isPrefetched } from '../drawing/situation.js';
import { KEYS, QUEUES, SHORT_QUEUE } from '../world.js';
import { ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes, Weight } from './action-type.js';

function ifAnyLimit(weight: number): Weight {
  return ({ view }) => (view.limits.isInUse() ? weight : 0.05);
}

function weightOfResuming({ view }: Situation): number {
  return view.limits.all().some(({ paused }) => paused) ? 3 : 0.1;
}

function someKey({ dice }: Situation) {
  return { limitKey: dice.pick(KEYS) };
}

function someKeyedJobs({ dice }: Situation) {
  const someJob = () => ({ exec: { command: 'true' }, queue: dice.pick(QUEUES), limitKey: dice.pick(KEYS) });
  return { specs: dice.list(1, 2, someJob) };
}

function weightOfKeyedJobs(situation: Situation): number {
  return hasRoom(situation) && situation.view.limits.isInUse() ? 3 : 0;
}

/** The requests for named limits, for their single limit keys, and for jobs that they affect. */
export const LIMIT_ACTIONS: ActionTypes = {
  setLimit: rpcAction('setLimit', ({ dice }) => dice.habit('named limits', [0.02, 1, 2])),
  pauseLimit: rpcAction('pauseLimit', ifAnyLimit(0.4)),
  resumeLimit: rpcAction('resumeLimit', weightOfResuming),
  resetLimit: rpcAction('resetLimit', ifAnyLimit(0.5)),
  deleteLimit: rpcAction('deleteLimit', ifAnyLimit(0.6)),
  setLimitKey: rpcAction('setLimitKey', ifAnyLimit(2), someKey),
  pauseLimitKey: rpcAction('pauseLimitKey', ifAnyLimit(1.5), someKey),
  resumeLimitKey: rpcAction('resumeLimitKey', ifAnyLimit(1), someKey),
  resetLimitKey: rpcAction('resetLimitKey', ifAnyLimit(1), someKey),
  submitKeyedJobs: rpcAction('submitJobs', weightOfKeyedJobs, someKeyedJobs),

  // A limit without numbers leaves prefetching on, until one of its keys is paused or limited.
  setLimitWithoutNumbers: rpcAction('setLimit', ifAnyJob(isPrefetched, 2), () => ({
    settings: { queues: [SHORT_QUEUE] },
  })),
};
