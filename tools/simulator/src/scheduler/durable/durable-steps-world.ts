import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import type { SchedulerModules } from '../run.js';
import { schedulerWorld } from '../world.js';
import { durableWorkload } from './durable-workload.js';
import { HANDLER_FAULTS, withHandlerWorkers } from './handler-faults.js';
import { DURABLE_MUST_REACH } from './must-reach.js';

const NAME = 'durable-steps';

/** The durable jobs of the world `all-features` by themselves, which is several times faster to simulate. */
export function durableStepsWorld(modules: SchedulerModules = {}): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    faultKinds: [...scheduler.faultKinds, ...Object.keys(HANDLER_FAULTS)],
    faultDescriptions: { ...scheduler.faultDescriptions, ...HANDLER_FAULTS },
    mustReach: DURABLE_MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      return withHandlerWorkers({
        ...plan,
        world: NAME,
        // The users call the real RPC handlers.
        hasAllFeatures: true,
        // The log's time stands still under a leader whose clock is behind, and no sleep then ends.
        coordinators: plan.coordinators.slice(0, 3).map(({ rate, wallOffsetMs }) => ({
          rate,
          wallOffsetMs: Math.floor(wallOffsetMs / 10),
        })),
        workers: plan.workers.slice(0, 1),
      });
    },
    simulate: (plan) => new SchedulerRun(plan, modules, (event) => durableWorkload(plan, event)).execute(),
  };
}
