import type { World } from '../common/world.js';
import { overridePlan } from '../common/world.js';

/** A seed that once exposed a bug that has since been fixed. */
export interface RegressionSeed {
  readonly world: string;
  readonly seed: number;
  /**
   * The version of the generator that turned this seed into the failing scenario. A later version generates a different
   * scenario from the seed. That scenario must still pass, but it no longer reproduces the bug.
   */
  readonly planVersion: number;
  /**
   * A description of the bug. A seed can stop reproducing its bug when the scenario generator changes. In that case,
   * this text also names a hand-written test that reproduces the bug.
   */
  readonly found: string;
}

/**
 * Seeds that once exposed bugs. The simulator runs them before its random seeds, unless command-line flags restrict the
 * scenarios. After fixing a bug that the simulator found, add its seed here.
 */
export const REGRESSION_SEEDS: readonly RegressionSeed[] = [
  {
    world: 'consensus',
    seed: 50,
    planVersion: 2,
    found:
      'a lost checkpoint replaced by a snapshot right at the trim stopped the replica (I7); snapshot-fetch.spec.ts',
  },
  {
    world: 'consensus',
    seed: 78,
    planVersion: 2,
    found:
      'a replica asked a silent peer for entries for ever, and nobody for a snapshot (P19); snapshot-fetch.spec.ts',
  },
  {
    world: 'consensus',
    seed: 1630,
    planVersion: 3,
    found:
      'a member that installed a snapshot had no checkpoint meanwhile: with the disk of one other gone, chosen slots were lost; consensus/cluster/components.spec.ts',
  },
  {
    world: 'consensus',
    seed: 1752,
    planVersion: 3,
    found:
      'a damaged record that all others had trimmed was waited for: nobody needs it, the next trim takes it along; consensus/cluster/components.spec.ts',
  },
  {
    world: 'consensus',
    seed: 18,
    planVersion: 4,
    found: 'a node that joined under the name of one that was gone ended when a member that had been away refused it',
  },
];

/** Runs the regression seeds of the given kind of simulation, and returns one message for each seed that fails. */
export async function runRegressions(
  world: World,
  seeds: readonly RegressionSeed[] = REGRESSION_SEEDS,
): Promise<string[]> {
  const lines: string[] = [];
  for (const { seed, found } of seeds.filter((regression) => regression.world === world.name)) {
    const { failure } = await world.simulate(overridePlan(world, seed, {}));
    if (failure === undefined) continue;
    lines.push(`regression seed ${seed} (${found}): ${failure.invariant}: ${failure.detail}`);
  }
  return lines;
}
