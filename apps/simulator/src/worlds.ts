import type { World } from './common/world.js';
import { consensusWorld } from './consensus/world.js';
import { mixedWorld } from './mixed-world.js';
import { rollingRestartWorld } from './scheduler/rolling-restart.js';
import { workflowsWorld } from './scheduler/workflows-world.js';
import { schedulerWorld } from './scheduler/world.js';

const consensus = consensusWorld() as World;
const scheduler = schedulerWorld() as World;

/**
 * The simulations that `--world` can select; the first is the default. `all` runs more consensus seeds than scheduler
 * seeds, because a scheduler run costs several times as much.
 */
export const WORLDS: readonly World[] = [
  consensus,
  scheduler,
  rollingRestartWorld(),
  workflowsWorld(),
  mixedWorld('all', [
    { world: consensus, share: 3 },
    { world: scheduler, share: 1 },
  ]),
];

export function worldOf(name: string): World | undefined {
  return WORLDS.find((world) => world.name === name);
}
