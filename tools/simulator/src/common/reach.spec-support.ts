import type { BasePlan, RunReport, World } from './world.js';

/**
 * Simulates one seed after another, until the runs together have reached all that their world must reach. Expects that
 * no run fails and that the seeds suffice, and returns the reached events. Any change to the simulated code gives a seed
 * a new run, so list some seeds in reserve, after those that reach most in the least time. Only the events of the runs
 * that pass `counts` are counted.
 */
export async function simulateUntilAllIsReached<P extends BasePlan>(
  world: World<P>,
  seeds: readonly number[],
  counts: (report: RunReport) => boolean = () => true,
): Promise<ReadonlySet<string>> {
  const reached = new Set<string>();
  const missing = () => Object.keys(world.mustReach).filter((name) => !reached.has(name));
  for (const seed of seeds) {
    const report = await world.simulate(world.plan(seed));
    expect({ seed, failure: report.failure }).toEqual({ seed, failure: undefined });
    if (counts(report)) for (const name of Object.keys(report.events)) reached.add(name);
    if (missing().length === 0) break;
  }
  expect(missing()).toEqual([]);
  return reached;
}
