import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { schedulerWorld } from '../world.js';

const NAME = 'parameters';

const MUST_REACH = {
  firedWithDefaults: 'a schedule with parameters fired by its timer',
  triggeredWithValues: 'a schedule with a timing was triggered with values',
  ranOnRequestWithValues: 'a schedule without a timing was triggered with values',
  dateGivenByHand: 'a trigger gave the date of its run',
  triggerOvertakenByEdit: 'a schedule was edited between the check of a trigger and its log entry',
  laterAttemptGotValues: 'a job with parameters ran a second time',
  stepSkipped: 'a workflow ended in which a step was skipped',
  stepLooped: 'a step ran for each item of a parameter',
};

/** The scheduler simulation with its usual faults, and with runs that have parameters and a date. */
export function parametersWorld(): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => ({ ...scheduler.plan(seed), world: NAME, jobs: 30, hasParameters: true }),
  };
}
