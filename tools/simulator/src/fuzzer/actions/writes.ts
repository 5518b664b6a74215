import { WRITE_KINDS } from '@synod/coordinator';
import type { Write } from '../cluster/cluster.js';
import { callRpc } from '../cluster/rpcs.js';
import type { RpcName } from '../cluster/rpcs.js';
import type { Situation } from '../drawing/situation.js';
import { action, weightOf } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { DEFINITION_ACTIONS } from './definitions.js';
import { JOB_ACTIONS } from './jobs.js';
import { LIMIT_ACTIONS } from './limits.js';
import { MESSAGE_ACTIONS } from './messages.js';
import { QUEUE_KEY_ACTIONS } from './queue-keys.js';
import { SCHEDULE_ACTIONS } from './schedules.js';

const WRITE_RPCS = ['submitJob', 'submitJobs', ...Object.keys(WRITE_KINDS)];
const REQUESTS = [JOB_ACTIONS, MESSAGE_ACTIONS, SCHEDULE_ACTIONS, DEFINITION_ACTIONS, QUEUE_KEY_ACTIONS, LIMIT_ACTIONS]
  .flatMap((actions) => Object.values(actions))
  .filter(({ rpc = '' }) => WRITE_RPCS.includes(rpc));

/** A caller that doesn't count its tries sends no number. */
const TRY_NUMBERS = [1, 1, 2, 2, 3, undefined];
/** How many slots old a new write's stamp is. A negative age is a stamp from the future. */
const STAMP_AGES = [0, 0, 0, 0, 0, 0, 3, 50, -1, -1_000];

/**
 * Requests with an identity, whose tries arrive in any order. A retry without an effect of its own makes its handler
 * propose `fenceWrite`.
 */
export const WRITE_ACTIONS: ActionTypes = {
  sendWrite: action({
    weight: 5,
    draw: someWrite,
    run(cluster, write) {
      cluster.writes.push({ ...write, principal: cluster.principal });
      return callRpc(cluster.writeRpcs, write.rpc, write.request, write.identity);
    },
  }),

  // An age of 0 stands for the latest write.
  repeatWrite: action({
    weight: 5,
    draw: ({ dice }) => ({ age: dice.pick([0, 0, 0, 1, 2, 10]), tryNumber: dice.pick(TRY_NUMBERS) }),
    async run({ writes, writeRpcs, principal }, { age, tryNumber }) {
      const write = writes.at(-1 - age);
      // Another caller's copy is another write, and the checks of messages need each message to have its own data.
      if (write === undefined || (write.rpc === 'sendMessage' && write.principal !== principal)) return;
      await callRpc(writeRpcs, write.rpc, write.request, { ...write.identity, tryNumber });
    },
  }),
};

function someWrite(situation: Situation): Write {
  const { dice, view } = situation;
  const actionType = dice.weighted(REQUESTS, (candidate) => weightOf(candidate, situation));
  const { request } = actionType.draw(situation) as Pick<Write, 'request'>;
  const identity = {
    id: `write-of-slot-${view.appliedSlot}-${dice.nextUint32()}`,
    stamp: Math.max(1, view.appliedSlot - dice.pick(STAMP_AGES)),
    tryNumber: dice.pick(TRY_NUMBERS),
  };
  return { rpc: actionType.rpc as RpcName, request, identity };
}
