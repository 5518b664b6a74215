import { jobSpecToWire } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { callRpc } from '../cluster/rpcs.js';
import { editMessage } from '../drawing/draw-message.js';
import type { Message } from '../drawing/draw-message.js';
import { idOf, isFinished, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { action, ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { ALIASES, HANDLERS, KEYS } from '../world.js';

/** Requests about a job with `uniqueForMs` that has ended. Other actions seldom meet its key while that is reserved. */
export const ORDER_ACTIONS: ActionTypes = {
  /** Occurs only in logs about unique keys. */
  submitOrder: action({
    weight: 0,
    draw: ({ dice }) => ({
      request: {
        spec: {
          uniqueKey: dice.pick(KEYS),
          uniqueForMs: dice.pick([0, 1_000]),
          handler: { handler: dice.pick(HANDLERS) },
        },
      },
    }),
    run: ({ rpcs }, { request }) => callRpc(rpcs, 'submitJob', request),
  }),

  submitOrderAgain: rpcAction('submitJob', ifAnyJob(isEndedOrder, 2), likeEndedOrder),

  submitOrderThatFreesKey: rpcAction('submitJob', ifAnyJob(isEndedOrder, 1), (situation) => {
    const job = someJob(situation, isEndedOrder);
    const rule = situation.dice.pick([{ forMs: 0 }, { forMs: 1_000 }, { maxJobs: 1 }]);
    const keep = { succeeded: rule, failed: rule, freesKey: true };
    return job === undefined ? {} : { spec: { ...jobSpecToWire(job.spec), keep } };
  }),

  submitWorkflowWhoseStepFreesKey: rpcAction('submitJob', ifAnyJob(isEndedOrder, 1), (situation) => {
    const job = someJob(situation, isEndedOrder);
    if (job === undefined) return {};
    const { queue, uniqueKey, uniqueForMs } = jobSpecToWire(job.spec);
    const rule = situation.dice.pick([{ forMs: 0 }, { forMs: 1_000 }, { maxJobs: 1 }]);
    const exec = { command: 'true' };
    const steps = [
      { name: 'first', job: { exec } },
      {
        name: 'keyed',
        needs: situation.dice.pick([{}, { first: 'succeeded' }]),
        job: { exec, keep: { succeeded: rule, failed: rule, freesKey: true } },
      },
    ];
    return { spec: { queue, uniqueKey, uniqueForMs, workflow: { steps } } };
  }),

  submitWithAliases: rpcAction('submitJob', ifAnyJob(isFinished, 1), ({ dice }) => {
    const job = () => {
      const rule = dice.pick([{ forMs: 0 }, { forMs: 1_000 }, { maxJobs: 1 }]);
      return { exec: { command: 'true' }, alias: dice.pick(ALIASES), keep: { succeeded: rule, failed: rule } };
    };
    const steps = [
      { name: 'first', job: job() },
      { name: 'second', needs: { first: 'succeeded' }, job: job() },
    ];
    return { spec: dice.pick([job(), { workflow: { steps } }]) };
  }),

  submitKeyWithAnyHandler: rpcAction('submitJob', ifAnyJob(hasKey, 2), (situation) => {
    const { dice } = situation;
    const { queue, uniqueKey } = someJob(situation, hasKey)?.spec ?? {};
    const onDuplicate = dice.pick(['DUPLICATE_POLICY_KEEP', 'DUPLICATE_POLICY_DROP', 'DUPLICATE_POLICY_REPLACE']);
    return { spec: { queue, uniqueKey, onDuplicate, handler: { handler: dice.pick(HANDLERS) } } };
  }),

  sendToEndedOrder: rpcAction('sendMessage', ifAnyJob(isEndedOrder, 2), likeEndedOrder),

  deleteOrder: rpcAction('deleteJob', ifAnyJob(isEndedOrder, 1), (situation) => ({
    jobId: idOf(someJob(situation, isEndedOrder)),
  })),
};

function hasKey(job: JobRecord): boolean {
  return job.spec.uniqueKey !== undefined;
}

function isEndedOrder(job: JobRecord): boolean {
  return isFinished(job) && job.spec.uniqueForMs !== undefined;
}

function likeEndedOrder(situation: Situation): Message {
  const job = someJob(situation, isEndedOrder);
  return job === undefined ? {} : { spec: editMessage(situation, 'JobSpec', jobSpecToWire(job.spec)) };
}
