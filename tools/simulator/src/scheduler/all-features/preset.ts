import type { ProcessMemory } from '@synod/coordinator';
import { SeededRandom } from '@synod/testkit';
import type { Injection } from '../../common/world.js';
import { HANDLER_FAULTS, withHandlerWorkers } from '../durable/handler-faults.js';
import type { SchedulerPlan } from '../plan.js';
import { MUST_REACH } from './coverage.js';
import { allFeaturesWorkload } from './workload.js';
import type { Preset } from '../world.js';
import { smallCluster } from '../plan.js';

const COORDINATORS = 3;
const MIB = 2 ** 20;

/** Every feature at once, through the coordinators' real RPC handlers, under the scheduler's faults. */
export const ALL_FEATURES: Preset = {
  mustReach: MUST_REACH,
  moreFaults: HANDLER_FAULTS,
  plan: (plan) =>
    withHandlerWorkers({
      ...smallCluster(plan, 4),
      hasAllFeatures: true,
      variesFailures: true,
      ...(plan.seed % 2 === 0 && { memories: smallMemories(plan.seed) }),
      keptSlots: Math.min(plan.keptSlots, 60),
      injections: [...plan.injections, ...restarts(plan)].sort((left, right) => left.atMs - right.atMs),
    }),
  workload: ({ plan, models, event }) => allFeaturesWorkload(plan, models, event),
};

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
