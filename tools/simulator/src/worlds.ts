import type { World } from './common/world.js';
import { consensusWorld } from './consensus/world.js';
import { mixedWorld } from './mixed-world.js';
import { allFeaturesWorld } from './scheduler/all-features/all-features-world.js';
import { durableStepsWorld } from './scheduler/durable/durable-steps-world.js';
import { racesWorld } from './scheduler/durable/races/races-world.js';
import { namedLimitsWorld } from './scheduler/limits/named-limits-world.js';
import { parametersWorld } from './scheduler/parameters/parameters-world.js';
import { prefetchWorld } from './scheduler/prefetch/prefetch-world.js';
import { rollingRestartWorld } from './scheduler/rolling-restart/rolling-restart.js';
import { fairShareWorld } from './scheduler/sharing/fair-share-world.js';
import { keySettingsWorld } from './scheduler/limits/key-settings-world.js';
import { keyLimitsWorld } from './scheduler/limits/key-limits-world.js';
import { largeJobsWorld } from './scheduler/sharing/large-jobs-world.js';
import { signalsWorld } from './scheduler/signals/signals-world.js';
import { slowClusterWorld } from './scheduler/slow-cluster/slow-cluster-world.js';
import { stoppedHandlersWorld } from './scheduler/stopped-handlers/stopped-handlers-world.js';
import { turnsWorld } from './scheduler/turns/turns-world.js';
import { workflowsWorld } from './scheduler/workflows/workflows-world.js';
import { schedulerWorld } from './scheduler/world.js';
import { writesWorld } from './scheduler/writes/writes-world.js';

const consensus = consensusWorld() as World;
const scheduler = schedulerWorld() as World;

/**
 * The kinds of simulation that `--world` can select. The first is the default. The kind `all` runs three consensus
 * simulations for each scheduler simulation, because a scheduler simulation takes several times as long.
 */
export const WORLDS: readonly World[] = [
  consensus,
  scheduler,
  rollingRestartWorld(),
  slowClusterWorld(),
  signalsWorld(),
  workflowsWorld(),
  parametersWorld(),
  prefetchWorld(),
  fairShareWorld(),
  largeJobsWorld(),
  keyLimitsWorld(),
  keySettingsWorld(),
  namedLimitsWorld(),
  turnsWorld(),
  durableStepsWorld(),
  racesWorld(),
  stoppedHandlersWorld(),
  writesWorld(),
  allFeaturesWorld(),
  mixedWorld('all', [
    { world: consensus, share: 3 },
    { world: scheduler, share: 1 },
  ]),
];

export function worldOf(name: string): World | undefined {
  return WORLDS.find((world) => world.name === name);
}
