import type { World } from './common/world.js';
import { consensusWorld } from './consensus/world.js';
import { mixedWorld } from './mixed-world.js';
import { rollingRestartWorld } from './scheduler/rolling-restart/rolling-restart.js';
import { slowClusterWorld } from './scheduler/slow-cluster/slow-cluster-world.js';
import { schedulerWorld } from './scheduler/world.js';
import { writesWorld } from './scheduler/writes/writes-world.js';
import { PRESETS, presetWorld } from './scheduler/presets.js';
import type { PresetName } from './scheduler/presets.js';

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
  writesWorld(),
  ...Object.keys(PRESETS).map((name) => presetWorld(name as PresetName)),
  mixedWorld('all', [
    { world: consensus, share: 3 },
    { world: scheduler, share: 1 },
  ]),
];

export function worldOf(name: string): World | undefined {
  return WORLDS.find((world) => world.name === name);
}
