import { overridePlan } from './common/world.js';
import type { PlanOverrides, RunReport } from './common/world.js';
import type { RunModules } from './consensus/run.js';
import { consensusWorld } from './consensus/world.js';

export { ACCEPTANCE, runCampaign, RUNS_TO_REACH_ALL } from './campaign/campaign.js';
export type { CampaignOptions, CampaignReport } from './campaign/campaign.js';
export { shrink } from './campaign/shrink.js';
export { simulateHere } from './campaign/simulators.js';
export type { Simulators } from './campaign/simulators.js';
export type { RunModules } from './consensus/run.js';
export { consensusWorld } from './consensus/world.js';
export type { BasePlan, Failure, Injection, PlanOverrides, RunReport, World } from './common/world.js';

/** Simulates one run of the consensus core. For a run without any faults, pass `{ onlyFaults: [] }` as `overrides`. */
export function simulate(seed: number, modules: RunModules = {}, overrides: PlanOverrides = {}): RunReport {
  const world = consensusWorld(modules);
  return world.simulate(overridePlan(world, seed, overrides));
}
