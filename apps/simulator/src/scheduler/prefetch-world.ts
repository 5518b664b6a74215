import type { World } from '../common/world.js';
import type { SchedulerPlan } from './plan.js';
import { schedulerWorld } from './world.js';

const NAME = 'prefetch';

const MUST_REACH = {
  prefetchProposed: 'the leader proposed to assign a job to a full worker',
  prefetchedAttemptGivenBack: 'an agent gave back a prefetched attempt that had waited too long',
};

/** The scheduler simulation with its usual faults, on small workers that also run bursts of short commands. */
export function prefetchWorld(): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      const workers = plan.workers.map((worker, index) => ({ ...worker, capacity: 1 + (index % 3) }));
      return { ...plan, world: NAME, workers, jobs: 30, shortTasks: 200 };
    },
  };
}
