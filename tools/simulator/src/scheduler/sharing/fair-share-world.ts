import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import { schedulerWorld } from '../world.js';
import { FairShareWorkload } from './fair-share-workload.js';

const NAME = 'fair-share';
/** A multiple of 4, so that any number of workers can be divided 3 to 1. */
const CAPACITY = 8;

const MUST_REACH = {
  queuePassedBacklog: 'the only job of a queue started ahead of the backlog of another queue',
  keyPassedBacklog: 'the only job of a key started ahead of the backlog of another key',
  weightsCompared: 'two queues competed for long enough to compare their shares with their weights',
  restoredFromImage: 'a coordinator rebuilt the order of queues and keys from a checkpoint',
  jobRunAgainAfterLoss: 'a job returned to its backlog after a lost attempt',
};

/**
 * Two queues with weights of 3 and 1 keep all workers full under the scheduler's faults, while single jobs of other
 * queues and keys arrive. Each single job finds at least `backlog` older jobs of one key waiting.
 */
export function fairShareWorld(backlog = 2_000): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      const workers = plan.workers.map((worker) => ({ ...worker, capacity: CAPACITY }));
      return { ...plan, world: NAME, workers, jobs: backlog };
    },
    simulate: (plan) => new SchedulerRun(plan, {}, (event) => new FairShareWorkload(plan, event)).execute(),
  };
}
