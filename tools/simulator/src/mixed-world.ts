import type { BasePlan, World } from './common/world.js';

/** One kind of simulation in a mix, with its share of the seeds. */
export interface WorldShare {
  readonly world: World;
  /**
   * This simulation's weight in the mix, an integer. If two simulations have the shares 3 and 1, the first runs for
   * three of every four consecutive seeds.
   */
  readonly share: number;
}

/**
 * Combines several kinds of simulation (`World`s) into one. Each random seed selects one of the kinds to run. The
 * combined coverage requirement is the union of theirs: every fault and rare event that one of the kinds must exercise.
 */
export function mixedWorld(name: string, shares: readonly WorldShare[]): World {
  const worlds = shares.map(({ world }) => world);
  const turns = shares.flatMap(({ world, share }) => Array.from({ length: share }, () => world));
  const ownerOf = (seed: number): World => turns[seed % turns.length] as World;
  const worldOf = (plan: BasePlan): World => {
    const world = worlds.find((it) => it.name === plan.world);
    if (world === undefined) throw new Error(`${name} has no world ${plan.world}`);
    return world;
  };
  return {
    name,
    faultKinds: [...new Set(worlds.flatMap(({ faultKinds }) => faultKinds))],
    faultDescriptions: Object.assign({}, ...worlds.map((it) => it.faultDescriptions)) as Record<string, string>,
    mustReach: Object.assign({}, ...worlds.map((it) => it.mustReach)) as Record<string, string>,
    plan: (seed) => ownerOf(seed).plan(seed),
    keepFaults: (plan, kinds) => worldOf(plan).keepFaults(plan, kinds),
    simpler: (plan) => worldOf(plan).simpler(plan),
    simulate: (plan) => worldOf(plan).simulate(plan),
  };
}
