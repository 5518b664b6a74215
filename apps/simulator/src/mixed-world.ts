import type { BasePlan, World } from './common/world.js';

/** One kind of simulation in a mix, with its share of the seeds. */
export interface WorldShare {
  readonly world: World;
  /** An integer weight. With shares of 3 and 1, the first simulation runs three of every four consecutive seeds. */
  readonly share: number;
}

/**
 * Combines several kinds of simulation (`World`s) into one. Each seed selects one of the kinds to run. The combined
 * simulation must exercise every fault and event that any of the kinds requires.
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
