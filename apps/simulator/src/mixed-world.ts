import type { BasePlan, World } from './common/world.js';

/** One world in a mixed campaign, with its share of the seeds. */
export interface WorldShare {
  readonly world: World;
  /** An integer weight: out of every `sum of all shares` consecutive seeds, this world gets `share`. */
  readonly share: number;
}

/**
 * Combines several worlds into one campaign. The seed alone selects the world, and each plan names its world. The
 * campaign must cover the faults and events of all the worlds.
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
