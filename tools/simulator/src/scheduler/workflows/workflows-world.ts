import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { schedulerWorld } from '../world.js';

const NAME = 'workflows';

const MUST_REACH = {
  stepSkipped: 'a workflow ended in which a step was skipped',
  stepCancelledByFailure: 'a workflow ended in which a step was cancelled because one that it needs had failed',
  stepLooped: 'a step ran for each item of a result',
  restOfPartsCancelled: 'a cancellation or maxFailed ended what was left',
  parentRanAgain: 'a workflow or an array was retried',
  succeededItemsKept: 'a retried step left out the items that had succeeded',
  cleanedUpAfterCancellation: 'a step with always began after its workflow was cancelled',
  innerStepCleanedUp: 'a step with always began after its nested workflow was stopped',
  succeededInnerStepsKept: 'a retried nested workflow left out the steps that had succeeded',
  workflowTimedOut: 'a workflow with nested loops was stopped by its timeout',
  resourceWasFull: 'all of a resource of a worker was held',
};

/**
 * The scheduler simulation with its usual faults, but most jobs are replaced by a workflow of 1,000 steps, small
 * and nested workflows, arrays and broadcasts.
 */
export function workflowsWorld(): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => ({ ...scheduler.plan(seed), world: NAME, jobs: 30, workflowSteps: 1_000 }),
    simpler: (plan) => {
      const { workflowSteps = 0 } = plan;
      return [
        ...(workflowSteps > 10 ? [{ ...plan, workflowSteps: Math.floor(workflowSteps / 2) }] : []),
        ...scheduler.simpler(plan),
      ];
    },
  };
}
