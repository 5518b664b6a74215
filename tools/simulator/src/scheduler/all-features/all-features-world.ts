import type { ProcessMemory } from '@synod/coordinator';
import { SeededRandom } from '@synod/testkit';
import type { Injection, World } from '../../common/world.js';
import { HANDLER_FAULTS, withHandlerWorkers } from '../durable/handler-faults.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import type { SchedulerModules } from '../run.js';
import { schedulerWorld } from '../world.js';
import { MUST_REACH } from './coverage.js';
import { allFeaturesWorkload } from './workload.js';

const NAME = 'all-features';
const COORDINATORS = 3;
const MIB = 2 ** 20;

/** Every feature at once, through the coordinators' real RPC handlers, under the scheduler's faults. */
export function allFeaturesWorld(modules: SchedulerModules = {}): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    faultKinds: [...scheduler.faultKinds, ...Object.keys(HANDLER_FAULTS)],
    faultDescriptions: { ...scheduler.faultDescriptions, ...HANDLER_FAULTS },
    mustReach: MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      return withHandlerWorkers({
        ...plan,
        world: NAME,
        hasAllFeatures: true,
        variesFailures: true,
        // The log's time stands still under a leader whose clock is behind, and little then reaches its delay.
        coordinators: plan.coordinators.slice(0, COORDINATORS).map(({ rate, wallOffsetMs }) => ({
          rate,
          wallOffsetMs: Math.floor(wallOffsetMs / 10),
        })),
        ...(seed % 2 === 0 && { memories: smallMemories(seed) }),
        workers: plan.workers.slice(0, 4),
        keptSlots: Math.min(plan.keptSlots, 60),
        injections: [...plan.injections, ...restarts(plan)].sort((left, right) => left.atMs - right.atMs),
      });
    },
    simulate: (plan) => new SchedulerRun(plan, modules, (event) => allFeaturesWorkload(plan, event)).execute(),
  };
}

/** Gives each coordinator so little memory that the few jobs of a simulation reach its limits. */
function smallMemories(seed: number): ProcessMemory[] {
  const random = new SeededRandom(seed);
  return Array.from({ length: COORDINATORS }, () => ({
    memoryBytes: random.integer(3, 8) * MIB,
    heapLimitBytes: random.integer(2, 6) * MIB,
  }));
}

/** Plans faults that make a coordinator load the state from a snapshot, and all of them from their checkpoints. */
function restarts({ seed, faultPhaseMs }: SchedulerPlan): Injection[] {
  return [
    { kind: 'coordinatorCrash', atMs: Math.round(0.35 * faultPhaseMs), durationMs: 7_000, salt: seed },
    { kind: 'allCoordinatorsCrash', atMs: Math.round(0.93 * faultPhaseMs), durationMs: 500, salt: seed },
  ];
}
