import type { Placement, PlacementPolicy } from '@synod/jobs';
import { binPack } from './bin-pack.js';
import { boundedHash, DEFAULT_LOAD_FACTOR_PERCENT } from './bounded-hash.js';
import { consistentHash } from './consistent-hash.js';
import { leastLoaded } from './least-loaded.js';
import { DEFAULT_CHOICES, powerOfChoices } from './power-of-choices.js';
import { random } from './random.js';
import { roundRobin } from './round-robin.js';
import { spread } from './spread.js';
import type { PlacementStrategy, StrategyFactory } from './strategy.js';
import { weightedRoundRobin } from './weighted-round-robin.js';

/** The strategy for each policy. To add a policy, add a file to this folder and an entry here. */
const STRATEGIES: Readonly<Record<PlacementPolicy, StrategyFactory>> = {
  leastLoaded: () => leastLoaded,
  consistentHash: () => consistentHash,
  random: () => random,
  roundRobin,
  weightedRoundRobin,
  powerOfChoices: ({ choices }) => powerOfChoices(choices ?? DEFAULT_CHOICES),
  boundedHash: ({ loadFactorPercent }) => boundedHash(loadFactorPercent ?? DEFAULT_LOAD_FACTOR_PERCENT),
  binPack: () => binPack,
  spread: ({ spreadLabel }) => spread(spreadLabel),
};

export function createStrategy({ policy, options = {} }: Placement): PlacementStrategy {
  return STRATEGIES[policy](options);
}

/**
 * Returns the key under which a placement strategy is cached. Jobs with the same policy and options get the same key,
 * and so share one strategy object.
 */
export function strategyKey({ policy, options }: Placement): string {
  if (options === undefined) return policy;
  const { choices, loadFactorPercent, spreadLabel } = options;
  return `${policy} ${choices ?? ''} ${loadFactorPercent ?? ''} ${spreadLabel ?? ''}`;
}
