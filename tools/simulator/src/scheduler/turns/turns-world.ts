import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import type { SchedulerModules } from '../run.js';
import { schedulerWorld } from '../world.js';
import { POLICIES, turnsWorkload } from './turns-workload.js';

const NAME = 'turns';

const MUST_REACH = {
  ...Object.fromEntries(
    POLICIES.map((policy) => [
      `regularRunDuringBackfill ${policy}`,
      `a regular run fell due during a backfill under ${policy}`,
    ]),
  ),
  'waitedForTurn regular': 'a regular run waited for its turn',
  'waitedForTurn backfill': 'a backfilled run waited for its turn',
  'waitedForTurn retry': 'a retried run waited for its turn',
  'waitedForTurn copy': 'a resubmitted run waited for its turn',
  backfillRanSideBySide: 'runs of a backfill with maxRunning ran side by side',
  regularRunSkippedByPolicy: 'a regular run was skipped because of another regular run',
  regularRunCancelledByPolicy: 'a regular run cancelled another regular run',
};

/** Regular runs, backfills, retries and copies of a schedule for each overlap policy, under the scheduler's faults. */
export function turnsWorld(modules: SchedulerModules = {}): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      return {
        ...plan,
        world: NAME,
        // The users call the real RPC handlers.
        hasAllFeatures: true,
        // The log's time stands still under a leader whose clock is behind, and the timer then fires nothing.
        coordinators: plan.coordinators.slice(0, 3).map(({ rate, wallOffsetMs }) => ({
          rate,
          wallOffsetMs: Math.floor(wallOffsetMs / 10),
        })),
        workers: plan.workers.slice(0, 4),
      };
    },
    simulate: (plan) => new SchedulerRun(plan, modules, turnsWorkload).execute(),
  };
}
