import { jobSpecToWire } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { drawMessage, editMessage } from '../drawing/draw-message.js';
import type { Message } from '../drawing/draw-message.js';
import { isFinished, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { KEYS } from '../world.js';
import { ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { hasUnfinishedHandlers, jobOrChild } from './jobs.js';

export const MESSAGE_ACTIONS: ActionTypes = {
  sendToJob: rpcAction('sendMessage', ifAnyJob(hasUnfinishedHandlers, 5), (situation) => ({
    jobId: jobOrChild(situation, hasUnfinishedHandlers),
  })),

  sendByKey: rpcAction('sendMessage', 3, (situation) => {
    const job = someJob(situation, isConsumer);
    const isRepeated = job !== undefined && isConsumer(job) && situation.dice.chance(0.7);
    return { spec: isRepeated ? editMessage(situation, 'JobSpec', jobSpecToWire(job.spec)) : newConsumer(situation) };
  }),
};

function isConsumer(job: JobRecord): boolean {
  return !isFinished(job) && job.spec.task.kind === 'handler' && job.spec.uniqueKey !== undefined;
}

function newConsumer(situation: Situation): Message {
  const spec = editMessage(situation, 'JobSpec', { handler: drawMessage(situation, 'HandlerTask') });
  return { ...spec, uniqueKey: situation.dice.pick(KEYS) };
}
