import type { World } from '../../../common/world.js';
import type { SchedulerPlan } from '../../plan.js';
import { SchedulerRun } from '../../run.js';
import type { SchedulerModules } from '../../run.js';
import type { CountEvent } from '../../workload.js';
import { durableStepsWorld } from '../durable-steps-world.js';
import { Consumers, selectOne } from '../messages/consumers.js';
import { programsWorkload } from '../programs-workload.js';
import { Races } from './races.js';

const NAME = 'races';
const SALT = 0x7ace5;

const MUST_REACH = {
  'won by signal': 'a signal won a select',
  'won by call': 'a call won a select',
  'won by message': 'a message won a select',
  'won by timeout': 'a select timed out',
  severalSourcesWereThere: 'a select began when sources of several kinds were there',
  selectReplayed: 'a later attempt got the winner of a select again',
  raceLostItsWorker: 'an attempt was lost after a select',
  raceFailedAfterPublishing: 'an attempt failed after it had published values behind its last entry',
  losingMessageStayed: 'a race ended with a message that had lost',
  cancelledCallStopped: 'cancelCall ended a call without a result',
  cancelledCallSucceeded: 'cancelCall gave the result of a job that had succeeded',
  'retryForgot signal': 'a retry removed a select that a signal had won',
  'retryForgot call': 'a retry removed a select that a call had won',
  'retryForgot message': 'a retry removed a select that a message had won',
  retryResumedCall: 'a retry resumed the job of a started call',
  'suspended select': 'a consumer was suspended in a select',
  restartedWithNewPayload: 'a consumer that selects has restarted',
  resumedForLateMessage: 'a consumer went on at a select that had timed out, because a message had come',
};

/** Handlers that race, and consumers that select their messages, under the faults of the world `durable-steps`. */
export function racesWorld(modules: SchedulerModules = {}): World<SchedulerPlan> {
  const durable = durableStepsWorld();
  const workload = ({ seed }: SchedulerPlan, event: CountEvent) =>
    programsWorkload(seed ^ SALT, [new Races(event), new Consumers(event, selectOne)], event);
  return {
    ...durable,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => ({ ...durable.plan(seed), world: NAME, handlerWorkers: ['h1', 'h2'] }),
    simulate: (plan) => new SchedulerRun(plan, modules, (event) => workload(plan, event)).execute(),
  };
}
