import type { BasePlan, PlanOverrides, RunReport, World } from '../common/world.js';
import { overridePlan } from '../common/world.js';

/** Runs simulations, one per random seed, either in this thread or in worker threads. */
export interface Simulators {
  /** The most seeds that run in parallel. */
  readonly jobs: number;
  simulate(seed: number): Promise<RunReport>;
  close(): Promise<void>;
}

/** Runs seeds one at a time in the current thread. */
export function simulateHere<P extends BasePlan>(world: World<P>, overrides: PlanOverrides = {}): Simulators {
  return {
    jobs: 1,
    simulate: async (seed) => world.simulate(overridePlan(world, seed, overrides)),
    close: () => Promise.resolve(),
  };
}

/** Builds the failure report for a run that never finished or that crashed its thread. */
export function lostRun(world: string, seed: number, detail: string): RunReport {
  return {
    world,
    seed,
    size: 0,
    failure: { invariant: 'a run ends', detail, atMs: 0 },
    digest: 'none',
    simulatedMs: 0,
    leaderChanges: 0,
    acknowledged: 0,
    proposed: 0,
    retries: 0,
    readsAnswered: 0,
    chosenSlots: 0,
    latencyHistogram: [],
    healedAfterMs: 0,
    faults: {},
    events: {},
  };
}
