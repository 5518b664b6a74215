import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { schedulerWorld } from '../world.js';

const NAME = 'signals';

const MUST_REACH = {
  waitApproved: 'a step that was waiting was approved',
  waitRejected: 'a step that was waiting was rejected',
  waitTimedOut: 'a step got no signal in time',
  waitOutlivedLeader: 'the leader changed while a step was waiting',
  earlySignalUsed: 'a step ended by a signal that had been kept',
  signalRepeated: 'a signal was recognized as a repetition',
  signalRefused: 'a late or contradicting signal was refused',
  parentRanAgain: 'a workflow was retried',
};

/**
 * The scheduler simulation with its usual faults, but most jobs are replaced by workflows that wait for a signal. There
 * are no operators, because the checker counts a workflow's runs by the retries that name it.
 */
export function signalsWorld(): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => ({ ...scheduler.plan(seed), world: NAME, jobs: 10, operations: [], approvals: 40 }),
  };
}
